// Goal: turns of a type that blocks leave the lane, as many as their pool takes. Method: fakes, driven by
// hand.
#include "host/engine/inputs/blocking_run.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class BlockingRunPart : public LanePartTest {
 protected:
  BlockingRun blocking_{ctx_, outflow_, settler_};
};

TEST_F(BlockingRunPart, TurnsGoOutToThePoolUpToItsBound) {
  table_.execution = SHOAL_EXECUTION_BLOCKING;
  const auto pool = std::make_shared<BlockingPool>(BlockingPool::Options{"fake", 1, 1});
  pool->join();  // turns stay in its queue
  blocking_.open_port(add_type({}, pool));
  blocking_.share_catalogue();
  ctx_.shards.add(type_, ShardId{0}, nullptr, now_ns_);
  EXPECT_TRUE(blocking_.is_idle());
  ask("late0", "reply");
  for (const char* id : {"a0", "b0", "c0"}) tell(id, "x");
  messages_.run();
  pass_ms(1'000);
  EXPECT_TRUE(blocking_.run());
  EXPECT_FALSE(blocking_.run());
  EXPECT_FALSE(blocking_.is_idle());
  EXPECT_EQ(pool->counters(LaneIndex{0}).waiting, 3 - pool->turns_max());
  EXPECT_EQ(turns_, Lines{});
  messages_.run();
  EXPECT_THAT(answers_.at(0), testing::HasSubstr("the deadline passed"));
}

}  // namespace
}  // namespace shoal::engine
