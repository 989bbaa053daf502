// Goal: partitions go and come back without losing their place, and follow the log of their shard. Method:
// fakes, driven by hand.
#include "host/lanes/lane_sources.hpp"
#include "tests/unit/host/lanes/parts/lane_fakes.hpp"

namespace shoal::lanes {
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

TEST_F(LaneSourcesPart, TheLogSaysWhereADurableShardReadsOn) {
  open_durable();
  feed({"first"});
  records_.run();
  hear_log();
  sources_.give_back(shard());
  feed({"first", "second"});
  records_.run();
  EXPECT_EQ(turns_, (Lines{"a0 first", "a0 second"}));
}

}  // namespace
}  // namespace shoal::lanes
