#include "cluster/sharding/protocol/region.hpp"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::sharding {

namespace {

constexpr std::int64_t pause_ms_min = 50;
constexpr std::int64_t pause_ms_max = 5'000;
// The limit per report. Further shards are reported as closing until the table has accepted these handovers.
constexpr std::size_t handover_bytes_of_a_report = 64 * 1024;

bool is_running(Phase phase) { return phase <= Phase::closing; }

}  // namespace

bool Region::Entry::keeps_failing() const {
  return (shard.phase == Phase::opening || shard.phase == Phase::waiting) && pause_ms >= 4 * pause_ms_min;
}

Region::Entry& Region::running(ShardKey key) {
  const auto found = entries_.find(key);
  SHOAL_ASSERT(found != entries_.end() && is_running(found->second.shard.phase));
  ++revision_;
  return found->second;
}

void Region::opened(ShardKey key) {
  Entry& entry = running(key);
  if (entry.shard.phase == Phase::opening) entry.shard.phase = Phase::open;
}

void Region::found_state_version(ShardKey key, std::uint32_t version) {
  running(key).shard.state_version = version;
}

Region::Entry& Region::end(ShardKey key, Phase phase) {
  Entry& entry = running(key);
  entry.shard.phase = phase;
  due_.insert(key);
  return entry;
}

void Region::closed(ShardKey key, std::string handover) {
  Entry& entry = end(key, Phase::closed);
  if (handover.size() <= handover_bytes_max) entry.shard.handover = std::move(handover);
}

void Region::lost(ShardKey key, std::int64_t now_ms) {
  const bool was_open = running(key).shard.phase == Phase::open;
  Entry& entry = end(key, Phase::waiting);
  // The backoff also keeps growing for a shard that is lost soon after each open.
  if (was_open && now_ms - entry.since_ms > 2 * pause_ms_max) entry.pause_ms = 0;
  if (was_open) entry.since_ms = now_ms;
  entry.pause_ms = std::clamp(2 * entry.pause_ms, pause_ms_min, pause_ms_max);
  entry.retry_ms = now_ms + entry.pause_ms;
}

void Region::refused(ShardKey key, Decision standing) { end(key, Phase::refused).shard.standing = standing; }

void Region::follow(const Update& update) {
  if (update.is_whole() || !update.types.empty() || !update.deployments.empty()) return mark_all();
  for (const auto& [key, home] : update.homes) {
    if (home.owner.member == self_ || home.former.member == self_ || entries_.contains(key)) due_.insert(key);
  }
}

void Region::set_followed(Followed followed) {
  if (followed == followed_) return;
  followed_ = std::move(followed);
  mark_all();
}

const DeploymentVersion* Region::outdated_deployment(TypeNumber type) const {
  const auto followed = followed_.find(type);
  const HomeTable::Type* known = table_.find(type);
  if (followed == followed_.end() || known == nullptr) return nullptr;
  return table_.is_ahead_of(followed->second, known->spec.name) ? &followed->second : nullptr;
}

void Region::set_definitions(Definitions definitions) {
  if (definitions == definitions_) return;
  definitions_ = std::move(definitions);
  ++revision_;
  mark_all();
}

bool Region::is_barred(TypeNumber type) const {
  const HomeTable::Type* known = table_.find(type);
  if (known == nullptr) return false;
  const auto own = definitions_.find(type);
  return known->barrier.exists() || (own != definitions_.end() && own->second != known->spec.definition);
}

void Region::stop_opening() {
  if (std::exchange(opens_, false)) mark_all();
}

void Region::close_all() {
  opens_ = false;
  if (!std::exchange(closes_all_, true)) mark_all();
}

void Region::mark_all() {
  for (const auto& [key, entry] : entries_) due_.insert(key);
  for (const auto& [number, type] : table_.types()) {
    for (std::uint32_t shard = 0; shard < type.homes.size(); ++shard) {
      const Home& home = type.homes[shard];
      if (home.owner.member == self_ || home.former.member == self_) due_.insert({number, ShardId{shard}});
    }
  }
}

// A stall outlasts the move that it has called off, so that the shard is not chosen again.
void Region::observe_pools(const std::map<ShardKey, std::int64_t>& oldest_turns_ms, std::int64_t now_ms,
                           std::int64_t hang_ms) {
  for (const auto& [key, oldest_ms] : oldest_turns_ms) {
    const auto found = entries_.find(key);
    if (found == entries_.end() || found->second.shard.phase != Phase::open) continue;
    Entry& entry = found->second;
    entry.has_pool = true;
    if (entry.drain == Drain::waits) entry.drain_ms = std::min(entry.drain_ms, now_ms);
    if (entry.drain_ms == never_ms) continue;
    const bool has_drained = oldest_ms > entry.drain_ms;
    const Stall stall = !has_drained && now_ms - oldest_ms >= hang_ms ? Stall::own : Stall::none;
    if (std::exchange(entry.shard.stall, stall) != stall) ++revision_;
    if (!has_drained) continue;
    entry.drain_ms = never_ms;
    if (entry.drain == Drain::waits) entry.drain = Drain::ended;
    due_.insert(key);
  }
}

