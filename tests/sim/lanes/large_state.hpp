#pragma once
// These settings make the few rows and entities of a simulation behave like state that is larger than memory.

#include <cstdint>
#include <memory>
#include <ostream>

#include "host/engine/context/lane_options.hpp"
#include "host/engine/shard_tables/row_budget.hpp"

namespace shoal::sim {

inline std::shared_ptr<engine::RowBudget> budget_of_ten_rows() {
  return std::make_shared<engine::RowBudget>(900);
}

// Shards forget their stored ids, and write a light checkpoint every few records.
inline void shrink_memory(engine::LaneOptions& options) {
  options.stored_id_bytes_max = 1;
  options.light_checkpoint_bytes = 300;
}

// Counts how often runs have relied on the state store. "Resumed" means started at a light checkpoint.
struct StoreCoverage {
  void operator+=(const StoreCoverage& other) {
    row_hits += other.row_hits;
    light_checkpoints += other.light_checkpoints;
    resumed_recoveries += other.resumed_recoveries;
    resumed_standbys += other.resumed_standbys;
    resumed_reloads += other.resumed_reloads;
  }
  bool operator==(const StoreCoverage&) const = default;
  friend std::ostream& operator<<(std::ostream& to, const StoreCoverage& counts) {
    return to << counts.row_hits << " reads of evicted rows, " << counts.light_checkpoints
              << " light checkpoints; resumed: " << counts.resumed_recoveries << " recoveries, "
              << counts.resumed_standbys << " standbys, " << counts.resumed_reloads << " reloads";
  }
  bool has_recoveries() const { return row_hits > 0 && light_checkpoints > 0 && resumed_recoveries > 0; }
  bool is_complete() const { return has_recoveries() && resumed_standbys > 0 && resumed_reloads > 0; }

  std::uint64_t row_hits = 0;
  std::uint64_t light_checkpoints = 0;
  std::uint64_t resumed_recoveries = 0;
  std::uint64_t resumed_standbys = 0;
  std::uint64_t resumed_reloads = 0;
};

}  // namespace shoal::sim
