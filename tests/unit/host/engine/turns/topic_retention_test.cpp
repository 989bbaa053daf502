// Goal: only a record that Kafka would delete at once is refused. Method: records of chosen ages and keys.
#include "host/engine/turns/topic_retention.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>

namespace shoal::engine {
namespace {

using namespace std::chrono_literals;

class TopicRetentionTest : public testing::Test {
 protected:
  static constexpr std::int64_t now_ms = 1'800'000'000'000;
  static constexpr std::uint32_t partition_count = 2;

  TopicRetentionTest() { retention_.set(1h, partition_count); }

  bool admits(shoal_bytes key, std::chrono::milliseconds age, std::chrono::milliseconds later = 0ms) {
    return retention_.admit({key, now_ms - age.count()}, now_ms + later.count());
  }

  const shoal_bytes first_ = to_bytes("a");
  const shoal_bytes second_ = to_bytes("d");
  TopicRetention retention_;
};

TEST_F(TopicRetentionTest, ARecentRecordProtectsItsOwnPartitionUntilItExpires) {
  ASSERT_NE(kafka::partition_of(first_, partition_count), kafka::partition_of(second_, partition_count));
  EXPECT_FALSE(admits(first_, 61min));
  EXPECT_TRUE(admits(first_, 59min));
  EXPECT_TRUE(admits(first_, 100h));
  EXPECT_FALSE(admits(second_, 100h));
  EXPECT_FALSE(admits(first_, 100h, 2min));
}

TEST_F(TopicRetentionTest, TheTopicsOwnRecordsCount) {
  EXPECT_FALSE(admits(null_bytes, 2h));
  retention_.note(Partition{static_cast<std::int32_t>(kafka::partition_of(second_, partition_count))},
                  now_ms);
  EXPECT_TRUE(admits(second_, 2h));
  EXPECT_TRUE(admits(null_bytes, 2h));
  EXPECT_FALSE(admits(first_, 2h));
}

TEST_F(TopicRetentionTest, KafkasDefaultAppliesUntilTheTopicHasBeenRead) {
  TopicRetention unread;
  EXPECT_FALSE(unread.admit({first_, now_ms - TopicRetention::assumed.count() - 1}, now_ms));
  unread.set(std::nullopt, partition_count);
  EXPECT_TRUE(unread.admit({first_, 0}, now_ms));
}

}  // namespace
}  // namespace shoal::engine
