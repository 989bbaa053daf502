#pragma once
// Agreement tracks gossip convergence, that is, which members have seen this node's current view. The view
// consists of all members' states, up numbers and reachability.
//
// A view is identified by its hash. Each member that has the view sets its own bit in a bit set, and gossip
// merges the bit sets. The member table is monotonic, so a view never recurs and no bit is ever cleared. A
// member whose bit is set knows at least what this node knows, which is all that the leader needs before it
// changes a member's state.

#include <cstdint>

#include "cluster/membership/view.hpp"

namespace shoal::cluster {

class Agreement {
 public:
  // Starts over, because this node's view has changed.
  void begin(const MemberTable& table, std::int64_t now_ms);
  // Sets this node's own bit. Requires: `self` is a member of that table.
  void acknowledge(const MemberTable& table, Uid self);

  // Merges another node's acknowledgements. Returns true if any acknowledgement was new.
  bool on_acknowledged(std::uint64_t view, const Bits& acknowledged);
  // Called when another node reports that `view` has converged. If that is also this node's view, this node
  // treats it as converged too.
  // Returns true if that is news to this node.
  bool on_agreed(std::uint64_t view);

  const View& view() const { return view_; }
  const Bits& acknowledged() const { return acknowledged_; }
  // Whether all required members have acknowledged the view. An unreachable member may still block
  // convergence.
  bool is_acknowledged() const { return is_known_agreed_ || acknowledged_.contains(view_.required); }
  bool is_agreed() const { return !view_.is_blocked && is_acknowledged(); }
  std::int64_t since_ms() const { return since_ms_; }  // when the view last changed

 private:
  std::uint64_t hash_ = 0;
  View view_;
  Bits acknowledged_;
  bool is_known_agreed_ = false;
  std::int64_t since_ms_ = 0;
};

}  // namespace shoal::cluster
