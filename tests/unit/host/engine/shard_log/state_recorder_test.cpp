// Goal: a record has the last changed state of each entity, of whole turns. Method: turns by hand, a fake
// log.

#include "host/engine/shard_log/state_recorder.hpp"

#include <gtest/gtest.h>

#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

class StateRecorderTest : public WithOpenLog {
 protected:
  shoal_status set(const std::string& text) {
    begin_turn(offset_++);
    return recorder_.record(turn_, "a", &text, state_).status;
  }

  StateRecorder recorder_{next_};
  std::int64_t offset_ = 0;
};

TEST_F(StateRecorderTest, WritesTheLastStateOnce) {
  for (const char* text : {"one", "a longer one", "last"}) set(text);
  recorder_.append_staged();
  const auto states = log_.body<journal::States>(1).entities;
  ASSERT_EQ(states.size(), 1U);
  EXPECT_EQ(states[0].bytes, "last");
  EXPECT_EQ(states[0].revision, 1U);
  set("last");
  EXPECT_FALSE(next_.has_content());
  EXPECT_FALSE(recorder_.staged_state(state_).has_value());
  EXPECT_TRUE(positions_.has_unlogged());
}

TEST_F(StateRecorderTest, ATurnWithoutCapacityGoesToTheNextRecordWithItsPosition) {
  set(std::string(1500, 'x'));
  set(std::string(1500, 'y'));
  recorder_.append_staged();
  EXPECT_EQ(log_.body<journal::States>(1).effects.sources[0].offset, 0);
  EXPECT_EQ(log_.body<journal::States>(2).effects.sources[0].offset, 1);
  EXPECT_EQ(log_.body<journal::States>(2).entities[0].bytes, std::string(1500, 'y'));
}

TEST_F(StateRecorderTest, AFailedTurnLeavesTheStateBeforeIt) {
  set("good");
  EXPECT_EQ(set(std::string(turn_bytes_max + 1, 'x')), SHOAL_STATUS_TOO_LARGE);
  begin_turn(2);
  emit(std::string(turn_bytes_max + 1, 'x'));
  EXPECT_EQ(recorder_.record(turn_, "a", &slot_, state_).status, SHOAL_STATUS_TOO_LARGE);
  EXPECT_EQ(recorder_.staged_state(state_).value().bytes, "good");
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
