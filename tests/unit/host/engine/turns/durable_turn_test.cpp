// Goal: a turn's changes to rows are limited and can be undone. A restart keeps only the turn's cause.
// Method: turns on tables that have one row and one reminder.

#include "host/engine/turns/durable_turn.hpp"

#include <gtest/gtest.h>

#include <string>
#include <string_view>

namespace shoal::engine {
namespace {

class DurableTurnTest : public testing::Test {
 protected:
  DurableTurnTest() {
    reminders_.apply("a", {"old", 1, "content"});
    rows_.put("a", "old", "value");
    turn_.begin({&reminders_, 1'000});
    turn_.rows().begin(rows_, 1'000);
  }
  void set(std::string_view name) { turn_.change_reminder("a", {name, 5, "content"}); }
  shoal_status put(std::string_view key, std::string_view value) { return turn_.rows().put("a", key, value); }

  Reminders reminders_;
  Rows rows_;
  DurableTurn turn_;
};

TEST_F(DurableTurnTest, ClearingUndoesTheChangesOfRows) {
  put("new", "value");
  EXPECT_EQ(turn_.rows().erase("a", "old"), SHOAL_STATUS_OK);
  turn_.clear();
  EXPECT_EQ(rows_.size(), 1U);
  EXPECT_NE(rows_.find("a", "old"), nullptr);
}

TEST_F(DurableTurnTest, OnlyTheLastValueOfARowCountsTowardsTheLimit) {
  for (std::size_t size = 900; size > 800; --size)
    ASSERT_EQ(put("big", std::string(size, 'x')), SHOAL_STATUS_OK);
  EXPECT_EQ(turn_.rows().size(), 1U);
  EXPECT_EQ(put("other", std::string(200, 'x')), SHOAL_STATUS_TOO_LARGE);
  EXPECT_EQ(rows_.find("a", "other"), nullptr);
}

TEST_F(DurableTurnTest, AnUnchangedRowIsNotAChange) {
  put("old", "value");
  EXPECT_EQ(turn_.rows().erase("a", "none"), SHOAL_STATUS_NOT_FOUND);
  EXPECT_FALSE(turn_.changes_rows_or_reminders());
}

TEST_F(DurableTurnTest, ARestartKeepsOnlyTheCauseAndItsEffects) {
  turn_.fire_reminder("a", {"old", 7, "content"});
  turn_.end_ask(3);
  const std::size_t reminder_bytes = turn_.row_and_reminder_bytes();
  const std::size_t message_bytes = turn_.message_bytes();
  set("new");
  put("new", "value");
  ASSERT_EQ(turn_.add_tell(10), SHOAL_STATUS_OK);
  turn_.log_state();

  turn_.restart();
  ASSERT_EQ(turn_.reminders(), 1U);
  EXPECT_EQ(turn_.reminder(0).content, "content");
  EXPECT_EQ(turn_.row_and_reminder_bytes(), reminder_bytes);
  EXPECT_EQ(turn_.message_bytes(), message_bytes);
  EXPECT_TRUE(turn_.needs_record());
  EXPECT_EQ(turn_.tells(), 0U);
  EXPECT_FALSE(turn_.logs_state());
  EXPECT_EQ(rows_.find("a", "new"), nullptr);

  turn_.clear();
  EXPECT_EQ(turn_.bytes() + turn_.row_and_reminder_bytes() + turn_.message_bytes(), 0U);
  EXPECT_FALSE(turn_.has_fired_reminder() || turn_.needs_record());
  EXPECT_EQ(turn_.ended_ask(), 0U);
}

}  // namespace
}  // namespace shoal::engine
