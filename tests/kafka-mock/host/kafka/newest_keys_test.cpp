// Goal: the sample has a bounded number of keys from each partition that responds. Method: librdkafka's mock
// cluster in this process.

#include "host/kafka/newest_keys.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "tests/kafka-mock/host/kafka/lane_fixture.hpp"
#include "tests/kafka-mock/host/kafka/test_cluster.hpp"

namespace shoal::kafka {
namespace {

TEST(NewestKeys, SamplesEachPartitionOfEachTopic) {
  TestCluster cluster;
  fill(cluster.config(), cluster.make_topic("long", 2), 2, 150);
  fill(cluster.config(), cluster.make_topic("short", 3), 3, 5);
  const auto keys = newest_keys(cluster.config(), "shoal-test", {{"long", 2}, {"short", 3}}, test_deadline);
  ASSERT_TRUE(keys) << keys.error().message;
  EXPECT_EQ(std::ranges::count(keys.value(), 2U, &PlacedKey::partition_count),
            2 * std::int64_t{newest_keys_max});
  EXPECT_EQ(std::ranges::count(keys.value(), 3U, &PlacedKey::partition_count), 15);
}

TEST(NewestKeys, SkipsAPartitionWithoutALeader) {
  TestCluster cluster;
  fill(cluster.config(), cluster.make_topic("flights", 2), 2, 5);
  cluster.set_has_leader("flights", false);
  const auto keys = newest_keys(cluster.config(), "shoal-test", {{"flights", 2}}, std::chrono::seconds(5));
  ASSERT_TRUE(keys) << keys.error().message;
  EXPECT_EQ(keys.value().size(), 5U);
  EXPECT_EQ(std::ranges::count(keys.value(), 1U, &PlacedKey::partition), 5);
}

}  // namespace
}  // namespace shoal::kafka
