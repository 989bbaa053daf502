#pragma once
// ClusterApi is the interface through which the HTTP handlers reach the cluster's membership. A node's
// address has the form HOST:PORT.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/api/callback.hpp"
#include "host/api/cluster.hpp"

namespace shoal::management {

// One node's view of the cluster.
struct ClusterView {
  std::string cluster;  // the cluster's name
  // This node; its status is Joining until it is admitted, and Removed at the end.
  ClusterMember self;
  std::vector<ClusterMember> members;  // sorted by address; includes `self`
  std::string leader;                  // the leader's address; empty if there is no leader
  std::string oldest;                  // the oldest member's address; empty if there is no such member
  std::map<std::string, std::string> oldest_per_role;
  // True if all reachable members have this view, and no unreachable member blocks convergence.
  bool is_converged = false;

  bool is_up() const { return self.status == "Up" || self.status == "WeaklyUp"; }
};

enum class MemberOperation { leave, down };

// The functions are called on the management thread and do not block. They fail with `not_found` if the
// member does not exist, with `overloaded` if the command queue is full, and with `unavailable` if this node
// is not currently a member.
class ClusterApi {
 public:
  virtual ~ClusterApi() = default;

  virtual std::shared_ptr<const ClusterView> view() = 0;
  // Returns the first `limit` events with numbers above `after`. Without `after`, returns the latest `limit`
  // events.
  virtual ClusterEventPage events(std::optional<std::uint64_t> after, std::size_t limit) = 0;
  // Returns the current state as a sequence of events.
  virtual ClusterEventPage initial_events() = 0;

  // `node` is an address, a name or a uid. The result describes the member as it was before the change.
  virtual void change_member(std::string node, MemberOperation operation, Callback<ClusterMember> done) = 0;
  // Joins the cluster of the host at `address`. Fails with `already_exists` if this host has joined a cluster
  // or is joining one.
  virtual void join(std::string address, Callback<void> done) = 0;
  // Also fails with `not_found` for a former member whose history is no longer retained.
  virtual void explain(std::string node, Callback<MemberExplanation> done) = 0;
};

// Returns the host's cluster, which lives as long as the host. Fails with `not_found` on a standalone host,
// and with `unavailable` if the host has not joined yet.
using FindCluster = std::function<Result<ClusterApi*>()>;

// The error for a cluster request to a standalone host.
inline Error runs_alone() {
  return error(
      ErrorCode::not_found,
      "this host runs alone: start it with --seed HOST:PORT, or set cluster.seeds, to have a cluster");
}

}  // namespace shoal::management