bool Region::is_draining() const {
  return std::ranges::any_of(entries_, [](const auto& each) {
    return each.second.drain == Drain::waits && each.second.shard.phase == Phase::open;
  });
}

void Region::step(std::int64_t now_ms, Outputs& outputs) {
  if (now_ms >= retry_ms_) {
    retry_ms_ = never_ms;
    for (const auto& [key, entry] : entries_) {
      if (entry.shard.phase == Phase::waiting) due_.insert(key);
    }
  }
  if (due_.empty()) return;
  ++revision_;
  for (const ShardKey key : due_) reconcile(key, now_ms, outputs);
  due_.clear();
}

void Region::reconcile(ShardKey key, std::int64_t now_ms, Outputs& outputs) {
  const auto found = entries_.find(key);
  Entry* entry = found == entries_.end() ? nullptr : &found->second;
  if (entry != nullptr && is_running(entry->shard.phase)) return reconcile_running(*entry, now_ms, outputs);
  const Home* home = table_.find(key);
  if (!opens_ || home == nullptr || home->owner.member != self_ || home->former.exists() ||
      is_barred(key.type)) {
    if (entry == nullptr) return;
    // The entry is kept, because the coordinator assumes that a former owner that does not report a shard
    // never opened it.
    if (home != nullptr &&
        (home->former.member == self_ || home->owner == Owner{self_, entry->shard.decision})) {
      entry->shard.phase = Phase::closed;
    } else {
      entries_.erase(found);
    }
    return;
  }
  if (outdated_deployment(key.type) != nullptr) return;
  const bool is_again = entry != nullptr && entry->shard.decision == home->owner.decision;
  if (is_again && entry->shard.phase == Phase::refused) return;
  if (is_again && entry->shard.phase == Phase::waiting && now_ms < entry->retry_ms) {
    retry_ms_ = std::min(retry_ms_, entry->retry_ms);
    return;
  }
  // A handover holds the source positions from before the first open, so it is not reused for a retry.
  std::string handover = is_again ? "" : home->handover;
  if (!is_again) entry = &(entries_[key] = Entry{.shard = {}, .since_ms = now_ms});
  const std::uint32_t state_version = std::max(entry->shard.state_version, home->state_version);
  entry->shard = {key, home->owner.decision, Phase::opening, state_version, {}, {}};
  outputs.shards.push_back(
      {ShardCommand::Kind::open, key, home->owner.decision, std::move(handover), home->state_version});
}

// A shard with a log that gets a new decision for this host may have run elsewhere meanwhile. It is closed,
// and claims its log again.
void Region::reconcile_running(Entry& entry, std::int64_t now_ms, Outputs& outputs) {
  LocalShard& shard = entry.shard;
  if (shard.phase == Phase::closing) return;
  const Home* home = table_.find(shard.key);
  if (!closes_all_ && home != nullptr && home->owner.member == self_ && !is_barred(shard.key.type)) {
    if (!table_.find(shard.key.type)->spec.has_log()) shard.decision = home->owner.decision;
    entry.drain = Drain::none;
    if (shard.decision == home->owner.decision) return;
  }
  if (entry.has_pool && shard.phase == Phase::open && entry.drain != Drain::ended && !closes_all_ &&
      home != nullptr && home->may_be_called_off()) {
    entry.drain = Drain::waits;
    return;
  }
  shard.stall = Stall::none;
  shard.phase = Phase::closing;
  entry.since_ms = now_ms;
  outputs.shards.push_back({ShardCommand::Kind::close, shard.key, {}, {}});
}

std::vector<LocalShard> Region::report() const {
  std::vector<LocalShard> shards;
  shards.reserve(entries_.size());
  std::size_t handover_bytes = 0;
  for (const auto& [key, entry] : entries_) {
    LocalShard& shard = shards.emplace_back(entry.shard);
    handover_bytes += shard.handover.size();
    if (shard.handover.empty() || handover_bytes <= handover_bytes_of_a_report) continue;
    shard.phase = Phase::closing;
    shard.handover.clear();
  }
  return shards;
}

bool Region::has_running_shards() const {
  return std::ranges::any_of(entries_, [](const auto& each) { return is_running(each.second.shard.phase); });
}

bool Region::has_running_shards(TypeNumber type) const {
  return std::any_of(entries_.lower_bound({type, ShardId{0}}),
                     entries_.upper_bound({type, ShardId{UINT32_MAX}}),
                     [](const auto& each) { return is_running(each.second.shard.phase); });
}

}  // namespace shoal::sharding
