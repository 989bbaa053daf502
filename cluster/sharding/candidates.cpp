#include "cluster/sharding/candidates.hpp"

#include <algorithm>
#include <cstddef>

namespace shoal::sharding {

Candidates::Candidates(TypeNumber type, const TypeShape& shape, const Roster& roster, const Reports& reports)
    : name_(shape.name) {
  for (const auto& [uid, report] : reports) {
    const Offer* offer = report.find(type);
    const Roster::Entry* entry = roster.find(uid);
    if (offer == nullptr || offer->shape != shape || entry == nullptr) continue;
    role_ = offer->role;
    if (entry->state != cluster::MemberState::up || entry->presence != Presence::reachable) continue;
    if (!role_.empty() && !entry->profile->has_role(role_)) continue;
    members_.push_back(
        {uid, report.lanes, offer->state_version, shape.has_log() && report.has_broken_journal});
  }
  std::int64_t sound_version = -1;
  for (const Member& member : members_) {
    if (!member.is_broken) sound_version = std::max<std::int64_t>(sound_version, member.state_version);
  }
  std::erase_if(members_, [sound_version](const Member& member) {
    return member.is_broken && member.state_version <= sound_version;
  });
}

std::optional<MemberIndex> Candidates::index_of(Uid member) const {
  const auto found = std::ranges::lower_bound(members_, member, {}, &Member::uid);
  if (found == members_.end() || found->uid != member) return std::nullopt;
  return static_cast<MemberIndex>(found - members_.begin());
}

bool Candidates::may_have(Uid member, std::uint32_t state_version) const {
  const auto index = index_of(member);
  return index && members_[*index].state_version >= state_version;
}

// The placement takes all members for equal. So a shard that only some may have is placed here, and is fixed.
std::vector<Uid> Candidates::place(const std::vector<Shard>& shards, const ShardCounts& others) const {
  std::vector<Uid> goal;
  goal.reserve(shards.size());
  for (const Shard& shard : shards) goal.push_back(shard.home);
  if (members_.empty()) return goal;

  PlacementView view;
  for (const Member& member : members_) {
    const auto other = others.find(member.uid);
    view.members.push_back({member.lanes, other == others.end() ? 0 : other->second});
  }
  std::vector<std::uint64_t> counts(members_.size());
  for (const Shard& shard : shards) {
    if (const auto home = index_of(shard.home)) ++counts[*home];
  }
  const std::uint32_t version_of_all = std::ranges::min(members_, {}, &Member::state_version).state_version;
  std::vector<std::size_t> in_view;
  for (std::size_t index = 0; index < shards.size(); ++index) {
    const Shard& shard = shards[index];
    const bool is_restricted = shard.state_version > version_of_all;
    const bool needs_home = shard.home == Uid{};
    const auto home =
        needs_home && is_restricted ? lightest_for(shard.state_version, counts) : index_of(shard.home);
    if (!home && (is_restricted || !needs_home)) continue;
    view.shards.push_back({home, home && (shard.is_fixed || is_restricted)});
    in_view.push_back(index);
  }
  const std::vector<MemberIndex> answer = least_shards(view);
  for (std::size_t index = 0; index < answer.size(); ++index) {
    goal[in_view[index]] = members_[answer[index]].uid;
  }
  return goal;
}

// Counts the shard for the member that it finds.
std::optional<MemberIndex> Candidates::lightest_for(std::uint32_t state_version,
                                                    std::vector<std::uint64_t>& counts) const {
  std::optional<MemberIndex> found;
  for (MemberIndex index = 0; index < members_.size(); ++index) {
    if (members_[index].state_version < state_version) continue;
    if (!found ||
        (counts[index] + 1) * members_[*found].lanes < (counts[*found] + 1) * members_[index].lanes) {
      found = index;
    }
  }
  if (found) ++counts[*found];
  return found;
}

std::string Candidates::why_nobody(std::uint32_t state_version) const {
  const std::string where = role_.empty() ? "a member" : "a member of role " + role_;
  if (members_.empty()) return "no member can run type " + name_ + ": load a module that has it on " + where;
  return "its log has state version " + std::to_string(state_version) +
         ", which no member reads: load a newer module on " + where;
}

}  // namespace shoal::sharding
