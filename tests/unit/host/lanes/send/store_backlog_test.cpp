// Goal: the backlog of a state store stops turns, but later where the store cannot be written. Method:
// fakes, driven by hand.
#include "host/lanes/send/store_backlog.hpp"
#include "tests/unit/host/lanes/entities/shard_fakes.hpp"
#include "tests/unit/host/lanes/lane_fakes.hpp"

namespace shoal::lanes {
namespace {

using StoreBacklogPart = LanePartTest;

TEST_F(StoreBacklogPart, TheWiderBoundHoldsUntilTheStoreHasCaughtUp) {
  StoreBacklog& backlog = outflow_.backlog();
  ctx_.store = std::make_unique<shard_fakes::NotingStore>();
  backlog.set_unwritten_bytes_max(2 * ctx_.options.store_backlog_bytes_max);
  std::size_t& bytes = ctx_.shared_state.store_backlog = ctx_.options.store_backlog_bytes_max;
  EXPECT_FALSE(outflow_.capacity().for_record());
  backlog.store_stuck("the disk is full");
  EXPECT_TRUE(outflow_.capacity().for_record());
  backlog.store_goes_on();
  backlog.write();
  EXPECT_FALSE(backlog.is_full());
  --bytes;
  backlog.write();
  ++bytes;
  EXPECT_TRUE(backlog.is_full());
}

}  // namespace
}  // namespace shoal::lanes
