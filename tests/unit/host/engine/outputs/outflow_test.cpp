// Goal: the effects of turns leave when the turns end or much has gathered, and a full producer leaves no
// room for turns. Method: fakes, driven by hand.
#include "host/engine/outputs/outflow.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class OutflowPart : public LanePartTest {
 protected:
  void gather(std::string_view value) {
    EXPECT_TRUE(ctx_.outbox().add({0, 0, null_bytes, to_bytes(value), {}, -1}));
  }
};

TEST_F(OutflowPart, OutputsAndMessagesLeaveWhenTheTurnsEnd) {
  add_shards();
  pass_ms(5);
  {
    const Outflow::Turns running(outflow_);
    EXPECT_EQ(ctx_.turn.steady_now_ns(), now_ns_);
    gather("value");
    EXPECT_TRUE(ctx_.outgoing().add({.type = type_, .id = "a0"}));
  }
  EXPECT_EQ(producer_.values, Lines{"value"});
  EXPECT_TRUE(outflow_.messages().router().has_local());
}

TEST_F(OutflowPart, OutputsLeaveBeforeAnOwnTurnOnlyWhenMuchHasGathered) {
  gather(std::string(release_bytes - 1, 'x'));
  EXPECT_TRUE(outflow_.prepare_own_turn());
  EXPECT_EQ(producer_.values.size(), 0U);
  gather("x");
  EXPECT_TRUE(outflow_.prepare_own_turn());
  EXPECT_EQ(producer_.values.size(), 2U);
}

TEST_F(OutflowPart, AFullProducerLeavesNoCapacityUntilItHasTakenTheOutputs) {
  gather("value");
  producer_.status = kafka::SendStatus::queue_full;
  outflow_.release();
  EXPECT_FALSE(outflow_.capacity().in_producer);
  EXPECT_FALSE(outflow_.prepare_own_turn());
  producer_.status = kafka::SendStatus::sent;
  outflow_.release();
  EXPECT_TRUE(outflow_.capacity().in_producer);
  EXPECT_EQ(producer_.values, Lines{"value"});
}

TEST_F(OutflowPart, ADurableBatchWaitsForTheProducerOnlyOnceItCommits) {
  open_durable();
  feed({"emit"});
  records_.run();
  producer_.status = kafka::SendStatus::queue_full;
  outflow_.release();
  EXPECT_FALSE(outflow_.waits_for_producer());
  poll_log();
  outflow_.release();
  EXPECT_TRUE(outflow_.waits_for_producer());
  producer_.status = kafka::SendStatus::sent;
  outflow_.release();
  EXPECT_FALSE(outflow_.waits_for_producer());
  EXPECT_EQ(producer_.values, Lines{"a0"});
}

}  // namespace
}  // namespace shoal::engine
