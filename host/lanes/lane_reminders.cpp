// The reminders of a lane's shards: with each tick those whose time has come.

#include <algorithm>

#include "host/lanes/lane.hpp"
#include "host/lanes/messages/lane_clock.hpp"

namespace shoal::lanes {

namespace {

constexpr std::size_t reminders_a_tick = 1024;

}  // namespace

// Reminders whose time has come. Each shard has its share of what one tick runs, so that none waits for ever
// behind another one's.
void Lane::run_reminders() {
  if (shards_.durable().empty() || draining_.load(std::memory_order_acquire)) return;
  const TurnBatch batch(*this);
  const std::int64_t now_ms = turn_.abi()->now_ns / ns_per_ms;
  const std::size_t share = std::max<std::size_t>(reminders_a_tick / shards_.durable().size(), 1);
  for (const auto& [key, durable] : shards_.durable()) {
    Shard* shard = durable.shard;
    if (durable.is_closing) continue;
    for (std::size_t ran = 0; ran < share && shard->is_open(); ++ran) {
      if (must_release()) release();
      if (!room().for_own_turn()) return;
      const auto due = shard->journal()->reminders().due(now_ms);
      if (!due) break;
      settle_own(*shard, shard->wakeups().run_reminder(turn_, *due));
    }
  }
}

void Lane::show_reminders() const {
  for (const Type& type : types_) {
    if (type.plan.counters == nullptr) continue;
    std::uint64_t pending = 0;
    for (const auto& shard : shards_.of(type.plan.index)) {
      if (shard != nullptr && shard->is_durable()) pending += shard->journal()->reminders().size();
    }
    type.plan.counters->reminders.store(pending, std::memory_order_relaxed);
  }
}

}  // namespace shoal::lanes
