#pragma once
// LeaveFlushes: one lane's state of the flush protocol for leaving hosts, including its own. A leave flush is
// a flush for all shards. Each lane of the receiving host acknowledges it once it no longer depends on the
// leaving host.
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

  // --- This host is leaving
  bool is_leaving() const { return is_leaving_; }
  // The version of the table of homes, which a leave flush carries.
  DecisionStamp version() const { return version_; }
  // Returns the reachable members that have yet to be sent a leave flush.
  std::vector<HostIndex> take_unsent();
  void acknowledged(HostIndex host, std::uint32_t lane_count);
  // Whether every lane of every reachable member has acknowledged, and the members know that this host is
  // leaving.
  bool is_acknowledged() const;

  // --- Another host is leaving
  void on_leave_flush(const LaneAddress& from, DecisionStamp version) { received_[from] = version; }
  // Returns the lanes to acknowledge now: this lane's table is as new as theirs, and it `is_done_with` their
  // host.
  std::vector<LaneAddress> take_departed(const std::function<bool(HostIndex)>& is_done_with);
  // Whether the sender's leave flush was acknowledged, so that no message can be returned to it.
  bool has_departed(const LaneAddress& sender) const;
  // The same for any lane of the host. This lane had nothing in flight to the host at that time.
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
  std::map<LaneAddress, std::uint64_t> departed_;  // with the uid, because host numbers are reused
};

}  // namespace shoal::lanes
