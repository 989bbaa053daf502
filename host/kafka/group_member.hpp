#pragma once
// GroupMember is this host's member of a Kafka consumer group, for a source with assignment = "group". It
// takes part in rebalances, records their results in a GroupAssignment, and sends the lanes' offset commits.
//
// The member fetches nothing: it answers every rebalance with an empty assignment, and the lanes read through
// their own consumers. It runs on a dedicated thread, [group], that never waits for a lane or a module, so a
// slow turn cannot get the host evicted from the group. [any-thread]

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "host/config/config.hpp"
#include "host/kafka/group_assignment.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

class GroupMember {
 public:
  struct Options {
    config::Source source;
    std::shared_ptr<GroupAssignment> assignment;
    std::string client_id;    // kafka-consumer-groups shows it
    std::string commit_note;  // the metadata of the offset commits
    // A revoke is answered after this time, even if a partition has not been committed.
    std::chrono::milliseconds revoke_timeout{10'000};
    // A revoke, and leaving the group, also wait until this function returns true. [group]
    std::function<bool()> is_listener_idle;
  };

  // Does not wait for a broker. Fails with bad_config if a property of `[kafka.client]` is rejected.
  static Result<std::unique_ptr<GroupMember>> create(const config::Kafka& kafka, Options options);
  // Leaves the group, which takes a few seconds at most.
  ~GroupMember();
  GroupMember(const GroupMember&) = delete;
  GroupMember& operator=(const GroupMember&) = delete;

  // Joins the group for these topics. Without topics, the member gives up its partitions, and leaves.
  void subscribe(std::vector<std::string> topics);

  // Returns nullopt unless the member is waiting for an assignment. The text is empty during an ordinary
  // rebalance, and otherwise has Kafka's error and advice for the operator.
  std::optional<std::string> why_unassigned() const;

  // Leaves the group permanently. A static member keeps its partitions until its session times out, so that a
  // restart causes no rebalance. Requires: the lanes have made their final commits.
  void begin_leave();
  // True a few seconds after the listener has become idle at the latest, even if librdkafka hangs.
  bool has_left() const;

 private:
  struct State;
  explicit GroupMember(std::shared_ptr<State> state);
  std::shared_ptr<State> state_;  // shared with the thread, which may be left behind
  std::thread thread_;
};

}  // namespace shoal::kafka
