#pragma once
// Lets the few shards of a simulated lane sleep, and checks that none of them has work meanwhile.

#include <cstdint>
#include <string>

#include "host/engine/context/idle_shards.hpp"
#include "host/engine/lane.hpp"

namespace shoal::sim {

// Every other host gets no full ticks, which would hide work that its other ticks have missed.
inline void let_shards_sleep(engine::LaneOptions& options, std::uint64_t host) {
  if (host % 2 == 0) options.full_tick_interval = UINT32_MAX;
}

inline std::uint64_t sleepers_checked = 0;

// Names a sleeping shard that has work before it wakes. The result is empty if there is none.
inline std::string sleeper_with_work(const engine::Lane& lane) {
  engine::LaneContext& ctx = lane.core().ctx;
  for (const engine::LaneType& type : ctx.shards.types()) {
    for (const auto& shard : type.shards) {
      const std::int64_t wake_ms = shard == nullptr ? 0 : type.wake_ms[shard->id().value];
      if (wake_ms <= engine::LaneType::unused || (!shard->is_durable() && shard->is_suspended())) continue;
      ++sleepers_checked;
      if (engine::idle_until_ms(ctx, *shard, wake_ms) < wake_ms)
        return "shard " + std::to_string(shard->id().value) + " of " + type.name->name + " sleeps with work";
    }
  }
  return "";
}

}  // namespace shoal::sim
