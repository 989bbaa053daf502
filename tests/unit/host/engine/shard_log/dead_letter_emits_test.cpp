// Goal: a dead letter is in the log no later than its record's position. Method: turns by hand, a fake log.

#include "host/engine/shard_log/dead_letter_emits.hpp"

#include <gtest/gtest.h>

#include "host/engine/shard_log/event_recorder.hpp"
#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

class DeadLetterEmitsTest : public WithOpenLog {
 protected:
  DeadLetterEmitsTest() { begin_turn(0); }
  bool add() { return letters_.add(turn_, DeadLetterReason::undecodable); }

  bool is_held_ = false;
  EventRecorder recorder_{next_};
  DeadLetterEmits letters_{{type_->number, nullptr, &recorded_, next_, positions_, recorder_, true,
                            [this](const Turn&) { is_held_ = true; }}};
};

TEST_F(DeadLetterEmitsTest, LetterAndPositionShareARecord) {
  EXPECT_TRUE(add());
  EXPECT_TRUE(is_held_);
  const journal::Effects& effects = log_.body<journal::States>(1).effects;
  ASSERT_EQ(effects.emits.size(), 1U);
  EXPECT_EQ(effects.emits[0].sink, "letters");
  EXPECT_EQ(effects.emits[0].headers.back().name, emit_id_header);
  EXPECT_EQ(effects.sources.size(), 1U);
}

TEST_F(DeadLetterEmitsTest, TheLetterOfATurnWithEventsIsInThatTurnsRecord) {
  persist("x");
  letters_.add_to_turn(turn_);
  recorder_.record(turn_, "a", &slot_, state_);
  EXPECT_EQ(log_.body<journal::TurnRecord>(1).effects.emits.size(), 1U);
}

TEST_F(DeadLetterEmitsTest, WithoutATopicOnlyThePositionIsNoted) {
  plan_.dead_letters.reset();
  EXPECT_TRUE(add());
  EXPECT_TRUE(positions_.has_unlogged());
  EXPECT_EQ(log_.size(), 0U);
}

TEST_F(DeadLetterEmitsTest, ALetterThatFitsNoRecordLeavesNothing) {
  const std::string large(4096, 'x');
  records_.back().value = to_bytes(large);
  EXPECT_FALSE(add());
  EXPECT_FALSE(next_.has_content());
  EXPECT_FALSE(positions_.has_unlogged());
  EXPECT_TRUE(held_.empty());
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
