// Goal: a shard runs the records of several sources in timestamp order, and waits only for a partition that
// will deliver. Method: fakes, driven by hand.
#include "host/engine/partitions/shard_joins.hpp"

#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class ShardJoinsPart : public LanePartTest {
 protected:
  using Timed = std::vector<std::pair<std::int64_t, std::string>>;

  static TypePolicy joining() {
    TypePolicy policy;
    policy.joins_by_timestamp = true;
    return policy;
  }
  // Opens a source with one partition.
  FakeTopic& open(const std::string& name, const Timed& records, std::int32_t partition = 0) {
    SourcePlan plan = source_plan();
    plan.source = SourceIndex{static_cast<std::uint32_t>(other_topics_.size() + 1)};
    plan.in_flight_records_max = 2;
    plan.partitions = {{name, Partition{partition}, Offset{0}, {}, std::make_shared<PartitionCounters>()}};
    FakeTopic& topic = other_topics_[plan.source];
    add(topic, records);
    EXPECT_TRUE(sources_.open(plan));
    return topic;
  }
  static void add(FakeTopic& topic, const Timed& records) {
    for (const auto& [timestamp_ms, value] : records) {
      topic.timestamps_ms.push_back(timestamp_ms);
      topic.values.push_back(value);
    }
  }
  SourceReader& reader(std::size_t index) const { return *sources_.readers().at(index); }
  LanePartition& input(std::size_t index) const { return *reader(index).partitions().front(); }
  // Returns the bodies that have run since the last call.
  std::string run() {
    for (int round = 0; round < 8; ++round) {
      poll_log();
      records_.run();
    }
    std::string bodies;
    for (const std::string& turn : std::exchange(turns_, {})) bodies += turn.substr(3) + " ";
    return bodies;
  }
};

TEST_F(ShardJoinsPart, TheOldestRecordRunsNextAndTheTopicsNameBreaksATie) {
  add_shards(joining());
  open("y", {{1, "y1"}, {3, "y3"}, {6, "y6"}});
  open("x", {{2, "x2"}, {3, "x3"}, {4, "x4"}, {7, "x7"}});
  open("empty", {});
  EXPECT_EQ(run(), "y1 x2 x3 y3 x4 y6 x7 ");
  EXPECT_EQ(input(0).ledger().committable(), Offset{3});
  EXPECT_EQ(input(1).ledger().committable(), Offset{4});
}

TEST_F(ShardJoinsPart, WithoutThePolicyRecordsRunAsTheyArrive) {
  add_shards();
  open("x", {{2, "x2"}});
  open("y", {{1, "y1"}});
  EXPECT_EQ(run(), "x2 y1 ");
}

TEST_F(ShardJoinsPart, APartitionWithLagIsAwaitedAndTheOtherIsNotReportedAsStalled) {
  add_shards(joining());
  open("x", {{2, "x2"}, {4, "x4"}});
  FakeTopic& late = open("y", {{1, "y1"}, {3, "y3"}});
  late.fetched = 1;
  EXPECT_EQ(run(), "y1 ");
  for (const auto& one : sources_.readers()) one->tick(ctx_.options.clock.now());
  EXPECT_EQ(input(0).join(), LanePartition::Join::yielding);
  EXPECT_EQ(input(1).join(), LanePartition::Join::joined);
  late.fetched = 2;
  EXPECT_EQ(run(), "x2 y3 x4 ");
}

TEST_F(ShardJoinsPart, HeldFailedAndUntimedPartitionsAreNotAwaited) {
  add_shards(joining());
  open("held", {{1, "held"}});
  open("failed", {{1, "failed"}});
  open("untimed", {{-1, "untimed"}, {-1, "later"}}).fetched = 1;
  open("x", {{2, "x2"}});
  reader(0).hold();
  reader(1).fail(input(1), "told to");
  EXPECT_EQ(run(), "untimed x2 ");
  reader(0).resume();
  EXPECT_EQ(run(), "held ");
}

TEST_F(ShardJoinsPart, AFullPartitionIsAwaitedUnlessItsRecordsAreStashed) {
  add_shards(joining());
  FakeTopic& full = open("x", {{1, "emit"}, {2, "emit"}});
  open("y", {{3, "y3"}, {6, "unstash"}});
  ASSERT_TRUE(records_.run());
  add(full, {{4, "stash"}, {5, "stash"}});
  EXPECT_EQ(run(), "emit emit ");
  acknowledge();
  EXPECT_EQ(run(), "y3 unstash ");
}

TEST_F(ShardJoinsPart, OnlyOneJoinAtATimeAsksForSuspendedPartitions) {
  add_shards(joining());
  FakeTopic& first = open("x", {{1, "x1"}});
  open("y", {{2, "y2"}});
  FakeTopic& second = open("x", {}, 1);
  open("y", {}, 1);
  first.is_suspended = second.is_suspended = true;
  EXPECT_EQ(run(), "");
  EXPECT_TRUE(first.is_wanted);
  EXPECT_FALSE(second.is_wanted);
  first.is_suspended = false;
  EXPECT_EQ(run(), "x1 y2 ");
  EXPECT_TRUE(second.is_wanted);
}

TEST_F(ShardJoinsPart, ABatchThatPausesKeepsItsOrder) {
  add_shards(joining());
  Timed even;
  Timed odd;
  std::string expected;
  for (int time = 0; time < 200; ++time) {
    (time % 2 == 0 ? even : odd).emplace_back(time, std::to_string(time));
    expected += std::to_string(time) + " ";
  }
  open("even", even);
  open("odd", odd);
  ns_per_turn_ = ns_per_ms;
  ASSERT_TRUE(records_.run());
  ASSERT_NE(records_.paused(), nullptr);
  ns_per_turn_ = 0;
  EXPECT_EQ(run(), expected);
}

TEST_F(ShardJoinsPart, ADurableShardVerifiesBothTopicsAndResumesInOrder) {
  open_durable(joining());
  FakeTopic& x = open("x", {{1, "x1"}, {3, "x3"}});
  FakeTopic& y = open("y", {{2, "y2"}, {4, "y4"}});
  EXPECT_EQ(run(), "x1 y2 x3 y4 ");
  add(x, {{6, "x6"}});
  add(y, {{5, "y5"}});
  sources_.align(shard());
  ASSERT_TRUE(input(0).proof() && input(1).proof());
  EXPECT_EQ(run(), "y5 x6 ");
  EXPECT_TRUE(issues_.empty());
}

}  // namespace
}  // namespace shoal::engine
