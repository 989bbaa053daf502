// Goal: copies of the list of crashes converge, stay bounded, and count only what belongs together. Method:
// lists built by hand.
#include "host/engine/turns/crash_list.hpp"

#include <gtest/gtest.h>

#include <cstdint>

namespace shoal::engine {
namespace {

Crash crash_at_minute(std::uint64_t minute, const std::string& file = "f") {
  return {minute,        static_cast<std::int64_t>(minute) * 60'000,
          "host",        file,
          TypeNumber{1}, ShardId{2},
          "id",          {CrashCause::record, minute}};
}

TEST(CrashList, KeepsTheNewestCrashesInAnyOrderOfArrival) {
  CrashList forwards;
  CrashList backwards;
  for (std::uint64_t minute = 0; minute <= 200; ++minute) {
    EXPECT_TRUE(forwards.merge(crash_at_minute(minute)));
    EXPECT_EQ(backwards.merge(crash_at_minute(200 - minute)), minute < CrashList::crashes_max);
  }
  EXPECT_EQ(forwards.all(), backwards.all());
}

TEST(CrashList, AnOlderCopyDoesNotParkAgain) {
  CrashList list;
  for (const Crash& crash : {crash_at_minute(1), crash_at_minute(2), crash_at_minute(3, "other")})
    list.merge(crash);
  EXPECT_FALSE(list.parks_entity(list.all().front()));
  list.merge(crash_at_minute(4));
  EXPECT_TRUE(list.parks_entity(list.all().front()));
  const std::string older = list.encode();
  list.unpark(TypeNumber{1}, "id");
  EXPECT_TRUE(list.merge_encoded(older));
  EXPECT_FALSE(list.parks_entity(list.all().front()));
}

TEST(CrashList, CrashesOfOneMemberSuspendTheTypeOnlyThere) {
  CrashList list;
  for (unsigned minute = 1; minute <= 5; ++minute) list.merge(crash_at_minute(minute));
  EXPECT_EQ(list.suspension(TypeNumber{1}, "f", "host"), Suspension::on_member);
  EXPECT_EQ(list.suspension(TypeNumber{1}, "f", "second"), Suspension::none);
  Crash elsewhere = crash_at_minute(6);
  elsewhere.member = "second";
  list.merge(elsewhere);
  EXPECT_EQ(list.suspension(TypeNumber{1}, "f", "third"), Suspension::everywhere);
}

TEST(CrashList, SuspendsOneFileAfterFiveCrashesInTenMinutes) {
  CrashList list;
  for (const unsigned minute : {0U, 3U, 6U, 9U, 12U}) list.merge(crash_at_minute(minute));
  EXPECT_FALSE(list.suspends(TypeNumber{1}, "f", "host"));
  Crash last = crash_at_minute(13);
  list.merge(last);
  EXPECT_TRUE(list.suspends(TypeNumber{1}, "f", "host"));
  EXPECT_FALSE(list.suspends(TypeNumber{1}, "other", "host"));
  last.verdict = CrashVerdict::rolled_back;
  EXPECT_TRUE(list.merge(last));
  EXPECT_FALSE(list.suspends(TypeNumber{1}, "f", "host"));
}

TEST(CrashList, KeepsWhatPrecedesATruncatedCrash) {
  const std::string second = encode_crash(crash_at_minute(2));
  for (std::size_t size = 1; size < second.size(); ++size) {
    CrashList list;
    EXPECT_FALSE(list.merge_encoded(encode_crash(crash_at_minute(1)) + second.substr(0, size)));
    EXPECT_EQ(list.all(), std::vector{crash_at_minute(1)});
  }
}

}  // namespace
}  // namespace shoal::engine
