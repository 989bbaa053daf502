#include "cluster/sharding/protocol/member_list.hpp"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

namespace shoal::sharding {

using cluster::MemberState;

namespace {

// A member that returns from a partition brings its suspicions of all other members, which need this long to
// refute them. Two such waits are separated by the same time, so that flapping members cannot block all
// decisions.
constexpr std::int64_t healing_ms = 1'500;
// The next coordinator must still know that a member has exited, or it would wait for that member's lease.
constexpr std::int64_t remembered_ms = 10'000;

}  // namespace

void MemberList::follow(const MembersView& view, std::int64_t now_ms) {
  may_form_cluster_ = view.may_form_cluster;
  downs_by_journal_ = view.downs_by_journal;
  stable_after_ms_ = view.stable_after_ms;
  const cluster::Member* self = view.table.find(self_);
  const auto is_known_as = [&](MemberState state) {
    return view.is_acknowledged && self != nullptr && self->state >= state;
  };
  if (is_known_as(MemberState::joining)) is_join_known_ = true;
  if (is_known_as(MemberState::leaving)) is_leave_known_ = true;
  const bool learns_all = !knows_all_ && is_known_as(MemberState::up);
  if (!learns_all && view.table.view() == view_hash_ && view.would_survive == has_majority_) return;
  view_hash_ = view.table.view();
  has_majority_ = view.would_survive;
  // This precedes setting `knows_all_`, so that a member that leaves in the view that completes the join is
  // treated as having left during the join.
  take_members(view, now_ms);
  if (learns_all) {
    knows_all_ = true;
    strangers_gone_ms_ = self->up_number == 1 || downs_by_journal_
                             ? now_ms
                             : now_ms + view.stable_after_ms + view.removal_margin_ms;
  }
  update_presence(now_ms);
}

void MemberList::tick(std::int64_t now_ms) {
  if (now_ms >= wakeup_ms_) update_presence(now_ms);
}

void MemberList::set_leaseholders(std::set<Uid> members) {
  if (!downs_by_journal_) return;
  std::vector<Uid> changed;
  std::ranges::set_symmetric_difference(members, leaseholders_, std::back_inserter(changed));
  leaseholders_ = std::move(members);
  const auto matters = [this](Uid member) { return !is_living(member) && !has_terminated(member); };
  if (std::ranges::any_of(changed, matters)) wakeup_ms_ = 0;
}

void MemberList::set_prevails(bool prevails) {
  if (std::exchange(prevails_, prevails) != prevails && !has_majority_) ++revision_;
}

void MemberList::take_members(const MembersView& view, std::int64_t now_ms) {
  const cluster::MemberTable& table = view.table;
  for (const cluster::MemberEvent& event : view.events) {
    const auto known = entries_.find(event.profile->uid);
    if (event.state == MemberState::exiting && known != entries_.end()) known->second.gone_ms = now_ms;
  }
  active_.clear();
  heirs_.clear();
  for (const cluster::Member& member : table.members()) {
    Entry& entry = entries_[member.uid()];
    entry.profile = member.profile;
    entry.state = member.state;
    if (member.state >= MemberState::leaving && !knows_all_) entry.left_during_join = true;
    if (member.state == MemberState::exiting) entry.gone_ms = now_ms;
    if (member.health.is_unreachable() || member.state == MemberState::down) {
      silence(entry, view, now_ms);
      continue;
    }
    const bool returns = std::exchange(entry.presence, Presence::reachable) == Presence::unreachable;
    if (returns && now_ms >= healed_ms_ + healing_ms) healed_ms_ = now_ms + healing_ms;
    if (member.state == MemberState::up) active_.push_back(member.uid());
    if (member.state <= MemberState::up) heirs_.push_back(member.uid());
  }
  for (auto& [uid, entry] : entries_) {
    if (table.find(uid) != nullptr) continue;
    entry.state = MemberState::removed;
    entry.forgotten_ms = std::min(entry.forgotten_ms, now_ms + (downs_by_journal_ ? remembered_ms : 0));
    silence(entry, view, now_ms);
    if (table.find_address(entry.profile->address) != nullptr) entry.gone_ms = now_ms;
  }
  std::ranges::sort(active_, {}, [&](Uid uid) {
    const cluster::Member& member = *table.find(uid);
    return std::tie(member.up_number, member.profile->address);
  });
}

void MemberList::silence(Entry& entry, const MembersView& view, std::int64_t now_ms) {
  if (entry.presence == Presence::reachable) entry.silent_since_ms = now_ms;
  entry.presence = Presence::unreachable;
  if (entry.state < MemberState::down || view.downs_by_journal) return;
  const std::int64_t downed_ms = std::max(now_ms, entry.silent_since_ms + view.stable_after_ms);
  entry.gone_ms = std::min(entry.gone_ms, downed_ms + view.removal_margin_ms);
}

void MemberList::update_presence(std::int64_t now_ms) {
  ++revision_;
  are_strangers_gone_ = now_ms >= strangers_gone_ms_;
  wakeup_ms_ = are_strangers_gone_ ? never_ms : strangers_gone_ms_;
  is_healing_ = now_ms < healed_ms_;
  if (is_healing_) wakeup_ms_ = std::min(wakeup_ms_, healed_ms_);
  for (auto& [uid, entry] : entries_) {
    if (now_ms >= entry.gone_ms) {
      entry.presence = Presence::gone;
    } else if (downs_by_journal_ && entry.state >= MemberState::down) {
      entry.presence = leaseholders_.contains(uid) ? Presence::unreachable : Presence::gone;
    } else {
      wakeup_ms_ = std::min(wakeup_ms_, entry.gone_ms);
    }
  }
  if (!are_strangers_gone_) return;
  std::erase_if(entries_, [now_ms](const auto& each) {
    return now_ms >= each.second.forgotten_ms && each.second.presence == Presence::gone;
  });
}

const MemberList::Entry* MemberList::find(Uid member) const {
  const auto found = entries_.find(member);
  return found == entries_.end() ? nullptr : &found->second;
}

Presence MemberList::presence(Uid member) const {
  if (const Entry* entry = find(member)) return entry->presence;
  return are_strangers_gone_ && !leaseholders_.contains(member) ? Presence::gone : Presence::unreachable;
}

bool MemberList::is_living(Uid member) const {
  const Entry* entry = find(member);
  return entry != nullptr && entry->state < MemberState::down;
}

bool MemberList::is_leaving(Uid member) const {
  const Entry* entry = find(member);
  return entry != nullptr && entry->state >= MemberState::leaving;
}

bool MemberList::has_terminated(Uid member) const {
  const Entry* entry = find(member);
  return entry != nullptr && entry->presence == Presence::gone && entry->gone_ms != never_ms;
}

bool MemberList::left_during_join(Uid member) const {
  const Entry* entry = find(member);
  return entry != nullptr && entry->left_during_join;
}

std::string_view MemberList::zone_of(Uid member) const {
  const Entry* entry = find(member);
  return entry == nullptr ? std::string_view() : entry->profile->zone();
}

std::string MemberList::name_of(Uid member) const {
  const Entry* entry = find(member);
  return entry == nullptr ? "a former member" : entry->profile->name.substr(0, name_bytes_max);
}

}  // namespace shoal::sharding
