#pragma once
// ReplicaMonitor owns the host's replicas (host/engine/replicas/README.md). It derives them from the
// configuration, fills the two that describe the cluster's members, and reports on all of them. It must
// outlive the lanes. [control], except where noted.
//
// A type that no longer reads a replica keeps it until the type is reopened or closed, because its entities
// run the former definition until then.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/check.hpp"
#include "host/api/cluster_api.hpp"
#include "host/api/status.hpp"
#include "host/config/current_config.hpp"
#include "host/engine/replicas/replica_board.hpp"

namespace shoal::control {

class ReplicaMonitor {
 public:
  struct Options {
    const config::CurrentConfig* config = nullptr;
    std::function<void()> wake_lanes;  // may be called on any thread
    // Calls Lane::follow_replicas on all lanes.
    std::function<void()> tell_lanes;
    // Returns the definition that a type's entities run on this host, or nullopt if none run.
    std::function<std::optional<std::uint64_t>(const std::string& type)> running_definition;
  };

  // There are no replicas until `follow` is called with a configuration.
  explicit ReplicaMonitor(Options options);

  engine::ReplicaBoard& board() { return board_; }
  // Whether a type of this host reads a replica.
  bool has_readers() const { return !reads_.empty(); }

  // A type that is opened afterwards finds the replicas that it reads.
  void follow(const config::Config& next);
  // Drops the replicas whose last reader has been reopened or closed. Call it periodically.
  void poll();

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

  struct Read {
    std::string reader;
    engine::TypeNumber reader_number;
    std::string type;
    std::uint64_t definition = 0;  // the reader's last one that reads the type
    bool is_configured = true;
  };

  bool has_ended(const Read& read) const;
  void update_board(const config::Config& config);
  void publish(std::string_view type, const Documents& entities);

  const Options options_;
  std::vector<Read> reads_;
  engine::ReplicaBoard board_;
  std::shared_ptr<const management::ClusterView> view_;
};

struct HostParts;
void add_replicas(HostParts& host, const ReplicaMonitor& replicas);

}  // namespace shoal::control
