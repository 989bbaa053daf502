#pragma once
// Members: one lane's view of the other hosts of the cluster, and of their reachability.
//
// Pure. Owned and used by one lane. Bounded by `Hosts::hosts_max`.

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "host/lanes/messages/hosts.hpp"
#include "host/lanes/remote/homes.hpp"

namespace shoal::lanes {

class Members {
 public:
  // `hosts` outlives it.
  explicit Members(const Hosts& hosts) : hosts_(hosts) {}

  void follow(std::shared_ptr<const Homes> homes);

  // Returns null for this host and for a non-member. Valid until the next `follow`.
  const Homes::Member* find(HostIndex host) const {
    return host < known_.size() ? known_[host].member : nullptr;
  }
  // Returns the number of a member, which may be this host.
  std::optional<HostIndex> number_of(std::uint64_t uid) const;

  // Whether it is another member, and reachable.
  bool is_reachable(HostIndex host) const {
    const Homes::Member* member = find(host);
    return member != nullptr && member->is_reachable;
  }
  // Whether it is unreachable, or not a member.
  bool is_lost(HostIndex host) const { return host != this_host && !is_reachable(host); }
  // Whether it was a member, and has been removed.
  bool has_ended(HostIndex host) const;

  const std::set<HostIndex>& reachable() const { return reachable_; }
  const std::set<HostIndex>& unreachable() const { return unreachable_; }

 private:
  struct Known {
    std::uint64_t uid = 0;  // of the last member with this number
    const Homes::Member* member = nullptr;
  };

  const Hosts& hosts_;
  std::shared_ptr<const Homes> homes_;          // owns the members
  std::vector<Known> known_;                    // by host
  std::map<std::uint64_t, HostIndex> numbers_;  // by uid
  std::set<HostIndex> reachable_;
  std::set<HostIndex> unreachable_;
};

}  // namespace shoal::lanes
