#pragma once
// RolloutProgress: how far this host's shards of one type have applied the type's latest rollout.

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "shoal/base/ids.hpp"

namespace shoal::lanes {

struct RolloutProgress {
  static constexpr std::size_t stuck_listed_max = 20;

  // The totals start when the generation reaches the lanes.
  struct Generation {
    std::uint64_t entities = 0;
    std::uint64_t turns = 0;
    std::uint64_t failed_turns = 0;
  };
  // An entity that can't switch. The id is empty for a shard that can't write its checkpoint.
  struct Stuck {
    std::string id;
    std::string reason;
  };

  void add_stuck(const std::vector<Stuck>& more) {
    for (const Stuck& one : more) {
      if (stuck.size() < stuck_listed_max) stuck.push_back(one);
    }
  }

  // Every lane runs the last rollout. Until then the other members describe only those that do.
  bool is_applied = false;
  Generation old_type;
  Generation new_type;
  // The next three apply to the stage `switching`. This one counts the local shards that still have entities
  // to switch, or a log to replay or checkpoint.
  std::uint32_t switching_shards = 0;
  // Shards in which every entity is on the generation of its id. At share 0 or 100 a durable one has also
  // committed a checkpoint that needs no other generation, which stays true wherever it moves.
  std::vector<ShardId> finished_shards;
  std::uint64_t stuck_count = 0;
  std::vector<Stuck> stuck;  // at most `stuck_listed_max`
};

}  // namespace shoal::lanes
