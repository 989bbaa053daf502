#pragma once
// ReplicaMonitor owns the host's replicas (host/lanes/replicas/README.md). It derives them from the
// configuration, fills the two that describe the cluster's members, and reports on all of them. It must
// outlive the lanes. [control], except where noted.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "host/config/config.hpp"
#include "host/lanes/replicas/replica_board.hpp"
#include "host/management/api/check.hpp"
#include "host/management/api/cluster_api.hpp"
#include "host/management/api/status.hpp"

namespace shoal::control {

class ReplicaMonitor {
 public:
  // `wake_lanes` may be called on any thread.
  ReplicaMonitor(const config::Config& config, std::function<void()> wake_lanes);

  // Null if no type of this host reads a replica.
  lanes::ReplicaBoard* board() { return board_.snapshot()->empty() ? nullptr : &board_; }

  // Publishes the members and their load, if the view has changed and the host has joined.
  void follow(const std::shared_ptr<const management::ClusterView>& view);
  // Publishes a standalone host as the only member.
  void follow_standalone(std::uint64_t uid, const management::MemberLoad& load);

  // Adds a failed check if readers are waiting for a replica. [any-thread]
  void add_check(std::vector<management::Check>& checks) const;
  std::vector<management::ReplicaStatus> statuses() const;  // [any-thread]
  // Adds a warning for each replica that is stale. [any-thread]
  void add_warnings(std::vector<management::HealthIssue>& issues) const;

 private:
  using Documents = std::map<std::string, std::string, std::less<>>;  // JSON by entity id

  void publish(std::string_view type, const Documents& entities);

  const config::Config& config_;
  lanes::ReplicaBoard board_;
  std::shared_ptr<const management::ClusterView> view_;
};

}  // namespace shoal::control
