// Goal: a record has all effects of its turns, or none. Method: a turn by hand, and a fake log.

#include "host/engine/shard_log/next_record.hpp"

#include <gtest/gtest.h>

#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

class NextRecordTest : public WithOpenLog {
 protected:
  NextRecordTest() {
    turn_.begin_batch(9'000'000, 0);
    begin_turn(4);
    emit("v");
    recorded_.change_reminder("a", {"wake", 50, ""});
    next_.add_turn(turn_, "a");
  }
};

TEST_F(NextRecordTest, HasTheEffectsOfATurn) {
  next_.accept_turn(turn_, "a");
  EXPECT_EQ(reminders_.size(), 1U);
  next_.append(journal::States{{}, next_.effects()});
  const journal::Effects& effects = log_.body<journal::States>(1).effects;
  ASSERT_TRUE(effects.emits.size() == 1 && effects.sources.size() == 1 && effects.reminders.size() == 1);
  EXPECT_EQ(effects.now_ms, 9);
  EXPECT_EQ(effects.module_version, "1.2");
  EXPECT_EQ(effects.emits[0].sink, "out");
  EXPECT_EQ(effects.sources[0].offset, 4);
  EXPECT_TRUE(emits_.awaits_reports());
  EXPECT_FALSE(next_.has_content());
}

TEST_F(NextRecordTest, NumbersEmitsBehindThoseThatAreStaged) {
  begin_turn(5);
  EXPECT_TRUE(recorded_.emit_id(0).ends_with("/note/0/1/1"));
}

TEST_F(NextRecordTest, ADiscardedTurnLeavesNothing) {
  next_.discard();
  EXPECT_FALSE(next_.has_content());
  EXPECT_EQ(next_.bytes(), 0U);
  EXPECT_EQ(reminders_.size(), 0U);
  EXPECT_FALSE(emits_.awaits_reports());
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
