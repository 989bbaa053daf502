#include "cluster/sharding/coordinator/warm_ups.hpp"

#include <algorithm>
#include <utility>

namespace shoal::sharding {

namespace {

// A reader that does not gain on the log gets the shard only if it has reported progress this recently.
constexpr std::int64_t recent_progress_ms = 1'000;

}  // namespace

void WarmUps::begin(std::int64_t now_ms) {
  now_ms_ = now_ms;
  wakeup_ms_ = known_.backoffs.next_end_ms(now_ms);
  std::erase_if(entries_, [this](const auto& each) {
    const Home* home = known_.table.find(each.first);
    return home == nullptr || home->warm_up.decision != each.second.decision;
  });
}

// The result includes the shard itself.
std::vector<ShardKey> WarmUps::colocated_on_same_host(ShardKey key) const {
  const std::vector<TypeNumber> anchors = known_.anchors_of(key.type);
  const TypeNumber root = anchors.empty() ? key.type : anchors.back();
  std::vector<TypeNumber> types = known_.colocated_with(root);
  types.push_back(root);
  std::vector<ShardKey> keys{key};
  for (const TypeNumber type : types) {
    const Home* home = known_.table.find({type, key.shard});
    if (type != key.type && home != nullptr && home->owner.member == known_.table.find(key)->owner.member)
      keys.push_back({type, key.shard});
  }
  return keys;
}

// Waiting is useful only while the shard works at its home, and a leaving home has the time for it.
bool WarmUps::shortens_pause(ShardKey key, Uid member) const {
  if (known_.config.warm_up_ms == 0 || !known_.reads_ahead(member, key.type)) return false;
  const Home& home = *known_.table.find(key);
  const Report* report = known_.report_of(home.owner.member);
  if (report == nullptr) return false;
  if (known_.member_list.is_leaving(home.owner.member) && !report->allows_warm_up) return false;
  const LocalShard* there = report->find(key);
  if (!is_open_at(home, there) || there->stall != Stall::none) return false;
  // After a rollback, a log may have states that no member can read. A reader would never get past them.
  return there->state_version <= known_.report_of(member)->find(key.type)->state_version;
}

// A leaving host does not wait again for a member that has just failed.
bool WarmUps::is_needed(ShardKey key, Uid member) const {
  if (known_.member_list.is_leaving(known_.table.find(key)->owner.member) &&
      known_.backoffs.has(member, now_ms_))
    return false;
  return std::ranges::any_of(colocated_on_same_host(key),
                             [&](ShardKey each) { return shortens_pause(each, member); });
}

WarmUps::Outcome WarmUps::outcome_of(ShardKey key) {
  const Uid member = known_.table.find(key)->warm_up.member;
  Outcome outcome = Outcome::ready;
  for (const ShardKey each : colocated_on_same_host(key)) {
    const WarmUp& warm_up = known_.table.find(each)->warm_up;
    if (warm_up.member == member && shortens_pause(each, member))
      outcome = std::max(outcome, own_outcome_of(each, warm_up));
  }
  return outcome;
}

// Only a report from after the start of the warm-up shows that the member is still working.
WarmUps::Outcome WarmUps::own_outcome_of(ShardKey key, const WarmUp& warm_up) {
  Entry& entry = entries_.try_emplace(key, Entry{warm_up.decision, now_ms_, now_ms_}).first->second;
  const Report& report = *known_.report_of(warm_up.member);
  const LocalReader* reader = report.version >= warm_up.decision ? report.find_reader(key) : nullptr;
  const ReaderState state = reader == nullptr ? ReaderState::starting : reader->state;
  if (state == ReaderState::caught_up) {
    entry.progressed_ms = now_ms_;
    known_.backoffs.succeeded(warm_up.member);
    return Outcome::ready;
  }
  const bool is_reading = reader != nullptr && state == ReaderState::catching_up;
  if (is_reading) {
    if (!entry.lag_bytes) entry.earlier_lag_bytes = reader->lag_bytes;
    const std::uint64_t before =
        std::exchange(entry.lag_bytes, reader->lag_bytes).value_or(reader->lag_bytes);
    if (before != reader->lag_bytes) entry.progressed_ms = now_ms_;
    if (now_ms_ >= entry.period_began_ms + known_.config.warm_up_ms &&
        reader->lag_bytes < entry.earlier_lag_bytes) {
      entry.period_began_ms = now_ms_;
      entry.earlier_lag_bytes = reader->lag_bytes;
    }
  }
  const std::int64_t due_ms = entry.period_began_ms + known_.config.warm_up_ms;
  const std::int64_t active_ms = entry.progressed_ms.value_or(entry.started_ms);
  if (now_ms_ >= due_ms && is_reading && entry.progressed_ms && now_ms_ - active_ms < recent_progress_ms)
    return Outcome::ready;
  const std::int64_t stalled_ms = active_ms + known_.config.stall_timeout_ms();
  if (now_ms_ >= stalled_ms) {
    known_.backoffs.failed(warm_up.member, now_ms_);
    return Outcome::failed;
  }
  wakeup_ms_ = std::min({wakeup_ms_, stalled_ms, now_ms_ < due_ms ? due_ms : never_ms});
  return Outcome::pending;
}

}  // namespace shoal::sharding
