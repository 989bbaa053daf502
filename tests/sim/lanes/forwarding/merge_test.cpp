// Records that are in Kafka run in timestamp order, whichever partition, topic or shard they come through.
// Each seed has its own partition counts, growths, backlogs and faults, and is compared with a sort.
#include <fmt/core.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <sstream>

#include "tests/sim/lanes/forwarding/forward_world.hpp"
#include "tests/sim/seeds.hpp"

namespace shoal::sim::forwarding {
namespace {

class Backlogs {
 public:
  Backlogs(std::uint64_t seed, ForwardBug bug)
      : options_{.seed = seed,
                 .bug = bug,
                 .window_bytes = seed % 5 == 0 ? SIZE_MAX : seed % 5 * 200,
                 .traces_crashes = seed % 4 < 2,
                 .other_partitions = static_cast<std::int32_t>(seed / 2 % 5),
                 .orders_topics_apart = seed % 3 == 0,
                 .expects_misplaced = true} {}

  // Returns the first breach, or an empty string.
  std::string run() {
    world_.is_flaky = below(3) == 0;
    world_.partition_count = count_;
    for (int backlog = 0; backlog < 2; ++backlog) {
      const bool is_paused = backlog > 0 && below(2) == 0;
      if (is_paused) world_.pause({"in", "other"});
      produce();
      if (is_paused) {
        resume();
      } else {
        world_.partition_count = count_;
        world_.restart();
      }
      disturb();
      if (std::string breach = check(); !breach.empty()) return breach;
    }
    return "";
  }

 private:
  static constexpr int key_count = 12;

  int below(int bound) { return static_cast<int>(world_.chance().below(static_cast<std::uint64_t>(bound))); }

  void resume() {
    if (count_ > world_.partition_count) world_.grow(count_);
    world_.run_rounds(20);
    world_.pause({});
  }

  // A record's note is its timestamp. Those of the topic "other" are odd, and on their own scale if the
  // topics are ordered apart.
  void produce() {
    for (int left = 20 + below(130); left > 0; --left) {
      if (below(50) == 0) count_ += 1 + below(3);
      const int key = below(key_count);
      const bool is_other = options_.other_partitions > 0 && below(3) == 0;
      time_ms_ += 2;
      const int note = time_ms_ + (!is_other ? 0 : options_.orders_topics_apart ? 100'001 : 1);
      auto& partition = is_other ? world_.other_partition(key * 7 % options_.other_partitions)
                                 : world_.partition(key % count_);
      partition.records.push_back({std::to_string(key), std::to_string(note), note});
      produced_[key].push_back(note);
    }
  }

  void disturb() {
    for (int step = 0; step < 40; ++step) {
      world_.partition(below(count_)).is_stalled = below(3) == 0;
      world_.other_partition(below(4)).is_stalled = below(3) == 0;
      if (below(10) == 0) world_.inject_fault();
      world_.run_rounds(world_.chance().below(below(8) == 0 ? 300 : 8));
    }
    for (int number = 0; number < std::max(count_, 4); ++number)
      world_.partition(number).is_stalled = world_.other_partition(number).is_stalled = false;
    world_.settle();
  }

  std::string check() {
    if (world_.lane().counters().waiting.tells > 0) return "deadlock";
    for (auto [key, sorted] : produced_) {
      std::istringstream notes(world_.notes_of(std::to_string(key)));
      std::vector<int> ran;
      for (int note = 0; notes >> note;) ran.push_back(note);
      std::ranges::sort(sorted);
      if (options_.orders_topics_apart)
        std::stable_partition(ran.begin(), ran.end(), [](int note) { return note % 2 == 0; });
      if (ran == sorted) continue;
      return fmt::format("{}: key {} has {}",
                         std::ranges::is_permutation(ran, sorted) ? "reordered" : "inexact", key,
                         notes.str());
    }
    return "";
  }

  const ForwardWorld::Options options_;
  ForwardWorld world_{options_};
  int count_ = 1 + below(6);  // of the partitions of "in"
  int time_ms_ = 0;
  std::map<int, std::vector<int>> produced_;
};

TEST(MergeWorld, FinalStatesEqualASortByTimestamp) {
  for (const std::uint64_t seed : seed_batch(seed_count({120, 10})))
    EXPECT_EQ(Backlogs(seed, ForwardBug::none).run(), "") << "seed " << seed;
}

TEST(MergeWorld, FindsThePlantedBugs) {
  for (const ForwardBug bug :
       {ForwardBug::no_merge, ForwardBug::backlog_ignored, ForwardBug::in_flight_ignored}) {
    const auto is_reordered = [bug](auto seed) { return Backlogs(seed, bug).run().starts_with("reordered"); };
    EXPECT_TRUE(std::ranges::any_of(seed_batch(100), is_reordered)) << "bug " << static_cast<int>(bug);
  }
}

// Entity 1 is in shard 1. Shard n reads partition n of "in", and shard 0 also the one of "other".
class MergeStory : public testing::Test {
 protected:
  void put(std::int32_t partition, const std::string& note, std::int64_t timestamp_ms) {
    world_.partition(partition).records.push_back({"1", note, timestamp_ms});
  }
  void put_other(const std::string& note, std::int64_t timestamp_ms) {
    world_.other_partition(0).records.push_back({"1", note, timestamp_ms});
  }
  std::string notes() {
    world_.settle();
    return world_.notes_of("1");
  }
  std::string awaited() { return world_.lane().counters().awaited_partition.text(); }

