// Goal: the replicas follow the application, and no running reader loses one. Method: configurations and the
// readers' running definitions are set by hand.
#include "host/features/replicas/replica_monitor.hpp"

#include <gmock/gmock.h>

namespace shoal::control {
namespace {

class ReplicaMonitorTest : public testing::Test {
 protected:
  void follow(std::vector<std::string> reads, std::uint64_t definition) {
    config::Config next;
    next.types.emplace_back().name = "reader";
    next.types.back().reads = std::move(reads);
    next.definitions["reader"] = definition;
    monitor_.follow(next);
    current_.set(std::move(next));
    monitor_.poll();
  }
  std::vector<std::string> replicas() const {
    std::vector<std::string> types;
    for (const management::ReplicaStatus& replica : monitor_.statuses()) types.push_back(replica.type);
    return types;
  }

  config::CurrentConfig current_{{}};
  std::optional<std::uint64_t> running_;
  ReplicaMonitor monitor_{{&current_, [] {}, [] {}, [this](const std::string&) { return running_; }}};
};

TEST_F(ReplicaMonitorTest, AReaderKeepsAReplicaUntilItIsReopened) {
  follow({"a"}, 1);
  running_ = 1;
  follow({"b"}, 2);
  EXPECT_THAT(replicas(), testing::ElementsAre("a", "b"));
  running_ = 2;
  monitor_.poll();
  EXPECT_THAT(replicas(), testing::ElementsAre("b"));
  follow({}, 3);
  EXPECT_TRUE(monitor_.has_readers());
  running_.reset();
  monitor_.poll();
  EXPECT_FALSE(monitor_.has_readers());
}

TEST_F(ReplicaMonitorTest, AReplicaStaysCompleteOnlyWhileItIsRead) {
  follow({"a", "b"}, 1);
  for (const std::size_t index : {0U, 1U}) monitor_.board().publish(index, {});
  follow({"b"}, 2);
  monitor_.board().publish(0, {});  // by a lane that has not heard of the change yet
  follow({"b", "a"}, 3);
  ASSERT_THAT(replicas(), testing::ElementsAre("a", "b"));
  EXPECT_FALSE(monitor_.board().snapshot()->at(0).is_complete);
  EXPECT_TRUE(monitor_.board().snapshot()->at(1).is_complete);
}

}  // namespace
}  // namespace shoal::control
