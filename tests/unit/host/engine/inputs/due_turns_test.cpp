// Goal: a tick runs the reminders that are due, and passivates entities that are idle. Method: fakes,
// driven by hand.
#include "host/engine/inputs/due_turns.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class DueTurnsPart : public LanePartTest {
 protected:
  DueTurns due_{ctx_, outflow_};
};

TEST_F(DueTurnsPart, RemindersRunInTheirTimeButNotInAShardThatCloses) {
  open_durable();
  tell("a0", "remind");
  tell("a1", "remind");
  messages_.run();
  due_.run_reminders();
  durable_.begin_close(shard(0));
  pass_ms(10);
  due_.run_reminders();
  due_.show();
  EXPECT_EQ(turns_, (Lines{"a0 remind", "a1 remind", "a1 on_reminder"}));
  EXPECT_EQ(ctx_.shards.find(type_)->plan.counters->reminders, 1U);
}

TEST_F(DueTurnsPart, AnIdleEntityHasItsLastTurn) {
  TypePolicy policy;
  policy.passivate_after = std::chrono::seconds(1);
  add_shards(policy);
  tell("a0", "x");
  messages_.run();
  due_.passivate_idle();
  EXPECT_EQ(turns_.back(), "a0 x");
  for (int ticks = 0; ticks < 30; ++ticks, pass_ms(100)) due_.passivate_idle();
  EXPECT_EQ(turns_.back(), "a0 on_stop");
}

}  // namespace
}  // namespace shoal::engine
