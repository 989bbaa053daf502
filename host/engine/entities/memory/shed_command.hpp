#pragma once
// The command with which the host limits a lane's active entities under memory pressure, and the lane's
// reply.

#include <cstdint>
#include <optional>

namespace shoal::engine {

struct ShedCommand {
  // Scales the limits. A shard without a limit starts from its number of entities. Nullopt removes them.
  std::optional<double> factor;
  // The lane's entities keep about this much memory, however low the limits are.
  std::uint64_t floor_bytes = 0;
};

// Covers the shards whose types may be passivated under memory pressure.
struct ShedCandidates {
  std::uint64_t entities = 0;
  std::uint64_t reusable_bytes = 0;  // the memory that ended entities have left for new ones
};

}  // namespace shoal::engine
