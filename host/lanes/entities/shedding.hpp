#pragma once
// Shedding: one lane's part in relieving memory pressure. It takes a census of its entities' idle times, and
// then passivates the chosen ones. Both run in bounded steps, so that they do not stall the lane.
//
// Owned and used by one lane. A new command replaces one that is in progress, whose `done` is then never
// called.

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "host/lanes/entities/shard.hpp"
#include "host/lanes/eviction/idle_census.hpp"
#include "host/lanes/messages/lane_clock.hpp"

namespace shoal::lanes {

struct ShedCandidates {
  IdleCensus idle;
  std::uint64_t reusable_bytes = 0;  // of ended entities, in the same shards
};

class Shedding {
 public:
  using OnCensus = std::function<void(const ShedCandidates&)>;
  // passivated entities by type
  using Shed = std::function<void(const std::map<TypeNumber, std::uint64_t>&)>;

  // The limits of one step: entities scanned, entities passivated, and time spent passivating.
  static constexpr std::uint32_t scanned_at_once = 262'144;
  static constexpr std::uint32_t shed_at_once = 4'096;
  static constexpr std::int64_t step_ns_max = 5'000'000;

  // Both start with the next step. `shards` outlive the steps.
  void count(std::vector<Shard*> shards, std::uint32_t now_tick, OnCensus done);
  void shed(std::vector<Shard*> shards, const ShedCommand& command, Shed done);

  // Removes a closed shard from the command in progress.
  void forget(const Shard& shard);
  // Runs one step of the command in progress.
  void step(Turn& turn, const LaneClock& clock);

 private:
  void count_step();
  void shed_step(Turn& turn, const LaneClock& clock);
  // Returns the blocks of the current shard, or null after the last shard.
  const IdleSweep* at_hand();
  // Whether an entity with that idle time is to be passivated.
  bool takes(std::uint32_t idle_ticks);

  std::vector<Shard*> shards_;
  std::size_t next_shard_ = 0;
  std::uint32_t next_block_ = 0;
  ShedCommand command_;
  ShedCandidates candidates_;
  std::map<TypeNumber, std::uint64_t> shed_;
  OnCensus on_census_;  // empty: no census is in progress
  Shed on_shed_;        // empty: nothing is being passivated
};

}  // namespace shoal::lanes
