#pragma once
// MemberList tells the sharding protocol which members are reachable, and which are "gone" and so can no
// longer run anything.
//
// A member is gone when it is exiting, when another process has joined at its address, or `removal_margin_ms`
// after it was seen down or removed. Until then the member is only unreachable, because it may be on the
// losing side of a split and still be running. If an operator downs the member before it has been unreachable
// for `stable_after_ms`, the margin starts only after that time.
//
// If the journal settles splits, leases replace the margin: a downed member is gone once the coordinator's
// log no longer lists it as a leaseholder.
//
// The list holds the live members, and removed members during their margin.

#include <cstdint>
#include <limits>
#include <map>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "cluster/membership/member_table.hpp"
#include "cluster/membership/outputs.hpp"
#include "cluster/sharding/protocol/config.hpp"
#include "cluster/sharding/protocol/home.hpp"

namespace shoal::sharding {

// A snapshot of this host's membership state. Requires: all members run with `holds_leave`.
struct MembersView {
  const cluster::MemberTable& table;
  // All events since the previous snapshot. A member may exit and be removed between two snapshots.
  std::span<const cluster::MemberEvent> events;
  // These values are copied from `Agreement` and `Membership`.
  // `is_acknowledged`: all required members have seen this state. `would_survive`: the downing strategy would
  // keep this host if it decided now.
  bool is_acknowledged = false;
  bool would_survive = true;
  std::int64_t stable_after_ms = 0;
  std::int64_t removal_margin_ms = 0;
  bool downs_by_journal = false;
  bool may_form_cluster = false;
};

enum class Presence : std::uint8_t { reachable, unreachable, gone };

class MemberList {
 public:
  struct Entry {
    bool has_ended() const { return state >= cluster::MemberState::down || presence == Presence::gone; }

    std::shared_ptr<const cluster::Profile> profile;
    cluster::MemberState state = cluster::MemberState::joining;
    Presence presence = Presence::reachable;
    std::int64_t silent_since_ms = 0;  // valid while the member is unreachable
    std::int64_t gone_ms = never_ms;
    std::int64_t forgotten_ms = never_ms;  // when a removed member may be dropped from the list
    bool left_during_join = false;
  };

  explicit MemberList(Uid self) : self_(self) {}

  void follow(const MembersView& view, std::int64_t now_ms);
  void tick(std::int64_t now_ms);
  // Sets the members that may still have a lease, which only a coordinator knows. Call `tick` afterwards.
  void set_leaseholders(std::set<Uid> members);
  // Sets whether this host's side of a partition holds the coordinator's log.
  void set_prevails(bool prevails);
  std::int64_t wakeup_ms() const { return wakeup_ms_; }
  // A counter that increases with each change.
  std::uint64_t revision() const { return revision_; }

  Uid self() const { return self_; }
  const std::map<Uid, Entry>& entries() const { return entries_; }
  const Entry* find(Uid member) const;
  // A member that this host has never seen was removed before this host joined, and so is gone after the
  // margin. If this host is the cluster's first member, such a member is gone at once, because it belonged to
  // an earlier run of the cluster.
  Presence presence(Uid member) const;
  // Whether the members that this host has never seen count as gone by now.
  bool are_strangers_gone() const { return are_strangers_gone_; }
  bool is_living(Uid member) const;  // the member is neither down nor removed
  bool is_leaving(Uid member) const;
  // Whether the member is known to run nothing, whatever lease it has.
  bool has_terminated(Uid member) const;
  bool has_joined() const { return !entries_.empty(); }
  bool may_form_cluster() const { return may_form_cluster_; }
  bool downs_by_journal() const { return downs_by_journal_; }
  std::int64_t stable_after_ms() const { return stable_after_ms_; }
  // Whether a member has just become reachable again, so that reachability is still in flux.
  bool is_healing() const { return is_healing_; }
  // Whether the member began to leave, or was downed, before the other members had acknowledged that this
  // host is up. If so, the member may not know this host.
  bool left_during_join(Uid member) const;
  // Whether all reachable members that are up or leaving have seen this host join, and this host knows which
  // members are leaving.
  bool is_join_known() const { return is_join_known_; }
  // Whether all reachable members that are up or leaving have seen this host leave, and this host knows which
  // new members they had admitted.
  bool is_leave_known() const { return is_leave_known_; }
  // The members that are up and reachable, oldest first.
  const std::vector<Uid>& active() const { return active_; }
  // The reachable members that are joining or up. A leaving host can hand its shards over to them.
  const std::vector<Uid>& heirs() const { return heirs_; }
  // Whether this host may act as coordinator: it knows every member that is up, it would survive a split, and
  // no split has just healed.
  bool may_decide() const { return knows_all_ && would_survive() && !is_healing_; }
  // Whether the downing strategy would keep this host if it decided now.
  bool has_majority() const { return has_majority_; }
  // Whether this host's side of a partition has the majority, or holds the coordinator's log without one.
  bool would_survive() const { return has_majority_ || prevails_; }
  std::string name_of(Uid member) const;
  std::string_view zone_of(Uid member) const;  // empty if the member has none, or is unknown

 private:
  void take_members(const MembersView& view, std::int64_t now_ms);
  static void silence(Entry& entry, const MembersView& view, std::int64_t now_ms);
  void update_presence(std::int64_t now_ms);

  Uid self_;
  std::map<Uid, Entry> entries_;
  std::vector<Uid> active_;
  std::vector<Uid> heirs_;
  std::uint64_t view_hash_ = 0;
  bool knows_all_ = false;
  bool is_join_known_ = false;
  bool is_leave_known_ = false;
  bool has_majority_ = true;
  bool prevails_ = false;
  bool may_form_cluster_ = false;
  bool downs_by_journal_ = false;
  std::int64_t stable_after_ms_ = 0;
  std::set<Uid> leaseholders_;
  bool is_healing_ = false;
  std::int64_t healed_ms_ = std::numeric_limits<std::int64_t>::min();
  bool are_strangers_gone_ = false;
  std::int64_t strangers_gone_ms_ = never_ms;
  std::int64_t wakeup_ms_ = never_ms;
  std::uint64_t revision_ = 0;
};

}  // namespace shoal::sharding
