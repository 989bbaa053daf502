// Goal: windows number tells without gaps, send again what is due and counts, stay within their bounds and
// are the same again after the log was read. Method: times by hand.

#include "host/engine/shard_tables/tell_windows.hpp"

#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace shoal::engine {
namespace {

constexpr std::int64_t a_second_ns = 1'000'000'000;
constexpr ShardId tested_shard{3};
constexpr std::int64_t event_time_ms = 1'700'000'000'000;

class TellWindowsTest : public testing::Test {
 protected:
  TellWindows::Window& add(const std::string& body, std::int64_t now_ns = 0, ShardId shard = tested_shard) {
    TellWindows::Window& window = windows_.window_of("purse", shard, 77);
    windows_.add(window, {"a", "coins", body, "b", {}, {}, event_time_ms}, now_ns);
    window.queue.set_record(window.queue.size() - 1, journal::Sequence{++sequence_});
    return window;
  }
  TellTarget target(ShardId shard = tested_shard) const { return {number_of_sink("purse"), shard}; }
  bool acknowledge(const TellWindows::Window& window, std::uint64_t number, std::int64_t now_ns,
                   bool again = false) {
    return windows_.acknowledge(target(window.shard),
                                {.source = window.source, .again = again, .number = number},
                                now_ns) != nullptr;
  }
  // The bodies of those that are sent again.
  std::vector<std::string> resent(std::int64_t now_ns) { return resent(now_ns, sequence_); }
  std::vector<std::string> resent(std::int64_t now_ns, std::uint64_t committed) {
    std::vector<std::string> bodies;
    windows_.resend(now_ns, committed,
                    [&](const TellWindows::Window&, const StoredTell& tell, std::uint64_t) {
                      bodies.emplace_back(*tell.body);
                      return true;
                    });
    return bodies;
  }

