#pragma once
// Members is one lane's view of the other hosts in the cluster, and of their reachability.
//
// Only the owning lane uses the object, which does no I/O. Its size is bounded by `Hosts::hosts_max`.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "host/engine/messages/hosts.hpp"
#include "host/engine/remote/homes.hpp"

namespace shoal::engine {

class Members {
 public:
  // `hosts` must outlive this object.
  explicit Members(const Hosts& hosts) : hosts_(hosts) {}

  // Adopts the member list of a new cluster view.
  void follow(std::shared_ptr<const Homes> homes);

  // Returns null for this host and for a non-member. The pointer is valid until the next `follow`.
  const Homes::Member* find(HostIndex host) const {
    return host < known_.size() ? known_[host].member : nullptr;
  }
  // Returns the index of the member with this uid. The member may be this host.
  std::optional<HostIndex> number_of(std::uint64_t uid) const;

  // Whether `host` is another member, and is reachable.
  bool is_reachable(HostIndex host) const {
    const Homes::Member* member = find(host);
    return member != nullptr && member->is_reachable;
  }
  // Whether `host` is unreachable, or is not a member.
  bool is_lost(HostIndex host) const { return host != this_host && !is_reachable(host); }
  // Whether `host` was a member, and has been removed.
  bool has_ended(HostIndex host) const;

  const std::set<HostIndex>& reachable() const { return reachable_; }
  const std::set<HostIndex>& unreachable() const { return unreachable_; }

 private:
  struct Known {
    std::uint64_t uid = 0;  // the uid of the last member that had this index
    const Homes::Member* member = nullptr;
  };

  const Hosts& hosts_;
  std::shared_ptr<const Homes> homes_;          // owns the Member objects that `known_` points to
  std::vector<Known> known_;                    // indexed by HostIndex
  std::map<std::uint64_t, HostIndex> numbers_;  // keyed by uid
  std::set<HostIndex> reachable_;
  std::set<HostIndex> unreachable_;
};

}  // namespace shoal::engine
