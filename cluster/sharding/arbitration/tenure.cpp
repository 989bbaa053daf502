#include "cluster/sharding/arbitration/tenure.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "cluster/sharding/protocol/wire.hpp"

namespace shoal::sharding {

bool is_own_cluster(const ClusterRecord& record, const MemberList& member_list) {
  return std::ranges::any_of(record.members, [&](const ListedMember& member) {
    return member_list.presence(member.uid) == Presence::reachable && !record.is_downed(member.uid);
  });
}

Tenure::Tenure(const HostIdentity& identity, MemberList& member_list, Leases& leases, Grounds grounds)
    : identity_(identity),
      member_list_(member_list),
      leases_(leases),
      grounds_(grounds),
      follows_vacancy_(grounds.kind == Grounds::Kind::vacancy) {}

Result<void> Tenure::claimed(ClusterRecord found) {
  record_ = std::move(found);
  if (record_.is_downed(member_list_.self()))
    return error(ErrorCode::refused, "it lists this host as downed");
  if (grounds_.kind == Grounds::Kind::majority && !is_own_cluster(record_, member_list_))
    return error(ErrorCode::refused, "it lists no member that this host can reach");
  publish_leaseholders();
  return success();
}

void Tenure::retire() {
  if (!std::exchange(is_retiring_, true)) revision_.reset();
}

bool Tenure::is_write_due(std::int64_t now_ms) {
  const bool is_renewal_due = now_ms >= wakeup_ms();
  if (std::exchange(revision_, member_list_.revision()) != member_list_.revision() || is_renewal_due)
    next_ = draft(now_ms);
  return is_renewal_due || next_ != record_;
}

void Tenure::begin_write(LogCommand& command, Now now) {
  if (!has_committed_) leases_.note_other_grantor(grounds_.position ? grounds_.since_ms : now.ms);
  next_ = draft(now.ms);
  if (next_ != record_ || command.kind == LogCommand::Kind::checkpoint) {
    leases_.restrict_to(next_);
    // The record comes first, because a crash may leave only a prefix of the write.
    command.records.insert(command.records.begin(), encode(next_));
  }
  if (command.records.empty()) command.records.push_back(encode(Renewal{}));
  write_gap_ms_ = has_committed_ ? now.ms - began_.ms : 0;
  began_ = now;
}

// A slow write counts as one renewal interval, because the majority's claim would be as slow.
void Tenure::committed() {
  has_committed_ = true;
  unchallenged_ms_ += std::min(write_gap_ms_, renewal_interval_ms);
  if (member_list_.has_majority()) {
    unchallenged_ms_ = 0;
    follows_vacancy_ = false;
  }
  record_ = next_;
  leases_.committed(record_, began_);
  publish_leaseholders();
}

void Tenure::publish_leaseholders() {
  std::set<Uid> members;
  for (const ListedMember& member : record_.members) members.insert(member.uid);
  member_list_.set_leaseholders(std::move(members));
}

ClusterRecord Tenure::draft(std::int64_t now_ms) const {
  const Uid self = member_list_.self();
  ClusterRecord next{.writer = self, .cluster = identity_.cluster, .downed = record_.downed};
  const bool may_down = member_list_.downs_by_journal() && !member_list_.is_healing() &&
                        (member_list_.has_majority() || is_unchallenged());
  for (const auto& [uid, entry] : member_list_.entries()) {
    if (uid == self || entry.has_ended()) continue;
    if (may_down && entry.presence == Presence::unreachable &&
        now_ms - entry.silent_since_ms >= member_list_.stable_after_ms())
      next.down(uid);
    if (!next.is_downed(uid)) next.members.push_back({uid, entry.profile->name, entry.profile->address});
  }
  for (const ListedMember& member : record_.members) {
    if (member.uid == self || record_.is_standalone() || next.lists(member.uid)) continue;
    const bool may_run = !has_terminated(member) && !leases_.has_expired(member.uid, now_ms);
    if (may_run) next.members.push_back(member);
    // An unknown host may have joined this cluster so recently that gossip has not arrived yet.
    const MemberList::Entry* entry = member_list_.find(member.uid);
    const bool is_out = entry == nullptr ? !may_run || grounds_.kind == Grounds::Kind::founding
                                         : entry->state >= cluster::MemberState::down;
    if (is_out) next.down(member.uid);
  }
  if (!is_retiring_ || !next.members.empty())
    next.members.push_back({self, identity_.name, identity_.address});
  std::ranges::sort(next.members, {}, &ListedMember::uid);
  return next;
}

// Two processes cannot listen on one address.
bool Tenure::has_terminated(const ListedMember& member) const {
  if (member_list_.has_terminated(member.uid)) return true;
  return record_.is_downed(member.uid) && std::ranges::any_of(member_list_.heirs(), [&](Uid other) {
           return !record_.is_downed(other) && member_list_.find(other)->profile->address == member.address;
         });
}

}  // namespace shoal::sharding
