#pragma once
// LeaveFlushes: what one lane knows of hosts that leave, its own among them. A farewell is a marker for all
// shards. Each lane of the other host echoes it, once it has nothing more to do with the host that leaves.
//
// Pure. Owned and used by one lane. Bounded by the lanes of `Hosts::hosts_max` hosts.

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "host/lanes/remote/members.hpp"

namespace shoal::lanes {

class LeaveFlushes {
 public:
  // Both outlive it.
  LeaveFlushes(const Hosts& hosts, const Members& members) : hosts_(hosts), members_(members) {}

  void follow(const Homes& homes);
  bool is_busy() const { return is_leaving_ || !received_.empty(); }

  // --- This host leaves.
  bool is_leaving() const { return is_leaving_; }
  // Of the table, as a farewell names it.
  DecisionStamp version() const { return version_; }
  // The reachable members that are to get a farewell now.
  std::vector<HostIndex> take_unsent();
  void acknowledged(HostIndex host, std::uint32_t lane_count);
  // By every lane of every reachable member, and the members know that this host leaves.
  bool is_acknowledged() const;

  // --- Another host leaves.
  void on_leave_flush(const LaneAddress& from, DecisionStamp version) { received_[from] = version; }
  // The lanes that are to get their echo now: this lane's table is as new as theirs, and `is_done_with` their
  // host.
  std::vector<LaneAddress> take_departed(const std::function<bool(HostIndex)>& is_done_with);
  // It has had its echo, so nothing can be given back to it.
  bool has_departed(const LaneAddress& sender) const;
  // One of its lanes has: this lane then had nothing under way to the host.
  bool has_departed(HostIndex host) const;

 private:
  struct Acks {
    std::uint32_t count = 0;
    std::uint32_t lane_count = 1;
  };

  const Hosts& hosts_;
  const Members& members_;
  DecisionStamp version_ = 0;
  bool is_leaving_ = false;
  bool is_leave_known_ = false;
  std::map<HostIndex, Acks> sent_;
  std::map<LaneAddress, DecisionStamp> received_;
  std::map<LaneAddress, std::uint64_t> departed_;  // with the uid, since a host's number is used again
};

}  // namespace shoal::lanes
