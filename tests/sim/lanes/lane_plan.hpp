#pragma once
// What a run of lanes is made of: two types in two shards each, and what happens to their hosts.

#include <array>
#include <cstddef>
#include <cstdint>
#include <ostream>
#include <string>
#include <string_view>

#include "shoal/base/ids.hpp"
#include "tests/modules/fixtures/builds.hpp"
#include "tests/sim/lanes/lane_bugs.hpp"

namespace shoal::sim {

inline constexpr std::uint32_t lane_shards = 2;
inline constexpr std::array<const char*, 2> lane_types = {"diary", "board"};  // `events`, `state`
inline constexpr std::array<const char*, 4> lane_ids = {"a0", "b0", "a1", "b1"};

// An entity's shard is the last digit of its id.
inline std::uint32_t shard_of_id(std::string_view id) {
  return static_cast<std::uint32_t>(id.back() - '0') % lane_shards;
}
// Runs with pipelines have a third type, without a log.
inline std::string name_of_type(std::uint32_t type) {
  return type < lane_types.size() ? lane_types[type] : "script";
}
inline std::string topic_of(std::uint32_t type) { return name_of_type(type) + "s"; }

struct LanePlan {
  std::uint64_t steps = 2'500;
  std::uint32_t hosts = 2;       // at a time
  std::uint32_t starts_max = 8;  // beyond the first one
  bool has_crashes = false;
  bool has_power_failures = false;
  bool has_disk_errors = false;
  bool has_store_errors = false;   // the state store fails, even if the disk does not
  bool has_frozen_clocks = false;  // hosts are suspended: their steady clocks stand
  bool has_failing_turns = false;
  bool has_retried_turns = false;  // handlers throw Retry, before or after they have changed the entity
  bool remakes_topics = false;
  bool has_late_records = false;        // some are stashed by their first turn, which changes the entity
  bool has_early_records = false;       // some find nothing to do, or fail, and would not after the next one
  bool has_last_words = false;          // who stops itself emits in its last turn
  bool has_refusals = false;            // for a while the sink returns permanent errors
  bool has_skips = false;               // it always rejects some emits, and an operator skips them
  bool has_tiny_bounds = false;         // a few bytes of stalled outputs stop a shard
  bool has_dead_letters = false;        // records are refused by their turns, which may change the entity
  bool has_junk = false;                // runs of records and of reliable tells fail
  std::uint32_t rejections_max = 0;     // of the circuit breakers
  bool closes_shards = false;           // hosts close some, and open them again
  bool only_tells = false;              // records do, each; nobody asks, nothing is emitted
  bool has_pipelines = false;           // they are all that clients send
  bool has_floods = false;              // among the pipelines
  bool has_retrying_asks = false;       // likewise
  std::size_t record_bytes = 8 * 1024;  // of a log
  bool has_fragments = false;  // most turns are larger than that, and each fragment is a commit of its own
  std::uint64_t records_max = 60;  // of sources
  std::int64_t lease_ms = 48;
  std::int64_t longer_lease_ms = 0;   // of every other host; 0: all have the same
  std::uint64_t stops_a_pause = 20;   // of a lane, about, if nothing is calm
  std::uint64_t steps_a_drain = 400;  // about, if nothing is calm
  std::uint64_t calm = 1;             // so many times as long nothing happens to hosts
  std::uint64_t segment_bytes = 32 * 1024;
  std::size_t checkpoint_bytes = 2'000;
  bool cuts_replays = false;            // after one record, so that all else may happen in their middle
  std::uint32_t active_max = 0;         // of a type, in all shards; 0: any number
  std::int64_t passivate_after_ms = 0;  // 0: entities stay in memory
  bool has_store = false;               // states of those that leave it are in a state store
  bool is_large = false;  // entities have rows and reminders, which do not fit into memory; requires a store
  bool has_erasures = false;     // further entities are erased and created again
  bool is_exactly_once = false;  // emits and dead letters are sent in transactions
  bool loses_markers = false;    // see MemoryTransactions
  bool replaces_module = false;
  std::uint32_t standbys = 0;  // further hosts that read ahead; they are the next to take the shards
  tests::BuildBug build_bug = tests::BuildBug::none;
  LaneBug bug = LaneBug::none;
  std::ostream* trace = nullptr;
};

}  // namespace shoal::sim
