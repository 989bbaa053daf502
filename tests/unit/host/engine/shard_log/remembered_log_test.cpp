// Goal: the log has the starts and stops that its other records do not imply. Method: a fake log, replayed.

#include "host/engine/shard_log/remembered_log.hpp"

#include <gtest/gtest.h>

#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

class RememberedLogTest : public WithOpenLog {
 protected:
  RememberedLog remembered_{appender_};
};

TEST_F(RememberedLogTest, AnImpliedStartUndoesAStopWithoutARecord) {
  EXPECT_FALSE(remembered_.stopped("a"));
  remembered_.started("a", RememberedLog::Start::unrecorded);
  EXPECT_TRUE(remembered_.stopped("a"));
  remembered_.started("a", RememberedLog::Start::implied);
  remembered_.append_changes();
  EXPECT_EQ(log_.size(), 0U);
  EXPECT_EQ(remembered_.entities().size(), 1U);
}

TEST_F(RememberedLogTest, ManyChangesAreDividedAndComeBack) {
  for (int i = 1000; i < 2000; ++i) remembered_.started(std::to_string(i), RememberedLog::Start::unrecorded);
  remembered_.append_changes();
  EXPECT_GT(log_.size(), 1U);
  remembered_.stopped("1500");
  remembered_.append_changes();
  remembered_.clear();
  for (std::size_t sequence = 1; sequence <= log_.size(); ++sequence)
    remembered_.replay(log_.at(sequence).body);
  EXPECT_EQ(remembered_.entities().size(), 999U);
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
