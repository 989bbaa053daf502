#include "cluster/sharding/allocation/candidates.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "cluster/random.hpp"
#include "shoal/allocation_view.hpp"

namespace shoal::sharding {

Candidates::Candidates(const CoordinatorState& known, TypeNumber type, const WhatIf& what_if)
    : known_(known), type_(type), spec_(known.table.find(type)->spec) {
  std::int64_t sound_version = -1;
  for (const Uid uid : known.member_list.active()) {
    if (!why_barred(uid).empty()) continue;
    const Report& report = *known.report_of(uid);
    const Member& member = members_.emplace_back(Member{uid, known.member_list.find(uid)->profile.get(),
                                                        report.lanes, report.find(type)->state_version,
                                                        spec_.has_log() && report.has_broken_journal});
    if (!member.is_broken) sound_version = std::max<std::int64_t>(sound_version, member.state_version);
  }
  std::erase_if(members_, [sound_version](const Member& member) {
    return member.is_broken && member.state_version <= sound_version;
  });
  const auto suspends = [this](const Member& member) { return is_suspended(member.uid); };
  if (!std::ranges::all_of(members_, suspends)) std::erase_if(members_, suspends);
  remove_unhealthy(Cause::broken_link);
  remove_unhealthy(Cause::stalled);
  remove_unhealthy(Cause::clock_skew);
  remove_waiting_newcomers();
  for (std::uint32_t count = 0; count < what_if.joining && !members_.empty(); ++count) {
    Member joiner = members_.back();
    joiner.uid = Uid{~std::uint64_t{count}};
    ++joiner.supposed;
    members_.push_back(joiner);
  }
  std::erase_if(members_,
                [&](const Member& member) { return std::ranges::count(what_if.leaving, member.uid); });
  for (const Member& member : members_) {
    indexes_.emplace(member.uid.value, static_cast<std::uint32_t>(indexes_.size()));
    digest_ += cluster::mix(member.uid.value);
  }
  digest_ |= 1U;
  if (members_.empty()) return;
  const auto [oldest, newest] = std::ranges::minmax(members_, {}, &Member::state_version);
  oldest_version_ = oldest.state_version;
  newest_version_ = newest.state_version;
  required_max_ = std::max(newest.state_version, newest_unreachable_version());
}

// Removes the members that have this kind of problem, if another member can replace them.
void Candidates::remove_unhealthy(Cause cause) {
  const MemberHealth& health = known_.health;
  const auto is_affected = [&](Uid uid) {
    return cause == Cause::clock_skew ? health.is_skewed(uid) : health.is_sidelined(uid);
  };
  for (const Member& member : members_) {
    const Fitness& fitness = known_.report_of(member.uid)->fitness;
    if (cause == Cause::stalled ? fitness == Fitness{} : !is_affected(member.uid)) continue;
    const auto replaces = [&](const Member& other) {
      if (other.state_version < member.state_version) return false;
      return cause == Cause::stalled ? health.is_fitter(known_.report_of(other.uid)->fitness, fitness)
                                     : !is_affected(other.uid);
    };
    if (std::ranges::any_of(members_, replaces)) unhealthy_.emplace(member.uid, cause);
  }
  std::erase_if(members_, [this](const Member& member) { return unhealthy_.contains(member.uid); });
}

// A member that already has shards stays a candidate. Otherwise, when all hosts start together, the first one
// to be prepared would take the shards of the others.
void Candidates::remove_waiting_newcomers() {
  if (std::ranges::all_of(members_, [this](const Member& member) { return is_preparing(member.uid); }))
    return;
  const auto& homes = known_.table.find(type_)->homes;
  std::erase_if(members_, [&](const Member& member) {
    return is_preparing(member.uid) &&
           std::ranges::none_of(homes, [&](const Home& home) { return home.owner.member == member.uid; });
  });
}

bool Candidates::is_suspended(Uid member) const {
  return known_.report_of(member)->find(type_)->is_suspended;
}

bool Candidates::is_preparing(Uid member) const {
  return known_.report_of(member)->find(type_)->is_preparing;
}

std::optional<Cause> Candidates::unhealthy_by(Uid member) const {
  const auto found = unhealthy_.find(member);
  return found == unhealthy_.end() ? std::nullopt : std::optional(found->second);
}

bool Candidates::any_is_free_of(Stall stall) const {
  return std::ranges::any_of(members_, [&](const Member& member) {
    return !known_.health.suspected(known_.report_of(member.profile->uid)->fitness).has(stall);
  });
}

// Returns the highest state version among the unreachable members, which may come back.
std::uint32_t Candidates::newest_unreachable_version() const {
  std::uint32_t newest = 0;
  for (const auto& [uid, entry] : known_.member_list.entries()) {
    if (entry.presence != Presence::unreachable || entry.state != cluster::MemberState::up) continue;
    const Report* report = known_.report_of(uid);
    const Offer* offer = report == nullptr ? nullptr : report->find(type_);
    if (offer == nullptr || offer->spec != spec_) continue;
    if (offer->role.empty() || entry.profile->has_role(offer->role))
      newest = std::max(newest, offer->state_version);
  }
  return newest;
}

// Returns why the member is ineligible for shards of the type, regardless of the other members. Returns an
// empty string if it is eligible.
std::string Candidates::why_barred(Uid member) const {
  const MemberList::Entry& entry = *known_.member_list.find(member);
  if (entry.presence != Presence::reachable) return "it is unreachable";
  if (entry.state > cluster::MemberState::up) return "it is leaving the cluster";
  if (entry.state < cluster::MemberState::up) return "it is still joining";
  if (!known_.is_settled(member)) return "it has not reported its entity types yet";
  const Offer* offer = known_.report_of(member)->find(type_);
  if (offer == nullptr) return "it lacks the type's module or role";
  if (offer->spec.definition != spec_.definition)
    return fmt::format("it has not opened the type as of revision {}", spec_.definition);
  if (offer->spec != spec_) return "it has the type with a different shard count, durability or partitioner";
  if (!offer->role.empty() && !entry.profile->has_role(offer->role))
    return fmt::format("it lacks the role {}", offer->role);
  return {};
}

std::vector<Uid> Candidates::uids() const {
  std::vector<Uid> uids(members_.size());
  std::ranges::transform(members_, uids.begin(), &Member::uid);
  return uids;
}

std::uint32_t Candidates::index_of(Uid member) const {
  const auto found = indexes_.find(member.value);
  return found == indexes_.end() ? no_member : found->second;
}

std::string Candidates::name_of(Uid member) const {
  const std::uint32_t index = index_of(member);
  if (index != no_member && members_[index].supposed > 0)
    return "new-" + std::to_string(members_[index].supposed);
  return member == Uid{} ? "" : known_.member_list.name_of(member);
}

bool Candidates::may_have(Uid member, std::uint32_t state_version) const {
  const std::uint32_t index = index_of(member);
  return index != no_member && members_[index].state_version >= required(state_version);
}

bool Candidates::reads(Uid member, std::uint32_t state_version) const {
  return members_[index_of(member)].state_version >= state_version;
}

std::string Candidates::why_not(Uid member, std::uint32_t state_version) const {
  if (may_have(member, state_version)) return {};
  if (index_of(member) != no_member)
    return fmt::format("its module cannot read state version {}", state_version);
  if (unhealthy_by(member) == Cause::broken_link) return "its link to another member is broken";
  if (unhealthy_by(member) == Cause::clock_skew) return "its clock is skewed";
  if (unhealthy_by(member)) return "it has stalled, or is on probation after a stall";
  std::string why = why_barred(member);
  if (!why.empty()) return why;
  if (is_suspended(member)) return "the type keeps crashing it";
  return is_preparing(member) ? "it is waiting for a replica that the type reads, or for its module"
                              : "it cannot write its journal";
}

std::string Candidates::why_nobody(std::uint32_t state_version) const {
  std::string where = "a member";
  for (const auto& [uid, report] : known_.reports) {
    const Offer* offer = report.find(type_);
    if (offer == nullptr || offer->spec != spec_) continue;
    if (!offer->role.empty()) where += " with role " + offer->role;
    break;
  }
  const auto is_starting = [](const auto& each) { return !each.second.settled_revision; };
  if (members_.empty() && std::ranges::any_of(known_.reports, is_starting))
    return fmt::format("no member has opened type {} yet", spec_.name);
  if (members_.empty())
    return fmt::format("no member can run type {}: load a module that provides it on {}", spec_.name, where);
  return fmt::format(
      "its log has state version {}, and the member with the newest module is unreachable: restart it, or "
      "load its module on {}",
      state_version, where);
}

}  // namespace shoal::sharding
