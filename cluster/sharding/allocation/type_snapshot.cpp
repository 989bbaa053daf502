#include "cluster/sharding/allocation/type_snapshot.hpp"

#include <algorithm>
#include <map>
#include <string_view>
#include <tuple>

namespace shoal::sharding {

TypeSnapshot::TypeSnapshot(const CoordinatorState& known, TypeNumber number, Now now, const WhatIf& what_if)
    : known_(known),
      number_(number),
      type_(*known.table.find(number)),
      candidates_(known, number, what_if),
      shards_(type_.homes.size()) {
  for (const Candidates::Member& member : candidates_.members()) {
    const std::vector<LocalShard>& reported = known.report_of(member.profile->uid)->shards;
    const auto first = std::ranges::lower_bound(reported, ShardKey{number, ShardId{0}}, {}, &LocalShard::key);
    unread_.emplace_back(first, reported.end());
  }
  find_assignments();
  if (group_.empty()) find_pins();
  for (std::uint32_t shard = 0; shard < shards_.size(); ++shard) inspect(shard, now, what_if);
  choose_readers(now);
}

// Reports from before and after a rebalance may list the same shard. It then stays with its owner.
void TypeSnapshot::find_assignments() {
  for (const Candidates::Member& member : candidates_.members()) {
    const Offer& offer = *known_.report_of(member.profile->uid)->find(number_);
    if (offer.group.empty() || member.supposed > 0) continue;
    group_ = offer.group;
    for (std::uint32_t shard = 0; shard < shards_.size(); ++shard) {
      const bool is_free = shards_[shard].pin == Uid{} || type_.homes[shard].owner.member == member.uid;
      if (is_free && offer.is_assigned(ShardId{shard})) shards_[shard].pin = member.uid;
    }
  }
}

// If two hosts have the same name, the pins apply to the older one.
void TypeSnapshot::find_pins() {
  const auto pins = known_.table.pins(number_);
  if (pins.begin() == pins.end()) return;
  std::map<std::string_view, Uid> hosts;
  for (const Candidates::Member& member : candidates_.members()) {
    if (member.supposed > 0) continue;
    hosts.emplace(member.profile->name, member.uid);
    hosts.emplace(member.profile->address, member.uid);
  }
  for (const auto& [key, host] : pins) {
    const auto found = hosts.find(host);
    if (found != hosts.end() && key.shard.value < shards_.size())
      shards_[key.shard.value].pin = found->second;
  }
}

// Shards are inspected in the order in which reports list them, so no search is needed.
const LocalShard* TypeSnapshot::next_reported(std::uint32_t candidate, ShardKey key) {
  std::span<const LocalShard>& unread = unread_[candidate];
  while (!unread.empty() && unread.front().key < key) unread = unread.subspan(1);
  return !unread.empty() && unread.front().key == key ? unread.data() : nullptr;
}

void TypeSnapshot::inspect(std::uint32_t shard, Now now, const WhatIf& what_if) {
  const ShardKey key{number_, ShardId{shard}};
  const Home& home = type_.homes[shard];
  Shard& found = shards_[shard];
  found.owner = candidates_.index_of(home.owner.member);
  const bool is_candidate = found.owner != no_member;
  const LocalShard* there =
      is_candidate ? next_reported(found.owner, key) : known_.reported(home.owner.member, key);
  const LocalShard* last = home.former.exists() ? known_.reported(home.former.member, key) : there;
  found.state_version = std::max(home.state_version, last == nullptr ? 0 : last->state_version);
  // Only an owner that has read the log under the current decision can know that the state version has
  // decreased.
  if (is_open_at(home, there)) found.state_version = there->state_version;
  const bool stays = is_candidate && candidates_.may_have(home.owner.member, found.state_version);
  if (stays) {
    if (there != nullptr && there->phase == Phase::refused && there->decision == home.owner.decision)
      found.cause = Cause::claim_refused;
  } else {
    const bool leaves = std::ranges::count(what_if.leaving, home.owner.member) > 0;
    found.cause = leaves ? Cause::leaving : cause_to_leave(home, there);
  }
  if (found.pin != Uid{} && !candidates_.may_have(found.pin, found.state_version)) found.pin = {};
  if (found.pin == Uid{} && home.warm_up.exists() && !found.needs_home() &&
      candidates_.may_have(home.warm_up.member, found.state_version))
    found.destination = home.warm_up.member;
  const bool is_cooling_down = stays && is_in_cooldown(home, candidates_, now);
  const bool is_placed = is_cooling_down && home.cooldown_members == 0;
  const bool is_opening = stays && !is_placed && group_.empty() && !is_open_at(home, there);
  if (found.pin != Uid{}) {
    found.hold = Hold::pinned;
  } else if (!stays && !found.cause) {
    found.hold = Hold::away;
  } else if (found.destination != Uid{} || is_opening) {
    found.hold = Hold::moving;
  } else if (is_placed) {
    found.hold = Hold::placed;
  } else if (stays && !group_.empty()) {
    found.hold = Hold::unassigned;
  } else if (stays && there != nullptr && there->stall != Stall::none) {
    found.hold = Hold::stalled;
  } else if (is_cooling_down && !what_if.lifts_cooldowns) {
    found.hold = Hold::cooling_down;
  } else if (!candidates_.all_may_have(found.state_version)) {
    found.hold = Hold::restricted;
  }
}

std::vector<std::pair<std::uint32_t, const LocalReader*>> TypeSnapshot::readers_of(
    std::uint32_t shard) const {
  const Home& home = type_.homes[shard];
  std::vector<std::pair<std::uint32_t, const LocalReader*>> readers;
  const auto add = [&](Uid member) {
    const LocalReader* reader = known_.reader(member, {number_, ShardId{shard}});
    if (reader == nullptr || !candidates_.may_have(member, shards_[shard].state_version)) return;
    if (reader->state == ReaderState::caught_up || reader->state == ReaderState::catching_up)
      readers.emplace_back(candidates_.index_of(member), reader);
  };
  if (home.warm_up.exists() && !home.has_standby(home.warm_up.member)) add(home.warm_up.member);
  std::ranges::for_each(home.standbys, add);
  return readers;
}

// A leaving host's shard keeps the destination of its warm-up, while there is time and that reader works.
bool TypeSnapshot::keeps_warming_up(ShardKey key, Now now) const {
  const Home& home = type_.homes[key.shard.value];
  const Shard& shard = shards_[key.shard.value];
  if (shard.cause != Cause::leaving || !candidates_.may_have(home.warm_up.member, shard.state_version))
    return false;
  const Report* owner = known_.report_of(home.owner.member);
  const LocalReader* reader = known_.reader(home.warm_up.member, key);
  return owner != nullptr && owner->allows_warm_up && !known_.backoffs.has(home.warm_up.member, now.ms) &&
         (reader == nullptr || reader->state != ReaderState::blocked);
}

// A shard that needs a home goes to the reader that is least behind. Among caught-up readers, it goes to the
// one with the fewest shards per lane.
void TypeSnapshot::choose_readers(Now now) {
  if (std::ranges::none_of(shards_, &Shard::needs_home)) return;
  const std::vector<Candidates::Member>& members = candidates_.members();
  std::vector<double> counts(members.size());
  for (const Shard& shard : shards_) {
    if (shard.owner != no_member) ++counts[shard.owner];
  }
  const auto rank = [&](const std::pair<std::uint32_t, const LocalReader*>& each) {
    const auto& [index, reader] = each;
    const bool is_behind = reader->state != ReaderState::caught_up;
    return std::tuple(is_behind, is_behind ? reader->lag_bytes : 0,
                      (counts[index] + 1) / members[index].lanes);
  };
  for (std::uint32_t index = 0; index < shards_.size(); ++index) {
    Shard& shard = shards_[index];
    if (!shard.needs_home() || shard.hold == Hold::pinned) continue;
    if (keeps_warming_up({number_, ShardId{index}}, now)) {
      shard.destination = type_.homes[index].warm_up.member;
    } else if (const auto readers = readers_of(index); !readers.empty()) {
      shard.destination = members[std::ranges::min(readers, {}, rank).first].uid;
    } else {
      continue;
    }
    shard.hold = Hold::moving;
    ++counts[candidates_.index_of(shard.destination)];
  }
}

// For a shard whose owner is not eligible now, returns why it must move, or nullopt if it stays anyway.
std::optional<Cause> TypeSnapshot::cause_to_leave(const Home& home, const LocalShard* there) const {
  const MemberList& member_list = known_.member_list;
  const Uid member = home.owner.member;
  if (!home.owner.exists()) return Cause::first;
  const Presence presence = member_list.presence(member);
  if (presence == Presence::gone) return Cause::gone;
  if (presence == Presence::unreachable) {
    // Only a log can fence an owner that may have opened the shard.
    return type_.spec.has_log() || home.former.exists() ? std::optional(Cause::unreachable) : std::nullopt;
  }
  if (member_list.is_leaving(member)) return Cause::leaving;
  if (const std::optional<Cause> unhealthy = candidates_.unhealthy_by(member)) {
    if (there != nullptr && there->stall == Stall::own) return std::nullopt;
    return unhealthy == Cause::stalled ? cause_to_leave_stalled(member, there) : unhealthy;
  }
  // The broken link may be the one to this coordinator, so that no report arrives.
  if (known_.health.is_sidelined(member) && type_.spec.has_log() && !candidates_.members().empty())
    return Cause::broken_link;
  // This host may not have heard yet that the member is up.
  if (!known_.is_settled(member) || member_list.find(member)->state != cluster::MemberState::up)
    return std::nullopt;
  return Cause::ineligible;
}

// A member that has stalled keeps the shards that run, and those that no log can fence.
std::optional<Cause> TypeSnapshot::cause_to_leave_stalled(Uid member, const LocalShard* there) const {
  if (!type_.spec.has_log() || there == nullptr) return std::nullopt;
  if (there->phase == Phase::refused) return Cause::ineligible;
  const bool would_run_elsewhere =
      known_.report_of(member)->fitness.stalled.has(there->stall) && candidates_.any_is_free_of(there->stall);
  return would_run_elsewhere ? std::optional(Cause::stalled) : std::nullopt;
}

bool TypeSnapshot::has(Hold hold) const {
  return std::ranges::find(shards_, hold, &Shard::hold) != shards_.end();
}

AllocationView TypeSnapshot::view() const {
  const std::vector<Candidates::Member>& members = candidates_.members();
  AllocationView view{type_.spec.name, {}, {}, type_.spec.partitioner};
  for (const Candidates::Member& member : members) {
    view.members.push_back({candidates_.name_of(member.uid), member.lanes, member.profile->roles});
    view.members.back().zone = member.profile->zone();
  }
  std::vector<std::uint64_t> counts(members.size());
  view.shards.reserve(shards_.size());
  for (std::size_t index = 0; index < shards_.size(); ++index) {
    const Shard& shard = shards_[index];
    const std::uint32_t owner = shard.needs_home() ? no_member : shard.owner;
    const Uid bound_for = shard.hold == Hold::pinned ? shard.pin : shard.destination;
    const std::uint32_t home = bound_for != Uid{} ? candidates_.index_of(bound_for) : owner;
    view.shards.push_back({home, shard.hold != Hold::none});
    for (const auto& [member, reader] : readers_of(static_cast<std::uint32_t>(index))) {
      if (reader->state == ReaderState::caught_up) view.shards.back().warm.push_back(member);
    }
    if (home != no_member) ++counts[home];
  }
  for (std::size_t index = 0; index < shards_.size(); ++index) {
    if (shards_[index].hold != Hold::restricted || !shards_[index].needs_home()) continue;
    std::uint32_t& home = view.shards[index].home;
    for (std::uint32_t other = 0; other < members.size(); ++other) {
      if (!candidates_.may_have(members[other].uid, shards_[index].state_version)) continue;
      if (home == no_member ||
          (counts[other] + 1) * members[home].lanes < (counts[home] + 1) * members[other].lanes) {
        home = other;
      }
    }
    if (home != no_member) ++counts[home];
  }
  return view;
}

}  // namespace shoal::sharding
