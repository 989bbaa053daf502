// Goal: a checkpoint that is due is written when the log has room. Method: fakes, driven by hand.
#include "host/lanes/run/lane_checkpoints.hpp"
#include "tests/unit/host/lanes/lane_fakes.hpp"

namespace shoal::lanes {
namespace {

using LaneCheckpointsPart = LanePartTest;

TEST_F(LaneCheckpointsPart, ACheckpointWaitsForCapacity) {
  open_durable();
  shard().journal()->checkpoint().request();
  journal_.checks_without_capacity = 1;
  for (const std::size_t written : {0U, 1U, 1U}) {
    write_checkpoints(ctx_, outflow_.backlog());
    EXPECT_EQ(journal_.checkpoints_of(shard().journal()->log_shard()), written);
  }
  EXPECT_EQ(journal_.checkpoints_of(shard(1).journal()->log_shard()), 0U);
}

}  // namespace
}  // namespace shoal::lanes
