#pragma once
// Scenarios of sharding: what happens to a simulated cluster, and what must come of it.

#include <cstddef>
#include <cstdint>
#include <ostream>
#include <vector>

#include "tests/sim/sharding/sharding_world.hpp"

namespace shoal::sim::shards {

struct ShardingScenario {
  const char* name;
  Outcome (*run)(std::uint64_t seed, ShardingBug bug);
};

// Faults drawn by seed.
const std::vector<ShardingScenario>& random_runs();
// One course of events each, most of them from other systems' trackers. The seed varies their timing.
const std::vector<ShardingScenario>& stories();
// 200 hosts and 2,000 shards.
Outcome run_large_cluster(std::uint64_t seed);

enum class Journal : std::uint8_t { shared, none };

// Type 0 has no log. With a journal, type 1 has one.
inline Setup setup_of(std::size_t nodes, Journal journal, std::uint64_t seed, ShardingBug bug) {
  Setup setup;
  setup.world.nodes = nodes;
  setup.world.seeds = nodes;
  setup.world.seed = seed;
  setup.world.oracle = Oracle::none;
  setup.world.membership.join.seed_timeout_ms = 2'000;
  setup.sharding.has_journal = journal == Journal::shared;
  setup.types = {{"plain", 12, sharding::Durability::none, "murmur2"}};
  if (journal == Journal::shared)
    setup.types.push_back({"durable", 16, sharding::Durability::state, "crc32"});
  setup.bug = bug;
  return setup;
}

// For googletest: what it is called, not its bytes.
inline void PrintTo(const ShardingScenario& scenario, std::ostream* out) { *out << scenario.name; }

}  // namespace shoal::sim::shards
