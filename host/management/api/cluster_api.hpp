#pragma once
// ClusterApi: a host's part in a cluster, as the management routes see it: plain values and one abstract
// class. Nodes are named by their addresses, HOST:PORT.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "host/management/api/callback.hpp"
#include "host/management/api/cluster.hpp"

namespace shoal::management {

// One node's knowledge of the cluster.
struct ClusterView {
  std::string cluster;                 // its name
  ClusterMember self;                  // Joining until it is let in, Removed at the end
  std::vector<ClusterMember> members;  // by address, this one among them
  std::string leader;                  // address; empty: none
  std::string oldest;                  // likewise
  std::map<std::string, std::string> oldest_per_role;
  bool is_converged =
      false;  // all reachable members hold this view, and nobody unreachable stands in the way

  bool is_up() const { return self.status == "Up" || self.status == "WeaklyUp"; }
};


enum class MemberOperation { leave, down };

// A host's part in a cluster. As of HostApi, functions are called on the management thread and return without
// waiting. ErrorCode::not_found: no such member; overloaded: too many orders wait; unavailable: this node is
// no member now.
class ClusterApi {
 public:
  virtual ~ClusterApi() = default;

  virtual std::shared_ptr<const ClusterView> view() = 0;
  // The first `limit` after a number; without one the last `limit`.
  virtual ClusterEventPage events(std::optional<std::uint64_t> after, std::size_t limit) = 0;
  // The events that lead to what is there now.
  virtual ClusterEventPage initial_events() = 0;

  // `node` is an address, a name or a uid. Gives the member as it was.
  virtual void change_member(std::string node, MemberOperation operation, Callback<ClusterMember> done) = 0;
  // Joins the cluster of the host at `address`. ErrorCode::already_exists: it is in one, or on its way.
  virtual void join(std::string address, Callback<void> done) = 0;
  // not_found also where nothing is remembered of a former member.
  virtual void explain(std::string node, Callback<MemberExplanation> done) = 0;
};

}  // namespace shoal::management
