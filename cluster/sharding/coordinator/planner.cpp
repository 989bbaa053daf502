#include "cluster/sharding/coordinator/planner.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

namespace shoal::sharding {

namespace {

std::string text_of(Cause cause, const std::string& former) {
  switch (cause) {
    case Cause::leaving:
      return fmt::format("{} is leaving", former);
    case Cause::unreachable:
      return fmt::format("{} is unreachable", former);
    case Cause::gone:
      return fmt::format("{} has terminated", former);
    case Cause::ineligible:
      return fmt::format("{} is no longer eligible to run it", former);
    case Cause::stalled:
      return fmt::format("it made no progress on {}", former);
    case Cause::broken_link:
      return fmt::format("{} has a broken link to another member", former);
    case Cause::clock_skew:
      return fmt::format("the clock of {} is skewed", former);
    case Cause::claim_refused:
      return "another process had claimed its log";
    case Cause::manual:
      return "it was moved manually";
    case Cause::reopen:
      return "its type has changed";
    default:
      return "";
  }
}

// The state version in a home tells the owner to open the shard even if the owner's module is older. It is
// therefore not updated for an owner that is about to be replaced.
void note_state_version(const TypeSnapshot& snapshot, const TypeSnapshot::Shard& found, const Home& before,
                        Home& home) {
  if (found.cause == Cause::ineligible && home.owner == before.owner) {
    home.state_version = before.state_version;
  } else if (!home.is_overdue && snapshot.candidates().may_have(home.owner.member, home.state_version) &&
             !snapshot.candidates().reads(home.owner.member, home.state_version)) {
    home.text = fmt::format(
        "its log has state version {}, which no member can read, so entities with that version are parked: "
        "start a member with a newer module",
        home.state_version);
  } else if (home.state_version < before.state_version && home.owner == before.owner) {
    home.text.clear();
  }
}

// Whether the shard goes to its desired home even while the type is not being rebalanced.
bool is_unbraked(const TypeSnapshot::Shard& shard) {
  return shard.needs_home() || shard.hold == Hold::pinned;
}

// Whether a rebalance cannot move the shard in the near future.
bool is_held(const TypeSnapshot::Shard& shard) {
  return !is_unbraked(shard) && shard.hold != Hold::none && shard.hold != Hold::moving &&
         shard.hold != Hold::restricted;
}

}  // namespace

void Planner::begin(Decision base, Decision version, Now now) {
  now_ = now;
  update_ = {};
  update_.base = base;
  update_.version = version;
  update_bytes_ = 0;
  moved_.clear();
  wakeup_ms_ = never_ms;
}

Update Planner::review(Decision version, Now now, const std::optional<MoveCommand>& command) {
  const HomeTable& table = known_.table;
  begin(table.version(), version, now);
  targets_.begin();
  warm_ups_.begin(now.ms);
  standbys_.begin(now.ms);
  admission_.begin(now.ms);
  reopens_.begin(now.ms);
  find_members_to_supply();
  const auto ready =
      std::ranges::count_if(member_list_.active(), [&](Uid uid) { return known_.is_settled(uid); });
  has_placed_ = has_placed_ || !table.types().empty() || ready >= config_.members_min;
  if (!has_placed_) return std::move(update_);
  if (now.ms < known_.quiet_at_ms) wakeup_ms_ = known_.quiet_at_ms;
  admission_.admit(table, update_.types);
  // Anchor types are planned first, then the types with more shards. Otherwise a small type would move to a
  // new host only because the larger types have not moved yet.
  std::multimap<std::pair<std::size_t, std::size_t>, TypeNumber> sorted;
  for (const auto& [number, type] : table.types()) {
    if (review_reopen(number)) continue;
    if (admission_.is_abandoned(number)) {
      update_.types.push_back({number, {}});
    } else {
      sorted.emplace(std::pair{known_.anchors_of(number).size(), shards_max - type.spec.shards}, number);
    }
  }
  Throttle throttle(known_, now);
  has_broken_journal_ =
      std::ranges::any_of(reports_, [](const auto& each) { return each.second.has_broken_journal; });
  for (const auto& [rank, number] : sorted) {
    const TypeSnapshot snapshot(known_, number, now);
    if (admission_.awaits_members(snapshot) && !(command && command->key.type == number)) {
      await_plan(snapshot);
    } else {
      review_type(snapshot, throttle, command);
    }
  }
  if (!update_.types.empty()) supplied_.clear();
  return std::move(update_);
}

// Starts with all members that can be planned for. The review removes those that are to get a shard.
void Planner::find_members_to_supply() {
  supplied_.clear();
  for (const auto& [uid, report] : reports_) {
    const MemberList::Entry* entry = member_list_.find(uid);
    if (entry != nullptr && entry->state != cluster::MemberState::joining && report.settled_revision &&
        std::ranges::none_of(report.offers, &Offer::is_preparing))
      supplied_.insert(uid);
  }
}

// Until the strategy has run, each candidate without a shard of the type may get one.
void Planner::await_plan(const TypeSnapshot& snapshot) {
  std::set<Uid> owners;
  for (const Home& home : snapshot.type().homes) owners.insert(home.owner.member);
  for (const Candidates::Member& member : snapshot.candidates().members()) {
    if (!owners.contains(member.uid)) supplied_.erase(member.uid);
  }
}

Update Planner::rebuild(const HomeTable& last, Decision version, Now now) {
  begin({}, version, now);
  has_placed_ = !last.types().empty();
  for (const auto& [type, policy] : last.policies()) update_.policies.push_back({type, policy});
  for (const auto& [key, host] : last.pins()) update_.pins.push_back({key, host});
  for (const std::string& source : last.paused_sources()) update_.sources.push_back({source, true});
  const auto has_shards = [](const auto& each) { return !each.second.shards.empty(); };
  const auto has_barrier = [](const auto& each) { return each.second.barrier.exists(); };
  if (std::ranges::none_of(reports_, has_shards) && std::ranges::none_of(last.types(), has_barrier))
    return std::move(update_);
  for (const auto& [number, type] : last.types()) update_.types.push_back({number, type.spec, type.barrier});
  admission_.admit(last, update_.types);
  for (TypeRecord& type : update_.types) {
    type = reopens_.rebuild(type, last.version(), version);
    rebuild_homes(type, last);
  }
  return std::move(update_);
}

// Behind a barrier, a shard that has closed keeps its home. It keeps its handover only if it cannot have run
// since: no member has a newer table, and the shard was not moving.
void Planner::rebuild_homes(const TypeRecord& type, const HomeTable& last) {
  const auto is_newer = [&](const auto& each) { return each.second.version > last.version(); };
  const HomeTable::Type* before = last.find(type.number);
  const bool keeps_handovers =
      before != nullptr && before->barrier.exists() && std::ranges::none_of(reports_, is_newer);
  for (std::uint32_t shard = 0; shard < type.spec.shards; ++shard) {
    const ShardKey key{type.number, ShardId{shard}};
    const Owner owner = known_.holder_of(key, type.barrier.exists() ? Phase::closing : Phase::open);
    const Home* known = last.find(key);
    if (!owner.exists() && (known == nullptr || !type.barrier.exists())) continue;
    Home home;
    if (!owner.exists()) {
      const bool stays = !known->former.exists() || known->former.member == known->owner.member;
      if (keeps_handovers && stays) {
        home = *known;
      } else {
        decide(home, known->owner.member, Cause::reopen);
      }
    } else if (known != nullptr && known->owner == owner) {
      home = *known;
      home.former = {};
    } else if (type.barrier.exists()) {
      home.owner = owner;
    } else {
      decide(home, owner.member, Cause::reported);
    }
    wait_for_other_holder(key, home);
    update_.homes.push_back({key, std::move(home)});
  }
}

// Returns true if the type has, gets or loses a barrier. Its shards are then not reviewed otherwise.
bool Planner::review_reopen(TypeNumber number) {
  std::optional<TypeRecord> record = reopens_.review(number, update_);
  const Barrier& barrier = record ? record->barrier : known_.table.find(number)->barrier;
  if (barrier.exists()) close_shards(number, barrier.since);
  if (!record) return barrier.exists();
  update_.types.push_back(std::move(*record));
  return true;
}

// Each shard makes a move to its present home, where the barrier keeps it from opening.
void Planner::close_shards(TypeNumber number, Decision since) {
  const HomeTable::Type& type = *known_.table.find(number);
  for (std::uint32_t shard = 0; shard < type.homes.size(); ++shard) {
    const ShardKey key{number, ShardId{shard}};
    const Home& before = type.homes[shard];
    follow_handover_deadline(key, before);
    Home home = before;
    if (home.owner.exists() && home.owner.decision < since) decide(home, home.owner.member, Cause::reopen);
    home.warm_up = {};
    home.standbys.clear();
    if (const LocalShard* there = known_.reported(home.former.member, key))
      home.state_version = std::max(home.state_version, there->state_version);
    follow_former(key, home, type.spec, Barrier{since});
    if (home != before && update_bytes_ < update_bytes) add_home(key, std::move(home));
  }
}

void Planner::add_home(ShardKey key, Home home) {
  if (!known_.table.find(key.type)->spec.has_log()) wait_for_other_holder(key, home);
  update_.homes.push_back({key, std::move(home)});
  update_bytes_ += update_.homes.back().bytes();
}

void Planner::review_type(const TypeSnapshot& snapshot, Throttle& throttle,
                          const std::optional<MoveCommand>& command) {
  const HomeTable::Type& type = snapshot.type();
  const Target& target = targets_.review(snapshot, throttle.brake(snapshot.number()), update_, now_);
  const bool is_planned =
      target.is_fresh && !target.homes.empty() && throttle.brake(snapshot.number()).empty();
  if (!is_planned && throttle.rebalances_soon(snapshot.number()) && !targets_.failure(snapshot))
    await_plan(snapshot);
  const bool has_standbys = standbys_.begin_type(snapshot, target);
  for (std::uint32_t shard = 0; shard < type.homes.size(); ++shard) {
    const ShardKey key{snapshot.number(), ShardId{shard}};
    const TypeSnapshot::Shard& found = snapshot.shards()[shard];
    const Home& before = type.homes[shard];
    follow_handover_deadline(key, before);
    const bool is_commanded = command && command->key == key;
    const DesiredMove desired = is_commanded ? DesiredMove{command->member, Cause::manual}
                                             : throttle.desired(snapshot, target, shard);
    if (desired.member != before.owner.member && (is_planned ? !is_held(found) : is_unbraked(found)) &&
        (found.cause || !known_.backoffs.has(desired.member, now_.ms)))
      supplied_.erase(desired.member);
    if (before.warm_up.exists()) supplied_.erase(before.warm_up.member);
    const bool moves = !found.cause && desired.member != Uid{} && desired.member != before.owner.member &&
                       throttle.waits_for(snapshot, target, shard, desired).empty();
    const bool is_settled = !found.cause && !before.former.exists() && !before.is_overdue &&
                            !before.warm_up.exists() && !has_standbys && !has_broken_journal_ &&
                            found.state_version == before.state_version &&
                            before.cooldown_until_ms <= cooldown_end_ms();
    if (is_settled && !moves && !is_commanded) continue;
    Home home = before;
    home.state_version = found.state_version;
    // A cooldown never exceeds `cooldown_ms`, even if the clock is set back.
    home.cooldown_until_ms = std::min(home.cooldown_until_ms, cooldown_end_ms());
    if (home.warm_up.exists() && !snapshot.candidates().may_have(home.warm_up.member, found.state_version))
      cancel_warm_up(key, "is not eligible now", home);
    if (is_commanded) {
      move(snapshot, target, shard, desired, home);
    } else if (found.cause) {
      give_home(snapshot, target, shard, desired, home);
    } else if (meets_hanging_turn(key, before)) {
      call_off(key, home);
    } else if (before.warm_up.exists()) {
      follow_warm_up(snapshot, target, shard, desired, home);
    } else if (moves) {
      move(snapshot, target, shard, desired, home);
      throttle.count(desired);
    }
    if (home.owner.member != before.owner.member) moved_.insert(key);
    if (has_standbys) standbys_.review(shard, home);
    follow_former(key, home, type.spec, Barrier{});
    note_state_version(snapshot, found, before, home);
    if (type.spec.has_log()) name_broken_journal(before, home);
    if (home != before && (update_bytes_ < update_bytes || is_commanded)) add_home(key, std::move(home));
  }
}

void Planner::follow_handover_deadline(ShardKey key, const Home& home) {
  if (home.former.exists()) {
    const bool is_urgent = home.cause == Cause::stalled;
    overdue_at_ms_.try_emplace(
        key, now_.ms + (is_urgent ? config_.stalled_handover_ms() : config_.handover_timeout_ms));
  } else {
    overdue_at_ms_.erase(key);
  }
}

// Assigns a shard that needs a new decision, unless the shard is still waiting for its strategy.
void Planner::give_home(const TypeSnapshot& snapshot, const Target& target, std::uint32_t shard,
                        const DesiredMove& desired, Home& home) {
  const TypeSnapshot::Shard& found = snapshot.shards()[shard];
  const Cause cause = found.cause.value_or(Cause::first);
  if (cause == Cause::claim_refused) return decide(home, home.owner.member, cause);
  if (desired.member != Uid{}) {
    if (cause == Cause::leaving &&
        awaits_warm_up({snapshot.number(), ShardId{shard}}, target, desired, cause, home))
      return;
    decide(home, desired.member, cause, desired.reason(target, shard));
    if (cause != Cause::stalled) return;
    // The shard stays there for long enough to show whether it stalls again.
    home.cooldown_until_ms = cooldown_end_ms();
    home.cooldown_members = snapshot.candidates().cooldown_key();
    return;
  }
  if (snapshot.candidates().any_may_have(found.state_version)) return;
  // An unreachable owner may come back, and a leaving owner may still hand the shard over. Either is better
  // than no owner.
  const bool keeps = cause == Cause::unreachable || (cause == Cause::leaving && awaits_heir());
  if (home.owner.exists() && !keeps) decide(home, Uid{}, cause);
  if (!home.owner.exists() && !home.is_overdue)
    home.text = snapshot.candidates().why_nobody(home.state_version);
}

// The cooldown after a manual move applies even if the members change. That after a rebalance applies to the
// members and the strategy of its plan, which may have changed during its warm-up.
void Planner::move(const TypeSnapshot& snapshot, const Target& target, std::uint32_t shard,
                   const DesiredMove& desired, Home& home) {
  const bool continues = home.warm_up.member == desired.member && home.cooldown_members != 0;
  const std::uint64_t members = continues ? home.cooldown_members : snapshot.candidates().cooldown_key();
  if (desired.member != home.owner.member) {
    const bool is_planned = snapshot.shards()[shard].cause.value_or(Cause::leaving) == Cause::leaving;
    if (is_planned &&
        awaits_warm_up({snapshot.number(), ShardId{shard}}, target, desired, desired.cause, home)) {
      if (desired.cause != Cause::balance) return;
      home.cooldown_until_ms = 0;
      home.cooldown_members = members;
      return;
    }
    decide(home, desired.member, desired.cause, desired.reason(target, shard));
  }
  home.warm_up = {};
  if (desired.cause != Cause::balance && desired.cause != Cause::manual) return;
  home.cooldown_until_ms = cooldown_end_ms();
  home.cooldown_members = desired.cause == Cause::balance ? members : 0;
}

// A move that has begun to warm up is completed even if the strategy has changed its mind, like any other
// move in progress. Only pins and the anchor's shard can call it off.
void Planner::follow_warm_up(const TypeSnapshot& snapshot, const Target& target, std::uint32_t shard,
                             const DesiredMove& desired, Home& home) {
  const TypeSnapshot::Shard& found = snapshot.shards()[shard];
  if (found.owner == no_member) return;
  const bool is_unpinned = home.warm_up.cause == Cause::pinned && found.hold != Hold::pinned;
  const bool is_detached = home.warm_up.cause == Cause::follows && !target.anchor;
  if (!home.warm_up.exists() || desired.member != home.warm_up.member || is_unpinned || is_detached) {
    home.warm_up = {};
  } else {
    move(snapshot, target, shard, desired, home);
  }
}

// Starts or continues the warm-up of a planned move. Returns false if the shard moves now.
bool Planner::awaits_warm_up(ShardKey key, const Target& target, const DesiredMove& desired, Cause cause,
                             Home& home) {
  // Nobody reads a partition that a consumer group has reassigned until its shard has moved.
  if (desired.cause == Cause::group) return false;
  if (desired.is_with_anchor && target.anchor && moved_.contains({*target.anchor, key.shard})) return false;
  if (home.warm_up.member != desired.member) {
    if (!warm_ups_.is_needed(key, desired.member)) return false;
    home.warm_up = {desired.member, update_.version, cause, desired.reason(target, key.shard.value)};
    return true;
  }
  if (cause != home.warm_up.cause) {
    home.warm_up.cause = cause;
    home.warm_up.reason = desired.reason(target, key.shard.value);
  }
  const WarmUps::Outcome outcome = warm_ups_.outcome_of(key);
  if (outcome == WarmUps::Outcome::failed) cancel_warm_up(key, "has made no progress in reading ahead", home);
  return outcome != WarmUps::Outcome::ready;
}

// See Region::Drain. The new owner cannot have opened the shard, because it waits for the former one.
bool Planner::meets_hanging_turn(ShardKey key, const Home& home) const {
  if (!home.may_be_called_off() || known_.table.find(key.type)->spec.has_log()) return false;
  const LocalShard* there = known_.reported(home.former.member, key);
  return there != nullptr && there->phase == Phase::open && there->stall == Stall::own &&
         known_.report_of(home.former.member)->version >= home.owner.decision;
}

void Planner::call_off(ShardKey key, Home& home) {
  if (home.cause == Cause::manual) targets_.keep(key, home.former.member);
  decide(home, home.former.member, home.cause);
  home.text = "a move was called off, because a blocking turn of the shard hangs";
}

void Planner::cancel_warm_up(ShardKey key, const char* why, Home& home) {
  if (home.warm_up.cause == Cause::manual) targets_.keep(key, home.owner.member);
  home.text =
      fmt::format("a move was cancelled, because {} {}", member_list_.name_of(home.warm_up.member), why);
  home.warm_up = {};
}

// True if a member that could take over is still joining, or has not yet reported which types it can run.
bool Planner::awaits_heir() const {
  return std::ranges::any_of(member_list_.heirs(), [this](Uid member) {
    return member_list_.find(member)->state != cluster::MemberState::up || !known_.is_settled(member);
  });
}

// An owner that was still waiting for a former owner has not opened the shard, so only one member needs to be
// waited for. `wait_for_other_holder` finds a second one, for example after the table was rebuilt.
void Planner::decide(Home& home, Uid member, Cause cause, const std::string& reason) const {
  if (!home.is_overdue) {
    home.text = text_of(cause, member_list_.name_of(home.owner.member));
    if (!reason.empty()) home.text.append(home.text.empty() ? "" : "; ").append(reason);
  }
  const bool is_steered = cause == Cause::pinned || cause == Cause::follows || cause == Cause::group;
  if (member != home.owner.member && (!is_steered || home.cooldown_members == 0))
    home.cooldown_until_ms = home.cooldown_members = 0;
  if (member != home.owner.member) home.warm_up = {};
  if (!home.former.exists() && home.owner.exists()) home.former = home.owner;
  home.owner = {member, update_.version};
  home.cause = cause;
  home.decided_at_ms = now_.wall_ms;
  // The handover stays valid if the former owner turns out not to have opened the shard.
  if (!home.owner.exists() || !home.former.exists()) home.handover.clear();
}

// Lets the owner open the shard once the former owner has closed it or can do no harm. If a shard without a
// log returns to its former owner, that member is waited for like any other, because only its report contains
// the handover. Behind a barrier, so is the former owner of any shard.
void Planner::follow_former(ShardKey key, Home& home, const TypeSpec& spec, const Barrier& barrier) {
  const Uid member = home.former.member;
  const LocalShard* there = known_.reported(member, key);
  const bool has_stayed =
      there != nullptr && there->phase <= Phase::open && there->decision == home.owner.decision;
  if (member == home.owner.member && !barrier.exists() && (spec.has_log() || has_stayed)) {
    home.handover.clear();
  } else if (home.former.exists()) {
    const Presence presence = member_list_.presence(member);
    const auto report = reports_.find(member);
    const bool has_closed = report != reports_.end() && report->second.version >= home.owner.decision &&
                            (there == nullptr || there->phase == Phase::closed);
    const auto limit = overdue_at_ms_.find(key);
    const std::int64_t overdue_at_ms = limit == overdue_at_ms_.end() ? never_ms : limit->second;
    const bool is_overdue = now_.ms >= overdue_at_ms;
    if (has_closed) {
      const bool has_opened = there != nullptr && there->decision >= home.former.decision;
      if (has_opened && home.owner.exists()) home.handover = there->handover;
    } else if (presence == Presence::reachable && spec.has_log() && is_overdue) {
      home.text =
          fmt::format("{} did not close it in time, so it was taken by force", member_list_.name_of(member));
    } else if (presence == Presence::reachable || (presence == Presence::unreachable && !spec.has_log())) {
      if (!is_overdue) wakeup_ms_ = std::min(wakeup_ms_, overdue_at_ms);
      if (!is_overdue) return;
      home.is_overdue = true;
      home.text = fmt::format("{} has not closed it: ask 'shoal why' about that host, or stop it",
                              member_list_.name_of(member));
      return;
    }
    if (!has_closed) home.handover.clear();
  }
  if (home.is_overdue) home.text = "its former home was late in closing it";
  home.former = {};
  home.is_overdue = false;
}

// If a member's journal is broken, records that as the reason why the shard has left the member or does not
// run there.
void Planner::name_broken_journal(const Home& before, Home& home) const {
  const auto is_broken = [this](Uid member) {
    const auto report = reports_.find(member);
    return report != reports_.end() && report->second.has_broken_journal;
  };
  if (is_broken(home.owner.member)) {
    home.text = fmt::format(
        "{} cannot write its journal, and no other member can take over: check its disk, and restart it",
        member_list_.name_of(home.owner.member));
  } else if (home.owner.exists() && is_broken(before.owner.member)) {
    home.text = fmt::format("{} cannot write its journal", member_list_.name_of(before.owner.member));
  }
}

// A coordinator without a log learns only from the reports that another member still has a shard.
void Planner::wait_for_other_holder(ShardKey key, Home& home) const {
  if (!home.owner.exists() || home.former.exists()) return;
  for (const auto& [uid, report] : reports_) {
    const LocalShard* there = report.find(key);
    if (uid == home.owner.member || there == nullptr || there->phase == Phase::closed) continue;
    home.former = {uid, there->decision};
    home.handover.clear();
    return;
  }
}

}  // namespace shoal::sharding