  SourcePositions positions_;
  TellWindows windows_{"chest", positions_, {}};
  std::uint64_t sequence_ = 0;
};

using Bodies = std::vector<std::string>;

TEST_F(TellWindowsTest, LogsNumberASinkByItsName) {
  EXPECT_EQ(number_of_sink("purse"), journal::type_number("entity:purse").value);
}

TEST_F(TellWindowsTest, NumbersEachWindowFromZero) {
  EXPECT_EQ(add("1").next(), 1U);
  EXPECT_EQ(add("2").next(), 2U);
  EXPECT_EQ(add("3", 0, ShardId{1}).next(), 1U);
  EXPECT_EQ(windows_.size(), 3U);
  EXPECT_EQ(windows_.window_of("chest", tested_shard, 77).next(), 0U);
  EXPECT_EQ(add("4").next(), 3U);
}

TEST_F(TellWindowsTest, SendsAgainAfterASecondThenLessOften) {
  add("1");
  add("2", a_second_ns / 2);
  EXPECT_EQ(resent(a_second_ns - 1), Bodies{});
  EXPECT_EQ(resent(a_second_ns), (Bodies{"1", "2"}));
  EXPECT_EQ(resent(2 * a_second_ns - 1), Bodies{});
  EXPECT_EQ(resent(2 * a_second_ns), (Bodies{"1", "2"}));
  EXPECT_EQ(resent(4 * a_second_ns - 1), Bodies{});
  EXPECT_EQ(resent(4 * a_second_ns), (Bodies{"1", "2"}));
  std::int64_t now_ns = 4 * a_second_ns;
  for (int i = 0; i < 10; ++i) resent(now_ns += 30 * a_second_ns);
  EXPECT_EQ(resent(now_ns + 30 * a_second_ns - 1), Bodies{}) << "30 seconds is the longest";
  EXPECT_EQ(resent(now_ns + 30 * a_second_ns), (Bodies{"1", "2"}));
}

TEST_F(TellWindowsTest, AnAcknowledgementTakesOutAllBelowAndBeginsThePausesAgain) {
  TellWindows::Window& window = add("1");
  add("2");
  resent(a_second_ns);
  EXPECT_TRUE(acknowledge(window, 1, 3 * a_second_ns));
  EXPECT_EQ(windows_.size(), 1U);
  EXPECT_EQ(resent(4 * a_second_ns - 1), Bodies{});
  EXPECT_EQ(resent(4 * a_second_ns), Bodies{"2"});
  EXPECT_TRUE(acknowledge(window, 1, 4 * a_second_ns)) << "the same once more changes nothing";
  EXPECT_TRUE(acknowledge(window, 0, 4 * a_second_ns)) << "nor does an older one";
  EXPECT_TRUE(acknowledge(window, 2, 4 * a_second_ns));
  EXPECT_EQ(windows_.size(), 0U);
  EXPECT_EQ(windows_.bytes(), 0U);
}

TEST_F(TellWindowsTest, OneThatIsWantedAgainIsDueAtOnce) {
  TellWindows::Window& window = add("1");
  EXPECT_TRUE(acknowledge(window, 0, 5, true));
  EXPECT_EQ(resent(5), Bodies{"1"});
}

TEST_F(TellWindowsTest, AnAcknowledgementOfOthersIsNotBelieved) {
  TellWindows::Window& window = add("1");
  EXPECT_FALSE(windows_.acknowledge(target(ShardId{9}), {.source = window.source, .number = 1}, 0));
  EXPECT_FALSE(windows_.acknowledge(target(), {.source = window.source + 1, .number = 1}, 0));
  EXPECT_FALSE(acknowledge(window, 2, 0)) << "nobody has sent that one";
  windows_.add(window, {"a", "coins", "2", "b", {}, {}, event_time_ms}, 0);
  window.is_staged = true;
  EXPECT_FALSE(acknowledge(window, 2, 0)) << "that one is not in the log yet";
  EXPECT_EQ(windows_.size(), 2U);
}

TEST_F(TellWindowsTest, WhatDoesNotCountIsNotSentAgain) {
  add("1");
  add("2");
  EXPECT_EQ(resent(a_second_ns, 0), Bodies{});
  EXPECT_EQ(resent(2 * a_second_ns, 1), Bodies{"1"});
  windows_.add(windows_.window_of("purse", tested_shard, 77), {"a", "coins", "no record yet"}, 0);
  EXPECT_EQ(resent(3 * a_second_ns), (Bodies{"1", "2"}));
}

TEST_F(TellWindowsTest, OneThatIsTakenBackLeavesItsNumberToTheNext) {
  add("1");
  TellWindows::Window& window = add("2");
  windows_.take_back(window);
  EXPECT_EQ(window.next(), 1U);
  EXPECT_EQ(add("3").queue.at(1).body, "3");
}

TEST_F(TellWindowsTest, AFullWindowHoldsTheRecordsUntilItIsAcknowledged) {
  for (std::size_t i = 1; i < tell_window_max; ++i) add("1", 5);
  EXPECT_FALSE(windows_.holds());
  TellWindows::Window& window = add("1", 5);
  resent(1000 * a_second_ns);
  EXPECT_TRUE(windows_.holds()) << "however long it takes";
  EXPECT_FALSE(windows_.is_blocked());
  EXPECT_EQ(windows_.oldest(), &window);
  EXPECT_TRUE(acknowledge(window, 1, 1000 * a_second_ns));
  EXPECT_FALSE(windows_.holds());
  add(std::string(tell_window_bytes_max, 'x'), 0, ShardId{1});
  EXPECT_TRUE(windows_.holds());
  windows_.clear();
  EXPECT_FALSE(windows_.holds());
}

TEST_F(TellWindowsTest, OnlyShardsThatWaitForEachOtherOverdraw) {
  const TellWindows::Window& cycle = add(std::string(tell_bytes_max, 'x'));
  const TellWindows::Window& away = add("1", 0, ShardId{1});
  const auto report = [&](const TellWindows::Window& window, std::uint8_t distance) {
    windows_.acknowledge(target(window.shard), {.source = window.source, .distance = distance}, 0);
  };
  report(cycle, cycle_distance);
  EXPECT_EQ(windows_.distance(), 1) << "it waits for a shard that is not blocked";
  EXPECT_FALSE(windows_.admits(cycle_distance));
  EXPECT_TRUE(acknowledge(away, 1, 0));
  EXPECT_EQ(windows_.distance(), cycle_distance);
  EXPECT_TRUE(windows_.admits(cycle_distance));
  EXPECT_FALSE(windows_.admits(0)) << "a sender outside the cycle";
  report(cycle, 3);
  EXPECT_EQ(windows_.distance(), 4);
  EXPECT_TRUE(acknowledge(cycle, 1, 0));
  EXPECT_EQ(windows_.distance(), 0);
  EXPECT_TRUE(windows_.admits(0));
}

TEST_F(TellWindowsTest, AnOverdrawnWindowIsSentAgainInBursts) {
  for (std::size_t i = 0; i < tell_window_max + 2; ++i) add(std::to_string(i));
  EXPECT_EQ(resent(a_second_ns).size(), tell_window_max);
  EXPECT_EQ(resent(a_second_ns + 1), (Bodies{"4096", "4097"}));
  EXPECT_EQ(resent(a_second_ns + 2), Bodies{});
}

TEST_F(TellWindowsTest, NotesTheAcknowledgementsOfSeveralWindowsAtOnce) {
  for (const std::uint32_t shard : {0U, 1U, 2U}) EXPECT_TRUE(acknowledge(add("1", 0, ShardId{shard}), 1, 0));
  EXPECT_EQ(windows_.take_notes(2).size(), 2U);
  EXPECT_EQ(windows_.take_notes(2).size(), 1U);
  EXPECT_TRUE(windows_.take_notes(2).empty());
}

TEST_F(TellWindowsTest, ABlockExceedsItsSizeOnlyForASingleTell) {
  for (const std::size_t size : {10U, 10U, 10U, 500U, 10U}) add(std::string(size, 'x'));
  std::vector<std::pair<std::uint64_t, std::uint32_t>> runs;
  for (const journal::TellBlock& block : windows_.blocks(70)) runs.emplace_back(block.first, block.count);
  EXPECT_EQ(runs, (decltype(runs){{0, 2}, {2, 1}, {3, 1}, {4, 1}}));
}

// The blocks overlap, as those of turns and checkpoints do, and one of them is partly acknowledged.
TEST_F(TellWindowsTest, IsTheSameAgainAfterTheLogWasRead) {
  for (const char* body : {"1", "2", "3", "4"}) add(body);
  TellWindows::Window& window = add("5");
  SourcePositions read;
  TellWindows next("chest", read, {});
  for (const auto& [index, count] : {std::pair(3U, 2U), {0U, 1U}, {1U, 3U}, {3U, 1U}, {2U, 1U}})
    next.replay(window.block(index, count));
  EXPECT_TRUE(acknowledge(window, 2, 0));
  for (const journal::SourcePosition& note : windows_.take_notes(1)) {
    read.add(note.source, Partition{note.partition}, {Offset{note.offset}, note.timestamp_ms, note.crc},
             Offset{note.finished_below});
  }
  next.recovered();
  EXPECT_EQ(next.size(), 3U);
  EXPECT_EQ(next.bytes(), windows_.bytes());
  Bodies bodies;
  next.resend(1, sequence_,
              [&](const TellWindows::Window& each, const StoredTell& tell, std::uint64_t number) {
                EXPECT_EQ(each.source, window.source);
                EXPECT_EQ(each.first, 2U);
                EXPECT_EQ(tell.event_time_ms, event_time_ms);
                bodies.push_back(std::string(*tell.body) + "=" + std::to_string(number));
                return true;
              });
  EXPECT_EQ(bodies, (Bodies{"3=2", "4=3", "5=4"}));
  EXPECT_EQ(next.window_of("purse", tested_shard, 99).next(), 5U);
}

// A checkpoint has recorded how far it was, and nothing waited.
TEST_F(TellWindowsTest, GoesOnWithItsNumbersWhereNothingWaited) {
  TellWindows::Window& window = add("1");
  const std::uint32_t source = window.source;
  EXPECT_TRUE(acknowledge(window, 1, 0));
  windows_.note_in(positions_);
  windows_.clear();
  windows_.recovered();
  TellWindows::Window& again = add("2");
  EXPECT_EQ(again.first, 1U);
  EXPECT_EQ(again.source, source);
  EXPECT_EQ(again.began_ms, 77);
}

// The receiver has seen the numbers up to 9 of the old source, from records that the log has lost.
TEST_F(TellWindowsTest, AfterAnAcceptedLossOnlyNewTellsHaveAnotherSource) {
  add("1");
  const TellWindows::Window& old = add("2");
  SourcePositions read;
  TellWindows next("chest", read, {});
  next.claimed(500);
  next.replay(old.block(0, 2));
  next.recovered();
  TellWindows::Window& window = next.window_of("purse", tested_shard, 600);
  next.add(window, {"a", "coins", "3", "b", {}, {}, event_time_ms}, 0);
  window.queue.set_record(2, journal::Sequence{++sequence_});
  EXPECT_EQ(window.source_at(1).source, old.source);
  EXPECT_NE(window.source_at(2).source, old.source);
  EXPECT_EQ(next.blocks(1'000).size(), 2U) << "a checkpoint keeps the sources apart";
  next.acknowledge(target(), {.source = old.source, .number = 10}, 0);
  EXPECT_EQ(next.size(), 1U);
  next.acknowledge(target(), {.source = window.source, .number = 3}, 0);
  EXPECT_EQ(next.size(), 0U);
}

TEST_F(TellWindowsTest, AnotherLogIsAnotherSource) {
  const std::uint32_t source = add("1").source;
  windows_.clear();
  EXPECT_NE(windows_.window_of("purse", tested_shard, 78).source, source);
}

}  // namespace
}  // namespace shoal::engine
