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
  while (!rounds_.empty() && rounds_.front().time_ms <= now_ms - window_ms_) rounds_.pop_front();
  Round& round = rounds_.emplace_back(Round{now_ms});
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
  return profile;
}

}  // namespace shoal::control
