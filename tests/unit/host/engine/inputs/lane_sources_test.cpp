// Goal: partitions go and come back without losing their place, and follow the log of their shard. Method:
// fakes, driven by hand.
#include "host/engine/inputs/lane_sources.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

using LaneSourcesPart = LanePartTest;

TEST_F(LaneSourcesPart, APartitionThatWasGivenBackGoesOnBehindWhatHadFinished) {
  add_shards();
  feed({"first", "emit"});
  records_.run();
  EXPECT_FALSE(sources_.has_finished(shard()));
  EXPECT_TRUE(sources_.give_back(shard(1)).empty());
  const std::vector<SourcePlan> plans = sources_.give_back(shard());
  acknowledge();
  EXPECT_FALSE(records_.run());
  ASSERT_TRUE(sources_.open(plans.at(0)));
  records_.run();
  EXPECT_EQ(turns_, (Lines{"a0 first", "a0 emit", "a0 emit"}));
}

TEST_F(LaneSourcesPart, APartitionThatStallsDoesSoWhereItGoes) {
  add_shards();
  feed({"first"});
  sources_.find({})->fail(partition(), "told to");
  ASSERT_TRUE(sources_.open(sources_.give_back(shard()).at(0)));
  EXPECT_FALSE(records_.run());
  sources_.find({})->reset_topic("in", Partition{0}, Offset{7});
  ASSERT_TRUE(sources_.open(sources_.give_back(shard()).at(0)));
  EXPECT_EQ(partition().recreated_start(), Offset{7});
}

TEST_F(LaneSourcesPart, TheLogDecidesWhereADurableShardReadsOn) {
  open_durable();
  feed({"first"});
  records_.run();
  poll_log();
  sources_.give_back(shard());
  feed({"first", "second"});
  records_.run();
  EXPECT_EQ(turns_, (Lines{"a0 first", "a0 second"}));
}

}  // namespace
}  // namespace shoal::engine
