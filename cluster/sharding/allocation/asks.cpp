#include "cluster/sharding/allocation/asks.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "cluster/sharding/allocation/least_shards.hpp"

namespace shoal::sharding {

namespace {

// The host kills a strategy after `plan_timeout_ms`. This is the extra time for starting the strategy and
// reporting the result.
constexpr std::int64_t host_timeout_ms = 15'000;

}  // namespace

void Asks::ask(const Choice& choice, AllocationView view, Now now, Done done) {
  if (choice.is_built_in()) {
    const Result<std::uint32_t> threshold = threshold_of(choice);
    return done(view,
                threshold ? least_shards(view, threshold.value())
                          : AllocationAnswer::dropped(AllocationFault::settings, threshold.error().message),
                now);
  }
  if (known_.strategy_of(known_.member_list.self(), choice.strategy) == nullptr) {
    return done(
        view,
        AllocationAnswer::dropped(AllocationFault::missing,
                                  fmt::format("it is not loaded on the coordinator: load its module on {}",
                                              listed(known_.lacking(choice)))),
        now);
  }
  under_way_.emplace(choice.strategy, UnderWay{{AskId{++last_id_}, choice, std::move(view)},
                                               now.ms + known_.config.plan_timeout_ms + host_timeout_ms,
                                               std::move(done)});
}

void Asks::answered(AskId id, AllocationAnswer answer) {
  const auto found = std::ranges::find(under_way_, id, [](const auto& each) { return each.second.ask.id; });
  if (found != under_way_.end()) found->second.answer = std::move(answer);
}

bool Asks::finish(Now now) {
  const auto is_over = [&](const auto& each) {
    return each.second.answer || now.ms >= each.second.deadline_ms;
  };
  bool has_finished = false;
  for (auto over = std::ranges::find_if(under_way_, is_over); over != under_way_.end();
       over = std::ranges::find_if(under_way_, is_over)) {
    UnderWay ended = std::move(under_way_.extract(over).mapped());
    AllocationAnswer answer = checked(
        ended.ask.view,
        std::move(ended.answer)
            .value_or(AllocationAnswer::dropped(AllocationFault::timeout, "its process did not respond")));
    for (auto& [shard, reason] : answer.reasons)
      reason.resize(std::min(reason.size(), allocation_reason_bytes_max));
    ended.done(ended.ask.view, std::move(answer), now);
    has_finished = true;
  }
  return has_finished;
}

void Asks::send(Outputs& outputs) {
  for (auto& [strategy, each] : under_way_) {
    if (!std::exchange(each.is_sent, true)) outputs.asks.push_back(each.ask);
  }
}

std::int64_t Asks::wakeup_ms() const {
  std::int64_t wakeup_ms = never_ms;
  for (const auto& [strategy, each] : under_way_) wakeup_ms = std::min(wakeup_ms, each.deadline_ms);
  return wakeup_ms;
}

}  // namespace shoal::sharding
