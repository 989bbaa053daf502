#include "host/features/diagnostics/turn_sampler.hpp"

#include <algorithm>
#include <functional>
#include <iterator>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>

namespace shoal::control {

TurnSampler::TurnSampler(std::vector<const engine::TurnWatch*> watches, std::int64_t window_ms)
    : watches_(std::move(watches)), window_ms_(window_ms), running_(watches_.size()) {}

void TurnSampler::sample(std::int64_t now_ms) {
  const engine::TurnWatch& first = *watches_.front();
  const std::int64_t since_ns = first.store_since_ns();
  if (since_ns == 0 || rounds_.empty() || rounds_.back().store_since_ns != since_ns)
    store_wait_since_ms_ = now_ms;
  while (!rounds_.empty() && rounds_.front().time_ms <= now_ms - window_ms_) rounds_.pop_front();
  Round& round = rounds_.emplace_back(Round{now_ms, {}, since_ns, first.store_ns(), first.store_reads()});
  for (std::size_t thread = 0; thread < watches_.size(); ++thread) {
    const auto turn = watches_[thread]->current();
    if (turn) round.turns.push_back(*turn);
    if (!turn || turn->turn != running_[thread].turn.turn) running_[thread] = {turn.value_or(Turn{}), now_ms};
  }
}

TurnSampler::Profile TurnSampler::profile() const {
  Profile profile;
  std::map<std::tuple<std::uint32_t, std::uint32_t, std::string_view>, EntityShare> shares;
  for (const Round& round : rounds_) {
    const double weight = 1 / static_cast<double>(rounds_.size());
    if (round.store_since_ns != 0) profile.store_share += weight;
    for (const Turn& turn : round.turns) {
      shares.try_emplace({turn.type.value, turn.shard.value, turn.id()}, EntityShare{turn})
          .first->second.share += weight;
      profile.busy += weight;
    }
  }
  for (const auto& [key, share] : shares) profile.entities.push_back(share);
  std::ranges::sort(profile.entities, std::greater(), &EntityShare::share);
  std::ranges::copy_if(running_, std::back_inserter(profile.running),
                       [](const RunningTurn& one) { return one.turn.turn != 0; });
  std::ranges::sort(profile.running, {}, &RunningTurn::since_ms);
  if (rounds_.empty()) return profile;
  const Round& last = rounds_.back();
  profile.store_wait_ms = last.time_ms - store_wait_since_ms_;
  if (const auto reads = static_cast<std::int64_t>(last.store_reads - rounds_.front().store_reads); reads > 0)
    profile.store_read_us = (last.store_ns - rounds_.front().store_ns) / reads / 1'000;
  return profile;
}

}  // namespace shoal::control
