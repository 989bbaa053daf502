#pragma once
// LeaveFlushes tracks, for one lane, the protocol by which a host leaves the cluster without losing messages.
// The leaving host, which may be this one, sends every member a leave flush: a marker that follows all of its
// messages. Each lane of the receiving host acknowledges the marker once that lane no longer depends on the
// leaving host.
//
// Only the owning lane uses the object, which does no I/O. Its size is bounded by the number of lanes on
// `Hosts::hosts_max` hosts.

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "host/engine/remote/members.hpp"

namespace shoal::engine {

class LeaveFlushes {
 public:
  // `hosts` and `members` must outlive this object.
  LeaveFlushes(const Hosts& hosts, const Members& members) : hosts_(hosts), members_(members) {}

  void follow(const Homes& homes);
  bool is_busy() const { return is_leaving_ || !received_.empty(); }

  // --- This host is leaving
  bool is_leaving() const { return is_leaving_; }
  // The version of the table that assigns shards to hosts. A leave flush carries this version.
  DecisionStamp version() const { return version_; }
  // Returns the reachable members that have yet to be sent a leave flush.
  std::vector<HostIndex> take_unsent();
  // Counts the acknowledgement of one lane of `host`, which has `lane_count` lanes in total.
  void acknowledged(HostIndex host, std::uint32_t lane_count);
  // Whether every lane of every reachable member has acknowledged, and the members know that this host is
  // leaving.
  bool is_acknowledged() const;

  // --- Another host is leaving
  void on_leave_flush(const LaneAddress& from, DecisionStamp version) { received_[from] = version; }
  // Returns the lanes whose leave flushes can be acknowledged now. That requires this lane's table to be at
  // least as new as the sender's, and `is_done_with` to be true for the sender's host.
  std::vector<LaneAddress> take_departed(const std::function<bool(HostIndex)>& is_done_with);
  // Whether the sender's leave flush was acknowledged, so that no message can be returned to that sender.
  bool has_departed(const LaneAddress& sender) const;
  // Whether a leave flush from any lane of the host was acknowledged. This lane had nothing in flight to the
  // host at that time.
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
  // The acknowledged lanes, each with its host's uid, because a HostIndex can be reused.
  std::map<LaneAddress, std::uint64_t> departed_;
};

}  // namespace shoal::engine
