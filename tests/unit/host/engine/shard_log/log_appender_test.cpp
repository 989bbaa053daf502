// Goal: records are numbered, and repeated bytes are counted apart from new ones. Method: a fake log.

#include "host/engine/shard_log/log_appender.hpp"

#include <gtest/gtest.h>

#include "tests/unit/host/engine/shard_log/journal_fakes.hpp"

namespace shoal::engine::journal_parts_test {
namespace {

class LogAppenderTest : public WithOpenLog {};

TEST_F(LogAppenderTest, CountsNewAndRepeatedBytesApart) {
  appender_.replayed(100);
  appender_.append(journal::Renew{});
  appender_.append_repeated(journal::CheckpointBegin{});
  EXPECT_EQ(appender_.new_bytes(), 100 + journal::encoded_bytes(journal::Renew{}));
  EXPECT_EQ(appender_.repeated_bytes(), journal::encoded_bytes(journal::CheckpointBegin{}));
  EXPECT_EQ(ownership_.appended(), 2U);
}

TEST_F(LogAppenderTest, ARecordFitsToItsLastByte) {
  const auto snapshot = [this] { return journal::Snapshot{{"a", 1, 0, slot_}, ""}; };
  slot_.resize(1000);
  slot_.resize(1000 + turn_bytes_max - journal::encoded_bytes(snapshot()));
  EXPECT_TRUE(appender_.fits(snapshot()));
  slot_ += 'x';
  EXPECT_FALSE(appender_.fits(snapshot()));
}

TEST_F(LogAppenderTest, ALargeRecordIsWrittenInFragments) {
  slot_.assign(2 * log_.record_bytes_max(), 'x');
  appender_.append_repeated(journal::Snapshot{{"a", 1, 0, slot_}, ""});
  ASSERT_EQ(log_.size(), 3U);
  journal::RecordJoiner joiner;
  EXPECT_EQ(joiner.add(log_.at(1)).value(), nullptr);
  EXPECT_EQ(joiner.add(log_.at(2)).value(), nullptr);
  const journal::Record* whole = joiner.add(log_.at(3)).value();
  ASSERT_NE(whole, nullptr);
  EXPECT_EQ(std::get<journal::Snapshot>(whole->body).state.bytes, slot_);
}

}  // namespace
}  // namespace shoal::engine::journal_parts_test
