#include "cluster/sharding/health/clock_watch.hpp"

#include <algorithm>
#include <cstdlib>
#include <utility>
#include <vector>

namespace shoal::sharding {

void ClockWatch::take(Uid from, const Message& message) {
  if (const auto* query = std::get_if<ClockQuery>(&message)) {
    peers_[from].query = *query;
    has_work_ = true;
  } else if (const auto* reply = std::get_if<ClockReply>(&message)) {
    peers_[from].reply = *reply;
    has_work_ = true;
  }
}

void ClockWatch::step(Uid coordinator, Now now, Outputs& outputs) {
  if (std::exchange(coordinator_, coordinator) != coordinator && !peers_.empty()) has_work_ = true;
  if (!std::exchange(has_work_, false)) return;
  const auto has_ended = [this](const auto& each) { return !member_list_.is_living(each.first); };
  std::erase_if(peers_, has_ended);
  std::erase_if(skewed_, has_ended);
  // If this host's clock jumps, the readings are renewed first: the machine may have been suspended, or all
  // clocks may have been set.
  const std::int64_t offset_ms = static_cast<std::int64_t>(now.wall_ms) - now.ms;
  if (std::abs(offset_ms - own_offset_ms_.value_or(offset_ms)) > precision_ms) {
    for (auto& [member, peer] : peers_) peer = {};
    judge_from_ms_ = now.ms + precision_ms;
  }
  own_offset_ms_ = offset_ms;
  for (const auto& [member, entry] : member_list_.entries()) {
    if (member != member_list_.self() && entry.presence == Presence::reachable)
      exchange(member, now, outputs);
  }
  if (now.ms >= judge_from_ms_) judge(offset_ms);
}

void ClockWatch::exchange(Uid member, Now now, Outputs& outputs) {
  Peer& peer = peers_[member];
  // The coordinator acts on skew, and decides between two medians.
  const bool is_followed_closely = member == coordinator_ || member_list_.self() == coordinator_;
  const std::int64_t others = std::ssize(peers_) - 1;
  if (const auto reply = std::exchange(peer.reply, std::nullopt)) {
    const auto round_trip_ms = static_cast<std::int64_t>(static_cast<std::uint64_t>(now.ms) - reply->sent_ms);
    if (round_trip_ms >= 0 && round_trip_ms <= precision_ms) {
      peer.offset_ms = static_cast<std::int64_t>(reply->wall_ms) + round_trip_ms / 2 - now.ms;
      peer.query_due_ms =
          now.ms + query_interval_ms * (is_followed_closely ? 1 : 1 + others / peers_per_interval);
    }
  }
  if (const auto query = std::exchange(peer.query, std::nullopt)) {
    outputs.sends.push_back({{member}, ClockReply{query->sent_ms, now.wall_ms}});
    // A member that has just started is queried at once, so that its clock is known before it gets shards.
    if (!std::exchange(peer.has_queried, true) && !peer.offset_ms) peer.query_due_ms = now.ms;
  }
  if (now.ms < peer.query_due_ms) return;
  peer.query_due_ms = now.ms + precision_ms;
  outputs.sends.push_back({{member}, ClockQuery{static_cast<std::uint64_t>(now.ms)}});
}

void ClockWatch::judge(std::int64_t own_offset_ms) {
  std::map<Uid, std::int64_t> offsets{{member_list_.self(), own_offset_ms}};
  std::vector<std::int64_t> sorted{own_offset_ms};
  for (const auto& [member, peer] : peers_) {
    if (!peer.offset_ms) continue;
    offsets[member] = *peer.offset_ms;
    sorted.push_back(*peer.offset_ms);
  }
  if (!offsets.contains(coordinator_)) return;
  std::ranges::sort(sorted);
  const std::int64_t median_ms =
      std::clamp(offsets.at(coordinator_), sorted[(sorted.size() - 1) / 2], sorted[sorted.size() / 2]);
  for (const auto& [member, offset_ms] : offsets) {
    const std::int64_t skew_ms = offset_ms - median_ms;
    // The hysteresis keeps a clock near the limit from moving shards back and forth.
    const auto known = skewed_.find(member);
    if (known != skewed_.end() && std::abs(skew_ms - known->second) <= precision_ms) continue;
    skewed_.erase(member);
    if (std::abs(skew_ms) > skew_ms_max) skewed_[member] = skew_ms;
  }
}

}  // namespace shoal::sharding
