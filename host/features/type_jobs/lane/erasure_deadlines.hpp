#pragma once
// ErasureDeadlines requests the checkpoints that remove erased entities from the shards' logs within their
// types' `erase_within`. ../README.md has the rules. [lane]

#include <cstdint>
#include <string>

#include "host/engine/context/lane_context.hpp"
#include "host/engine/context/lane_part.hpp"

namespace shoal::engine {

inline constexpr cluster::Version erasure_remains_version = 4;  // adds the annotation `remains`

class ErasureDeadlines : public LanePart {
 public:
  explicit ErasureDeadlines(LaneContext& ctx) : ctx_(ctx) {}

  // These functions require an open, durable shard.
  // Returns true if the log no longer has the entities that were erased up to the record `through`.
  // Otherwise it requests a checkpoint, and must be called again.
  static bool purge(const Shard& shard, journal::Sequence through);
  bool is_overdue(const Shard& shard) const;
  // Why the shard writes no checkpoint until an operator acts, or else empty.
  static std::string obstacle(const Shard& shard);

  void tick() override;

 private:
  std::int64_t unix_ms() const { return (ctx_.steady_ns() + ctx_.wall_clock_ahead_ns) / ns_per_ms; }

  LaneContext& ctx_;
};

}  // namespace shoal::engine
