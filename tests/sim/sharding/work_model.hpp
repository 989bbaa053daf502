#pragma once
// WorkModel: the counters of work that the hosts of a world read.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "tests/sim/sharding/sharding_world.hpp"

namespace shoal::sim::shards {

// What a shard takes now, in microseconds of a lane's time a second.
using WorkOf = std::function<std::uint32_t(ShardKey)>;

// This incarnation of the host measures from now on, at each interval. A counter begins when its shard opens.
inline void keep_measuring(ShardingWorld& hosts, std::size_t node, WorkOf work_of, std::int64_t delay_ms = 0,
                           std::map<std::uint64_t, std::uint64_t> counters_ns = {}) {
  const std::int64_t last_ms = hosts.world().clock_ms(node);
  hosts.after(node, delay_ms,
              [&hosts, node, last_ms, work_of = std::move(work_of),
               counters_ns = std::move(counters_ns)](sharding::Sharding& sharding) mutable {
                const std::int64_t now_ms = hosts.world().clock_ms(node);
                sharding::Measures measures{.memory_bytes = 1U << 30U, .memory_bytes_max = 0};
                for (const auto& [key, shard] : hosts.shards(node)) {
                  std::uint64_t& counter_ns = counters_ns[shard.opening];
                  counter_ns += work_of(key) * static_cast<std::uint64_t>(now_ms - last_ms);
                  measures.shards.push_back({key, counter_ns, 1U << 20U, 1U << 20U});
                }
                sharding.measure(measures, now_ms);
                keep_measuring(hosts, node, std::move(work_of), sharding::measure_interval_ms,
                               std::move(counters_ns));
              });
}

}  // namespace shoal::sim::shards
