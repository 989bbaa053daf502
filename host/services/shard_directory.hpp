#pragma once
// ShardDirectory tells the management API where the shards are. A cluster member uses the table that assigns
// each shard to its home, the host that runs the shard. A standalone host runs all shards itself.
// [any-thread]

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/api/cluster_status.hpp"
#include "host/api/coordinator_api.hpp"
#include "host/api/parameters.hpp"
#include "host/config/current_config.hpp"
#include "host/engine/group/lane_group.hpp"
#include "host/loading/module_loading.hpp"
#include "host/services/issue_log.hpp"
#include "host/services/other_members.hpp"
#include "host/sharding/sharding_thread.hpp"

namespace shoal::control {

inline constexpr const char* joins_later =
    "this host joins its cluster when its modules are loaded and its journal, if any, is reachable";

// Fails if no entity of the type can have this id.
Result<void> check_entity_id(const std::string& id, const std::string& type,
                             const engine::Placement& placement);
// Converts an issue of the cluster's sharding, which fails the check `sharding` unless it is a warning.
management::HealthIssue api_issue(const sharding::HealthIssue& issue);

class ShardDirectory : public management::ShardsApi, public management::CoordinatorApi {
 public:
  // See CoordinatorApi::use_strategy. [any-thread]
  using UseStrategy =
      std::function<void(std::string type, std::string name, std::map<std::string, std::string> settings,
                         management::Callback<void> done)>;

  struct Options {
    const config::CurrentConfig* config = nullptr;
    engine::LaneGroup* lanes = nullptr;
    const engine::TypeDirectory* types = nullptr;
    const ModuleLoading* loading = nullptr;
    const host_sharding::ShardingThread* sharding = nullptr;  // null on a standalone host
    IssueLog* issues = nullptr;
    UseStrategy use_strategy{};
  };

  struct Located {
    std::shared_ptr<const engine::OpenType> type;
    ShardId shard;
  };

  explicit ShardDirectory(Options options) : options_(std::move(options)) {}

  // Gives this object access to the cluster's shard table and to the other members.
  // Requires: this object is not called after either argument has been destroyed.
  void attach(node::ClusterNode& node, OtherMembers& others) {
    node_ = &node;
    others_ = &others;
  }
  // Null until the host has joined a cluster.
  node::ClusterNode* node() const { return node_; }
  // See FindCluster.
  Result<management::ClusterApi*> cluster() const;
  // Returns the current snapshot of the cluster's sharding state. The result is null on a standalone host,
  // and until the host has joined.
  std::shared_ptr<const host_sharding::ShardingView> view() const;

  // Fails with `why_not_open` unless this host runs the type.
  Result<std::shared_ptr<const engine::OpenType>> find_open(const std::string& type) const;
  // Fails like `find_open` and `check_entity_id`. The shard need not be on this host.
  Result<Located> locate(const management::EntityPath& entity) const;
  // Returns the reason why this host runs no shards of the type.
  Error why_not_open(const std::string& type) const;
  // Fails with `not_found` if the type is unloaded, or if the shard table shows that no member can run it.
  // The error is `unavailable` instead while the type's module is still expected to load, and if this host
  // has seen the type run on other members.
  Result<void> check_runs(const std::string& type) const;
  // Returns how many of the type's shards are open on this host.
  std::uint32_t open_here(const engine::OpenType& type) const;
  std::optional<management::ShardingStatus> status() const;

  Result<management::ShardTable> table(const std::string& type) override;
  void shards_here(const std::string& type,
                   management::Callback<std::vector<management::ShardHere>> done) override;
  std::vector<management::ReaderHere> readers_here(const std::string& type) override;
  Result<std::vector<management::MessageInfo>> messages(const std::string& type) override;
  Result<std::vector<management::MemberName>> members() override;
  Result<std::optional<management::MemberName>> other_home(const std::string& type,
                                                           const std::string& id) override;
  Result<std::optional<management::MemberName>> other_home_of_shard(const std::string& type,
                                                                    std::uint32_t number) override;
  void call(const management::MemberName& member, management::MemberRequest request,
            std::chrono::milliseconds timeout, management::Callback<management::MemberAnswer> done) override;
  management::CoordinatorApi* coordinator() override { return options_.sharding == nullptr ? nullptr : this; }

  Result<std::optional<management::MemberName>> other_coordinator() override;
  Result<std::uint32_t> shard_of(const std::string& type, const std::string& id) override;
  void request(sharding::Request request, management::Callback<sharding::Reply> done) override;
  void use_strategy(std::string type, std::string name, std::map<std::string, std::string> settings,
                    management::Callback<void> done) override {
    options_.use_strategy(std::move(type), std::move(name), std::move(settings), std::move(done));
  }

 private:
  // An empty `type` selects all types.
  std::vector<std::shared_ptr<const engine::OpenType>> open_types(const std::string& type) const;
  bool is_withdrawn(const std::string& type) const;
  bool is_local(const std::string& type) const;
  // Whether the type has no homes, and only hosts with a role that this one lacks could be its homes.
  bool waits_for_role(const std::string& type) const;
  Error runs_nowhere(const std::string& type, std::string reason) const;
  Error why_not_in_table(const std::string& type) const;

  Options options_;
  std::atomic<node::ClusterNode*> node_{nullptr};
  std::atomic<OtherMembers*> others_{nullptr};
};

}  // namespace shoal::control
