#include "cluster/sharding/health/stall_watch.hpp"

#include <algorithm>
#include <utility>

namespace shoal::sharding {

namespace {

// A longer gap between two observations means that the whole process was paused.
constexpr std::int64_t observation_gap_ms_max = 4 * observe_interval_ms;
// The first probation lasts one stall timeout, and the following ones 4, 16 and 64.
constexpr std::int64_t probation_growth = 4;
constexpr std::int64_t probation_timeouts_max = 64;

}  // namespace

bool StallWatch::observe(const Waits& waits, std::int64_t now_ms) {
  if (!awake_since_ms_ || now_ms - now_ms_ > observation_gap_ms_max) awake_since_ms_ = now_ms;
  now_ms_ = now_ms;
  const Fitness fitness_before = fitness_;
  const std::map<ShardKey, Stall> stalled_before = std::exchange(stalled_, {});
  fitness_.stalled = fitness_.suspected = {};
  blame_host(Stall::journal, waits.journal_ms);
  blame_host(Stall::source, waits.source_ms);
  blame_host(Stall::lane, waits.lane_ms);
  for (const auto& [key, entry] : region_.entries()) {
    if (const Stall stall = inspect(waits, entry); stall != Stall::none) stalled_.emplace(key, stall);
  }
  std::erase_if(arrivals_, [this](const auto& each) { return !region_.entries().contains(each.first); });
  for (const auto& [stall, until_ms] : suspected_until_ms_) {
    if (now_ms < until_ms) fitness_.suspected.add(stall);
  }
  follow_probation();
  return fitness_ != fitness_before || stalled_ != stalled_before;
}

bool StallWatch::has_lasted(std::int64_t for_ms, std::int64_t limit_ms) const {
  return std::min(for_ms, now_ms_ - awake_since_ms_.value_or(now_ms_)) >= limit_ms;
}

void StallWatch::blame_host(Stall stall, std::int64_t for_ms) {
  if (for_ms >= timeout_ms_ / 2) suspected_until_ms_[stall] = now_ms_ + timeout_ms_;
  if (has_lasted(for_ms, timeout_ms_)) fitness_.stalled.add(stall);
}

// The lanes see each attempt to open a shard separately, so only the region knows that all of them fail.
Waits::Shard StallWatch::wait_of(const Waits& waits, const Region::Entry& entry) const {
  const auto found = waits.shards.find(entry.shard.key);
  const Waits::Shard wait = found == waits.shards.end() ? Waits::Shard{} : found->second;
  if (wait.stall == Stall::own || wait.stall == Stall::lane || !entry.keeps_failing()) return wait;
  return {Stall::journal, now_ms_ - entry.since_ms};
}

// Whether the shard has stalled on its previous host, and has not run properly since. If it stalls here too,
// the fault is probably in the shard.
bool StallWatch::is_suspect(const Region::Entry& entry, const Waits::Shard& wait) {
  const Home& home = *table_.find(entry.shard.key);
  if (home.cause != Cause::stalled) return false;
  Arrival& arrival = arrivals_[entry.shard.key];
  const bool is_new = std::exchange(arrival.decision, home.owner.decision) != home.owner.decision;
  if (!is_new && now_ms_ >= arrival.cleared_at_ms) return false;
  if (is_new || entry.shard.phase != Phase::open || wait.for_ms >= timeout_ms_ / 2)
    arrival.cleared_at_ms = now_ms_ + timeout_ms_;
  return true;
}

Stall StallWatch::inspect(const Waits& waits, const Region::Entry& entry) {
  const Home* home = table_.find(entry.shard.key);
  if (home == nullptr || home->owner.member != region_.self()) return Stall::none;
  const bool has_log = table_.find(entry.shard.key.type)->spec.has_log();
  Waits::Shard wait = wait_of(waits, entry);
  const bool may_be_at_fault = is_suspect(entry, wait);
  // A module's code also runs outside turns, for example while a log is replayed.
  if (wait.stall == Stall::lane && (may_be_at_fault || entry.shard.phase != Phase::open))
    wait.stall = Stall::own;
  if (has_log && !may_be_at_fault && (wait.stall == Stall::journal || wait.stall == Stall::source))
    blame_host(wait.stall, wait.for_ms);

  // A hung lane uses up the flow-control credit that all lanes of its host share.
  Stall of_host = has_lasted(waits.lane_ms, timeout_ms_) ? Stall::lane : Stall::none;
  if (of_host == Stall::none && has_log && has_lasted(waits.journal_ms, timeout_ms_))
    of_host = Stall::journal;
  if (of_host != Stall::none) return wait.stall == Stall::own ? Stall::own : of_host;
  return has_lasted(wait.for_ms, timeout_ms_) ? wait.stall : Stall::none;
}

bool StallWatch::is_taken(ShardKey key) const {
  const Home* home = table_.find(key);
  return home != nullptr && home->cause == Cause::stalled && home->owner.member != region_.self();
}

void StallWatch::follow_table() {
  has_lost_shard_ |= std::ranges::any_of(stalled_, [this](const auto& each) { return is_taken(each.first); });
}

// The probation runs from the time at which the host has no problem left, and has closed the shards that it
// has lost.
void StallWatch::follow_probation() {
  const bool has_lost = std::exchange(has_lost_shard_, false);
  if (!fitness_.is_on_probation) {
    if (!has_lost) return;
    const std::int64_t longest_ms = probation_timeouts_max * timeout_ms_;
    if (now_ms_ - probation_until_ms_ >= longest_ms) probation_ms_ = 0;
    probation_ms_ = std::clamp(probation_growth * probation_ms_, timeout_ms_, longest_ms);
  }
  const bool is_closing =
      std::ranges::any_of(region_.entries(), [this](const auto& each) { return is_taken(each.first); });
  if (has_lost || is_closing || !fitness_.stalled.is_empty()) probation_until_ms_ = now_ms_ + probation_ms_;
  fitness_.is_on_probation = now_ms_ < probation_until_ms_;
}

}  // namespace shoal::sharding