  ForwardWorld world_{{.seed = 2, .window_bytes = 2'000, .other_partitions = 1, .expects_misplaced = true}};
};

TEST_F(MergeStory, AStalledPartitionIsNamedAndDelaysOnlyNewerRecords) {
  put(2, "first", 10);
  world_.settle();
  world_.partition(2).is_stalled = true;
  put(2, "stalled", 20);
  world_.settle();
  put(1, "older", 5);
  put(1, "newer", 30);
  world_.settle();
  put(0, "untimed", -1);
  world_.settle();
  world_.send("1", "told");
  EXPECT_EQ(notes(), "first older untimed told ");
  EXPECT_THAT(awaited(), testing::ContainsRegex("shard 1 has waited .* in/2, which shard 2 reads$"));
  world_.partition(2).is_stalled = false;
  EXPECT_EQ(notes(), "first older untimed told stalled newer ");
  EXPECT_EQ(awaited(), "");
}

TEST_F(MergeStory, ASilentShardIsAwaitedOnlyIfItHasUnreadRecords) {
  put(2, "first", 10);
  world_.settle();
  world_.counters(2).probed_end = 1;
  const auto open = world_.close(ShardId{2});
  world_.settle();
  put(1, "passes", 20);
  EXPECT_EQ(notes(), "first passes ");
  put(2, "unread", 30);
  world_.counters(2).probed_end = 2;
  put(1, "waits", 40);
  EXPECT_EQ(notes(), "first passes ");
  EXPECT_THAT(awaited(), testing::EndsWith("that shard is down or cannot be reached"));
  open();
  EXPECT_EQ(notes(), "first passes unread waits ");
}

TEST_F(MergeStory, APausedSourceDelaysNoOtherButKeepsItsOwnOrder) {
  world_.partition(2).is_stalled = true;
  put(2, "older", 1);
  put(0, "newer", 2);
  world_.restart();
  world_.settle();
  world_.pause({"in"});
  world_.partition(2).is_stalled = false;
  std::string expected;
  for (int note = 0; note < 100; ++note) {  // several windows
    put_other("x", 3 + note);
    expected += "x ";
  }
  EXPECT_EQ(notes(), expected);
  EXPECT_EQ(awaited(), "");
  world_.pause({});
  EXPECT_EQ(notes(), expected + "older newer ");
}

TEST_F(MergeStory, AFutureTimestampDelaysOnlyItsOwnPartition) {
  put(0, "future", INT64_MAX);
  std::string others;
  std::string own = "future ";
  for (int note = 0; note < 100; ++note) {
    put(0, "a", 2 * note);
    put(2, "b", 2 * note + 1);
    own += "a ";
    others += "b ";
  }
  world_.restart();
  EXPECT_EQ(notes(), others + own);
}

TEST_F(MergeStory, AWindowOfStashedRecordsIsNotAwaited) {
  for (int note = 0; note < 100; ++note) put(0, "stash", note);
  put(2, "unstash", 1'000);
  world_.restart();
  world_.settle();
  EXPECT_EQ(world_.counters(2).forwards_pending, 0U);
  world_.is_broken = false;
  EXPECT_EQ(std::ranges::count(notes(), ' '), 100);
}

TEST_F(MergeStory, AnOwnRecordThatIsTooLargeForATellKeepsItsPlace) {
  put(1, "first", 1);
  put(0, "second", 2);
  put(1, "large" + std::string(2 * log_record_bytes, ' '), 3);
  put(2, "fourth", 4);
  put(1, "fifth", 5);
  world_.restart();
  EXPECT_EQ(notes(), "first second large fourth fifth ");
  EXPECT_EQ(world_.issue, "");
}

TEST_F(MergeStory, SuchARecordDoesNotWaitForAPartitionWhoseRecordsWaitForIt) {
  world_.partition(0).records.push_back({"0", "large" + std::string(2 * log_record_bytes, ' '), 1});
  world_.other_partition(0).records.assign(5, {"0", "x", 2});
  world_.partition(2).is_stalled = true;
  put(2, "oldest", 0);
  world_.restart();
  world_.settle();
  world_.partition(2).is_stalled = false;
  world_.settle();
  EXPECT_EQ(world_.notes_of("0"), "large x x x x x ");
}

TEST_F(MergeStory, OtherTopicsWaitForAStoppedPartition) {
  put(2, "oversized" + std::string(2 * log_record_bytes, ' '), 1);
  put(0, "second", 2);
  put_other("third", 3);
  world_.restart();
  EXPECT_EQ(notes(), "");
  world_.skip_blockages();
  EXPECT_EQ(notes(), "second third ");
}

TEST_F(MergeStory, WithoutABacklogOwnRecordsNeedNoTell) {
  world_.settle();
  for (int note = 0; note < 50; ++note) {
    put(1, "x", note);
    world_.run_rounds(30);
    EXPECT_EQ(world_.counters(1).oldest_forward, engine::unknown_offset);
  }
  EXPECT_EQ(std::ranges::count(notes(), ' '), 50);
}

TEST(MergeWorld, ATypeWithoutMisplacedRecordsWaitsForNoOtherShard) {
  ForwardWorld world({.seed = 2});
  world.partition(2).is_stalled = true;
  world.partition(2).records.push_back({"2", "older", 1});
  world.partition(1).records.push_back({"1", "newer", 2});
  world.settle();
  EXPECT_EQ(world.notes_of("1"), "newer ");
  EXPECT_TRUE(world.lane().frontiers().entries_of(journal::type_number("book")).empty());
}

}  // namespace
}  // namespace shoal::sim::forwarding
