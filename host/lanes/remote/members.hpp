#pragma once
// Members: the other hosts of the cluster as one lane knows them, and which of them answer.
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

  // Null of this host, and of one that is no member. Valid until the next `follow`.
  const Homes::Member* find(HostIndex host) const {
    return host < known_.size() ? known_[host].member : nullptr;
  }
  // Of a member, also of this host.
  std::optional<HostIndex> number_of(std::uint64_t uid) const;

  // It is another member, and answers.
  bool is_reachable(HostIndex host) const {
    const Homes::Member* member = find(host);
    return member != nullptr && member->is_reachable;
  }
  // It does not answer, or is no member.
  bool is_lost(HostIndex host) const { return host != this_host && !is_reachable(host); }
  // It has been a member, and is removed.
  bool has_ended(HostIndex host) const;

  const std::set<HostIndex>& reachable() const { return reachable_; }
  const std::set<HostIndex>& unreachable() const { return unreachable_; }

 private:
  struct Known {
    std::uint64_t uid = 0;  // of the last member that has had the number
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
