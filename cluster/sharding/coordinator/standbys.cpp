#include "cluster/sharding/coordinator/standbys.hpp"

#include <algorithm>
#include <optional>
#include <tuple>

namespace shoal::sharding {

void Standbys::begin(std::int64_t now_ms) {
  now_ms_ = now_ms;
  wakeup_ms_ = never_ms;
  previous_unusable_since_ms_ = std::exchange(unusable_since_ms_, {});
  has_all_reports_ = std::ranges::all_of(known_.member_list.active(),
                                         [this](Uid member) { return known_.is_settled(member); });
}

bool Standbys::begin_type(const TypeSnapshot& snapshot, const Target& target) {
  snapshot_ = &snapshot;
  target_ = &target;
  wanted_ = known_.standbys_of(snapshot.number());
  const std::vector<Home>& homes = snapshot.type().homes;
  if (wanted_ == 0 && std::ranges::all_of(homes, [](const Home& home) { return home.standbys.empty(); }))
    return false;
  const std::vector<Candidates::Member>& candidates = snapshot.candidates().members();
  spans_zones_ = std::ranges::any_of(candidates, [&](const Candidates::Member& member) {
    return member.profile->zone() != candidates.front().profile->zone();
  });
  const std::size_t members = candidates.size();
  shared_.assign(members * members, 0);
  totals_.assign(members, 0);
  const bool is_at_rest = target.is_fresh && !target.homes.empty() && now_ms_ >= known_.quiet_at_ms &&
                          !snapshot.has(Hold::moving) && is_reached(snapshot, target);
  free_replacements_ = is_at_rest ? known_.config.moves_max : 0;
  for (const Home& home : homes) {
    count(home, 1);
    if (home.standbys.size() > wanted_) --free_replacements_;
  }
  return true;
}

void Standbys::review(std::uint32_t shard, Home& home) {
  const ShardKey key{snapshot_->number(), ShardId{shard}};
  count(snapshot_->type().homes[shard], -1);
  std::vector<Uid>& standbys = home.standbys;
  std::erase_if(standbys, [&](Uid member) { return member == home.owner.member || has_ended(key, member); });
  remove_unusable(key, home);
  // A member that has not reported may be the one that asks for more standbys.
  if (standbys.size() > wanted_ && has_all_reports_) {
    const bool are_all_caught_up =
        std::ranges::all_of(lasting(home), [&](Uid member) { return is_caught_up(key, member); });
    standbys.erase(standbys.begin(),
                   standbys.end() - static_cast<std::ptrdiff_t>(wanted_) - (are_all_caught_up ? 0 : 1));
  }
  // Just after a failure, a new standby would compete with the shards that are opening.
  const bool is_failing_over =
      now_ms_ < known_.quiet_at_ms && (home.cause == Cause::unreachable || home.cause == Cause::gone);
  while (standbys.size() < wanted_ && home.owner.exists() && !is_failing_over) {
    const Uid member = best_addition(key, home);
    if (member == Uid{}) break;
    standbys.push_back(member);
  }
  if (free_replacements_ > 0 && standbys.size() == wanted_ && wanted_ > 0) even_out(key, home);
  count(home, 1);
}

std::span<const Uid> Standbys::lasting(const Home& home) const {
  return std::span(home.standbys).last(std::min(wanted_, home.standbys.size()));
}

std::span<const Uid> Standbys::standbys_of_anchor(ShardKey key) const {
  if (!target_->anchor) return {};
  return known_.table.find({*target_->anchor, key.shard})->standbys;
}

void Standbys::count(const Home& home, int change) {
  const std::uint32_t owner = snapshot_->candidates().index_of(home.owner.member);
  for (const Uid member : lasting(home)) {
    const std::uint32_t index = snapshot_->candidates().index_of(member);
    if (index == no_member) continue;
    totals_[index] += change;
    if (owner != no_member) shared_[owner * totals_.size() + index] += change;
  }
}

// Returns for how many other shards of the same home the member is a standby.
int Standbys::shared(const Home& home, Uid member) const {
  const std::uint32_t owner = snapshot_->candidates().index_of(home.owner.member);
  const std::uint32_t index = snapshot_->candidates().index_of(member);
  return owner == no_member || index == no_member ? 0 : shared_[owner * totals_.size() + index];
}

bool Standbys::has_ended(ShardKey key, Uid member) const {
  const MemberList& member_list = known_.member_list;
  return member_list.presence(member) == Presence::gone || member_list.is_leaving(member) ||
         (known_.is_settled(member) && !known_.reads_ahead(member, key.type));
}

bool Standbys::is_eligible(const Home& home, Uid member) const {
  return snapshot_->candidates().may_have(member, home.state_version) &&
         snapshot_->candidates().reads(member, home.state_version) &&
         known_.reads_ahead(member, snapshot_->number());
}

bool Standbys::is_caught_up(ShardKey key, Uid member) const {
  const LocalReader* reader = known_.reader(member, key);
  return reader != nullptr && reader->state == ReaderState::caught_up;
}

// Returns how many of the shard's home and standbys, apart from `replaced`, are in the member's zone.
int Standbys::zone_peers(const Home& home, Uid member, Uid replaced) const {
  if (!spans_zones_) return 0;
  const std::string_view zone = known_.member_list.zone_of(member);
  const auto is_peer = [&](Uid other) {
    return other != replaced && known_.member_list.zone_of(other) == zone;
  };
  return static_cast<int>(std::ranges::count_if(home.standbys, is_peer)) +
         (is_peer(home.owner.member) ? 1 : 0);
}

// Returns 0 if no other member is eligible. The former owner is preferred, because it has the shard's state.
Uid Standbys::best_addition(ShardKey key, const Home& home, Uid replaced) const {
  const std::span<const Uid> of_anchor = standbys_of_anchor(key);
  const std::vector<Candidates::Member>& members = snapshot_->candidates().members();
  Uid best;
  std::optional<std::tuple<bool, int, bool, bool, int, int>> best_rank;
  for (std::size_t index = 0; index < members.size(); ++index) {
    const Uid member = members[index].uid;
    const std::tuple rank{!is_available(member),
                          zone_peers(home, member, replaced),
                          std::ranges::count(of_anchor, member) == 0,
                          member != home.former.member,
                          shared(home, member),
                          totals_[index]};
    if ((best_rank && rank >= *best_rank) || member == home.owner.member ||
        std::ranges::count(home.standbys, member) > 0 || !is_eligible(home, member))
      continue;
    best = member;
    best_rank = rank;
  }
  return best;
}

// Removes at most one standby. The update leads to another review, which removes the next.
void Standbys::remove_unusable(ShardKey key, Home& home) {
  Uid overdue;
  for (const Uid member : home.standbys) {
    const LocalReader* reader = known_.reader(member, key);
    if (is_eligible(home, member) && (reader == nullptr || reader->state != ReaderState::blocked)) continue;
    const auto previous = previous_unusable_since_ms_.find({key, member});
    const std::int64_t since_ms = previous == previous_unusable_since_ms_.end() ? now_ms_ : previous->second;
    unusable_since_ms_.emplace(std::pair{key, member}, since_ms);
    if (now_ms_ < since_ms + replace_after_ms) {
      wakeup_ms_ = std::min(wakeup_ms_, since_ms + replace_after_ms);
    } else {
      overdue = member;
    }
  }
  if (overdue == Uid{}) return;
  const Uid replacement = home.standbys.size() > wanted_ ? Uid{} : best_addition(key, home, overdue);
  if (home.standbys.size() <= wanted_ && !is_available(replacement)) return;
  if (is_eligible(home, overdue)) known_.backoffs.failed(overdue, now_ms_);
  std::erase(home.standbys, overdue);
  if (replacement != Uid{}) home.standbys.push_back(replacement);
}

// Each replacement makes the spread over zones, or else over hosts, strictly more even, or closer to that of
// the anchor type, so they end.
void Standbys::even_out(ShardKey key, Home& home) {
  if (home.former.exists() || home.warm_up.exists()) return;
  const std::span<const Uid> of_anchor = standbys_of_anchor(key);
  const auto rank = [&](Uid member, Uid replaced) {
    const int strays = std::ranges::count(of_anchor, member) > 0 ? 0 : 1;
    return std::pair(zone_peers(home, member, replaced), of_anchor.empty() ? shared(home, member) : strays);
  };
  const auto own_rank = [&](Uid member) { return rank(member, member); };
  const auto worst = std::ranges::max_element(home.standbys, {}, own_rank);
  if (own_rank(*worst) == std::pair(0, 0)) return;
  const Uid member = best_addition(key, home, *worst);
  if (!is_available(member) || rank(member, *worst) >= own_rank(*worst)) return;
  std::rotate(home.standbys.begin(), worst, worst + 1);
  home.standbys.push_back(member);
  --free_replacements_;
}

}  // namespace shoal::sharding
