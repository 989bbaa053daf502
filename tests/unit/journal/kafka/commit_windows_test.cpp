// Goal: paced commits fill a connection, but leave no queue in front of an urgent one. Method: shards that
// always have something to commit, and a model of a broker that serves each connection serially.
#include "journal/kafka/commit_windows.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>

namespace shoal::journal {
namespace {

class CommitWindowsTest : public testing::Test {
 protected:
  static constexpr std::int64_t ms = 1'000'000;

  // Returns when the acknowledgement arrives.
  std::int64_t send(KafkaPlace place) {
    const KafkaTicket ticket(++tickets_);
    windows_.sent(place, ticket);
    std::int64_t& busy_until_ns = busy_until_ns_[windows_.producer_of(place)];
    busy_until_ns = std::max(busy_until_ns, now_ns_) + service_ns_;
    const std::int64_t at_ns = busy_until_ns + distance_ns_;
    outcomes_.emplace(at_ns, KafkaWritten{place, ticket, 0, true, {}, "", 1, at_ns - now_ns_});
    return at_ns;
  }
  // Returns the commits per second.
  std::int64_t run_a_second(std::uint32_t shards) {
    std::int64_t commits = 0;
    for (const std::int64_t end_ns = now_ns_ + 1'000 * ms; now_ns_ < end_ns; ++commits) {
      for (KafkaPlace place(0); place.value < shards; ++place.value) {
        if (windows_.admit(place, CommitPriority::paced)) send(place);
      }
      const auto next = outcomes_.extract(outcomes_.begin());
      now_ns_ = next.key();
      windows_.written(next.mapped());
    }
    return commits;
  }
  std::int64_t urgent_commit_ns() {
    EXPECT_TRUE(windows_.admit(KafkaPlace(1'000), CommitPriority::urgent));
    return send(KafkaPlace(1'000)) - now_ns_;
  }

  CommitWindows windows_;
  std::int64_t distance_ns_ = 2 * ms;
  std::int64_t service_ns_ = 4 * ms;
  std::int64_t now_ns_ = 0;
  std::uint64_t tickets_ = 0;
  std::map<KafkaProducer, std::int64_t> busy_until_ns_;
  std::multimap<std::int64_t, KafkaWritten> outcomes_;
};

TEST_F(CommitWindowsTest, AReplicatingBrokerGetsMoreConnectionsAndShortQueues) {
  for (int second = 0; second < 3; ++second) run_a_second(64);
  EXPECT_EQ(busy_until_ns_.size(), CommitWindows::producers_max);
  EXPECT_GT(run_a_second(64), 700);
  EXPECT_LE(urgent_commit_ns(), 14 * ms);
}

TEST_F(CommitWindowsTest, ABrokerThatMovesAwayGetsWideWindows) {
  run_a_second(64);
  distance_ns_ = 40 * ms;
  service_ns_ = ms / 10;
  for (int second = 0; second < 5; ++second) run_a_second(64);
  EXPECT_GT(run_a_second(64), 1'400);
  EXPECT_LE(urgent_commit_ns(), 45 * ms);
}

TEST_F(CommitWindowsTest, OneShardNeedsOneConnection) {
  run_a_second(1);
  EXPECT_EQ(busy_until_ns_.size(), 1U);
}

TEST_F(CommitWindowsTest, APartitionKeepsItsProducerWhileItHasCommitsInFlight) {
  for (int second = 0; second < 3; ++second) run_a_second(64);
  for (const auto& [at_ns, outcome] : outcomes_) {
    const KafkaProducer producer = windows_.producer_of(outcome.place);
    EXPECT_FALSE(windows_.admit(outcome.place, CommitPriority::paced));
    EXPECT_TRUE(windows_.admit(outcome.place, CommitPriority::urgent));
    EXPECT_EQ(windows_.producer_of(outcome.place), producer);
  }
}

}  // namespace
}  // namespace shoal::journal
