// Goal: a fatal turn kills a bounded number of hosts, its count moves with the shard, and no other message is
// lost. Method: a succession of simulated hosts on one journal, with and without crash notices.
#include "tests/sim/lanes/crashes/crash_world.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>

#include "tests/sim/seeds.hpp"

namespace shoal::sim::crashes {
namespace {

using testing::HasSubstr;

auto some_seeds() { return seed_batch(seed_count({.regular = 10, .sampled = 2})); }

// Returns how many records each of the two bystanders gets.
std::uint64_t add_traffic(CrashWorld& world) {
  const std::uint64_t records = world.chance().below(50);
  for (std::uint64_t i = 0; i < 2 * records; ++i) world.produce(i % 2 == 0 ? "b0" : "b1", "add");
  return records;
}

void expect_traffic(CrashWorld& world, std::uint64_t records) {
  for (const char* id : {"b0", "b1"}) EXPECT_EQ(world.ask(id, "read"), std::to_string(records)) << id;
}

TEST(CrashWorld, EachKindOfTurnIsBlamedAndNothingElse) {
  for (const std::uint64_t seed : some_seeds()) {
    for (const std::string kind : {"crash", "tell", "ask", "reply", "remind"}) {
      for (const bool sends_notices : {true, false}) {
        SCOPED_TRACE(testing::Message() << "seed " << seed << ", " << kind << ", notices " << sends_notices);
        CrashWorld world({.seed = seed, .sends_notices = sends_notices});
        std::uint64_t records = add_traffic(world);
        world.produce("a0", kind);
        records += add_traffic(world);
        world.settle();
        EXPECT_LE(world.deaths(), sends_notices ? 1U : 5U);
        EXPECT_EQ(world.board().list()->all().size(), 1U);
        EXPECT_EQ(world.dead_letters(), kind == "crash" ? 1U : 0U);
        EXPECT_THAT(world.ask("a0", "add"), testing::StartsWith(kind == "remind" ? "parked" : "1"));
        EXPECT_EQ(world.ask("victim1", "add"), "1");
        expect_traffic(world, records);
      }
    }
  }
}

TEST(CrashWorld, ARetriedRequestDoesNotRunAgain) {
  for (const bool sends_notices : {true, false}) {
    CrashWorld world({.sends_notices = sends_notices});
    std::string answer;
    while (answer.empty()) answer = world.ask("a0", "crash", "key");
    EXPECT_THAT(answer, HasSubstr("crashed"));
    EXPECT_EQ(world.deaths(), sends_notices ? 1U : 4U);
  }
}

TEST(CrashWorld, KillsAtRandomTimesBlameNothing) {
  for (const std::uint64_t seed : some_seeds()) {
    SCOPED_TRACE(testing::Message() << "seed " << seed);
    CrashWorld world({.seed = seed});
    std::uint64_t records = 0;
    for (int kills = 0; kills < 30; ++kills) {
      records += add_traffic(world);
      world.run_rounds(world.chance().below(40));
      world.kill();
    }
    world.settle();
    EXPECT_EQ(world.board().version(), 0U);
    expect_traffic(world, records);
  }
}

TEST(CrashWorld, TracingNeedsTwoLossesWithinAMinute) {
  CrashWorld world({});
  const auto is_traced_after_kill = [&world] {
    world.settle();
    world.kill();
    world.settle();
    return world.is_tracing();
  };
  EXPECT_FALSE(is_traced_after_kill());
  EXPECT_TRUE(is_traced_after_kill());
  world.produce("a0", "timer");
  world.settle();
  EXPECT_EQ(world.ask("a0", "read"), "1");
  for (int i = 0; i < 15; ++i) world.settle();
  EXPECT_FALSE(world.is_tracing());
  EXPECT_FALSE(is_traced_after_kill());
  world.move();
  EXPECT_FALSE(is_traced_after_kill());
}

// Each new home writes a checkpoint, so two moves delete the original log records.
void crash_between_moves(CrashWorld& world, const std::string& id) {
  world.produce(id, "crash");
  world.settle();
  for (std::uint64_t moves = 1 + world.chance().below(2); moves > 0; --moves) {
    world.move();
    world.settle();
  }
}

bool is_parked_at_third_crash(CrashWorld& world) {
  for (int i = 0; i < 4; ++i) crash_between_moves(world, "a0");
  return world.deaths() == 3;
}

TEST(CrashWorld, TheCountMovesWithTheShard) {
  for (const std::uint64_t seed : some_seeds()) {
    SCOPED_TRACE(testing::Message() << "seed " << seed);
    CrashWorld world({.seed = seed});
    EXPECT_TRUE(is_parked_at_third_crash(world));
    EXPECT_EQ(world.dead_letters(), 4U);
    world.board().change([](engine::CrashList& list) { list.unpark(journal::type_number("mine"), "a0"); });
    world.settle();
    world.move();
    EXPECT_EQ(world.ask("a0", "add"), "1");
  }
}

TEST(CrashWorld, CatchesThePlantedBugOfACountLostInAMove) {
  CrashWorld world({.loses_counts = true});
  EXPECT_FALSE(is_parked_at_third_crash(world));
}

TEST(CrashWorld, ASuspendedTypeKeepsItsRecordsUntilItIsResumed) {
  CrashWorld world({});
  for (const char* id : {"c0", "c1", "d0", "d1", "e0", "e1"}) crash_between_moves(world, id);
  const std::uint64_t records = add_traffic(world);
  world.settle();
  EXPECT_EQ(world.deaths(), 5U);
  EXPECT_THAT(world.ask("b0", "add"), HasSubstr("shoal type resume mine"));
  world.board().change([](engine::CrashList& list) { list.resume(journal::type_number("mine")); });
  world.settle();
  EXPECT_EQ(world.deaths(), 6U);
  expect_traffic(world, records);
}

}  // namespace
}  // namespace shoal::sim::crashes
