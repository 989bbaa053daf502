#pragma once
// Shedding relieves memory pressure by passivating entities of one lane. It has two commands: `count` takes a
// census of the entities' idle times, and `shed` passivates the entities that were chosen from the census.
// Both commands run in bounded steps, so that they do not stall the lane.
//
// The lane owns and uses the object. A new command replaces the command in progress, whose `done` callback is
// then never called.

#include <cstdint>
#include <functional>
#include <map>
#include <vector>

#include "host/engine/entities/shard.hpp"
#include "host/engine/eviction/idle_census.hpp"
#include "host/engine/messages/lane_clock.hpp"

namespace shoal::engine {

struct ShedCandidates {
  IdleCensus idle;
  std::uint64_t reusable_bytes = 0;  // the memory that ended entities have left in the same shards
};

class Shedding {
 public:
  using OnCensus = std::function<void(const ShedCandidates&)>;
  // Receives the number of passivated entities for each type.
  using Shed = std::function<void(const std::map<TypeNumber, std::uint64_t>&)>;

  // The limits of one step: entities scanned, entities passivated, and time spent passivating.
  static constexpr std::uint32_t scanned_at_once = 262'144;
  static constexpr std::uint32_t shed_at_once = 4'096;
  static constexpr std::int64_t step_ns_max = 5'000'000;

  // Both commands start with the next `step`. The shards must outlive the command's steps.
  void count(std::vector<Shard*> shards, std::uint32_t now_tick, OnCensus done);
  void shed(std::vector<Shard*> shards, const ShedCommand& command, Shed done);

  // Removes a closed shard from the command in progress.
  void forget(const Shard& shard);
  // Runs one step of the command in progress.
  void step(Turn& turn, const LaneClock& clock);

 private:
  void count_step();
  void shed_step(Turn& turn, const LaneClock& clock);
  // Returns the idle times of the current shard's entities, or null after the last shard.
  const IdleSweep* at_hand();
  // Whether an entity with that idle time is to be passivated.
  bool takes(std::uint32_t idle_ticks);

  std::vector<Shard*> shards_;
  std::size_t next_shard_ = 0;
  std::uint32_t next_block_ = 0;
  ShedCommand command_;
  ShedCandidates candidates_;
  std::map<TypeNumber, std::uint64_t> shed_;
  OnCensus on_census_;  // empty unless a census is in progress
  Shed on_shed_;        // empty unless entities are being passivated
};

}  // namespace shoal::engine
