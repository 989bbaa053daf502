// Goal: timers, deadlines and what has waited for an entity run when their wait is over. Method: fakes,
// driven by hand.
#include "host/engine/inputs/ready_run.hpp"
#include "tests/unit/host/engine/lane_fakes.hpp"

namespace shoal::engine {
namespace {

class ReadyRunPart : public LanePartTest {
 protected:
  ReadyRun ready_{ctx_, outflow_, messages_, settler_};
};

TEST_F(ReadyRunPart, TimersAndDeadlinesComeInTheirTime) {
  add_shards();
  tell("a0", "timer");
  ask("a1", "stash");
  messages_.run();
  EXPECT_FALSE(ready_.run_timers());
  pass_ms(1'000);
  EXPECT_TRUE(ready_.run_timers());
  EXPECT_EQ(turns_.back(), "a0 on_timer");
  EXPECT_THAT(answers_.at(0), testing::HasSubstr("no reply came"));
}

TEST_F(ReadyRunPart, AStashedRecordFinishesWithItsLaterTurn) {
  add_shards();
  feed({"stash", "unstash"});
  records_.run();
  EXPECT_EQ(counters_->next_commit, 0);
  EXPECT_TRUE(ready_.run_ready());
  EXPECT_EQ(turns_, (Lines{"a0 unstash", "a0 stash"}));
  EXPECT_EQ(counters_->next_commit, 2);
}

}  // namespace
}  // namespace shoal::engine
