// Goal: each turn with events is one record, whole or not at all. Method: turns by hand, a fake log.

#include "host/engine/shard_log/event_recorder.hpp"

#include <gtest/gtest.h>

#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

class EventRecorderTest : public WithOpenLog {
 protected:
  Recorder::Outcome end_turn() { return recorder_.record(turn_, "a", &slot_, state_); }

  EventRecorder recorder_{next_};
};

TEST_F(EventRecorderTest, ATurnWithEventsTakesAlongThePositionOfOneWithout) {
  begin_turn(0);
  EXPECT_FALSE(end_turn().names_entity);
  EXPECT_EQ(log_.size(), 0U);
  begin_turn(1);
  persist("x");
  persist("y");
  EXPECT_TRUE(end_turn().names_entity);
  const auto& record = log_.body<journal::TurnRecord>(1);
  EXPECT_EQ(record.revision, 2U);
  ASSERT_EQ(record.events.size(), 2U);
  EXPECT_EQ(record.events[1].bytes, "y");
  EXPECT_EQ(record.events[1].version, 3U);
  EXPECT_EQ(record.effects.sources.size(), 2U);
}

TEST_F(EventRecorderTest, ATurnThatIsTooLargeLeavesNothing) {
  begin_turn(0);
  persist(std::string(turn_bytes_max, 'x'));
  recorded_.change_reminder("a", {"wake", 50, ""});
  EXPECT_EQ(end_turn().status, SHOAL_STATUS_TOO_LARGE);
  EXPECT_EQ(state_.revision, 0U);
  EXPECT_EQ(reminders_.size(), 0U);
  EXPECT_EQ(log_.size(), 0U);
  EXPECT_FALSE(next_.has_content());
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
