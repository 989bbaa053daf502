#pragma once
// What the world of lanes is run with: the plan of a seed.

#include <cstdint>
#include <optional>
#include <ostream>

#include "tests/sim/lanes/diary_module.hpp"
#include "tests/sim/lanes/lane_world.hpp"

namespace shoal::sim {

inline constexpr std::uint64_t lane_seeds_of_a_bug = 4'000;

std::uint64_t lane_seeds_of_a_run();
std::uint64_t lane_seeds_to_replay();

LaneTypes diary_types(const modules::Registry& module = plain_diary());
// `trace` gets what happens.
LaneRun run_lanes(std::uint64_t seed, LaneBug bug, std::ostream* trace = nullptr);
// The same plan without the bug it was made for.
LaneRun run_lanes_without_bug(std::uint64_t seed, LaneBug bug);
// Hosts also close shards, and open them again.
LaneRun run_lanes_that_close(std::uint64_t seed, std::ostream* trace = nullptr);
// Further entities are erased and created again meanwhile.
LaneRun run_lane_erasures(std::uint64_t seed, LaneBug bug, std::ostream* trace = nullptr);
// The types have exactly-once output.
LaneRun run_lane_transactions(std::uint64_t seed, LaneBug bug, std::ostream* trace = nullptr);
// The same with brokers that lose transaction markers.
LaneRun run_lane_lost_markers(std::uint64_t seed, LaneBug bug, std::ostream* trace = nullptr);
// Handlers throw Retry.
LaneRun run_lane_retried_turns(std::uint64_t seed, LaneBug bug, std::ostream* trace = nullptr);
// The sink always rejects some emits, and an operator skips them. Every other seed has exactly-once output.
LaneRun run_lane_skips(std::uint64_t seed, std::ostream* trace = nullptr);
// The sink often rejects everything, and the bounds are tiny.
LaneRun run_lane_stalls(std::uint64_t seed, LaneBug bug, std::ostream* trace = nullptr);
// Two rejections open a shard's circuit breaker. Every fifth seed has pipelines, and the others have junk.
LaneRun run_lane_breakers(std::uint64_t seed, LaneBug bug, std::ostream* trace = nullptr);
// Clients send pipelines; with `LaneBug::none` unless one is planted.
LaneRun run_lane_pipelines(std::uint64_t seed, LaneBug bug, std::ostream* trace = nullptr);
// Most asks of durable entities have `retry_for`. Every fifth seed also replaces the module.
LaneRun run_lane_retries(std::uint64_t seed, LaneBug bug, std::ostream* trace = nullptr);
// Some pipelines send more than blocks a shard.
LaneRun run_lane_floods(std::uint64_t seed, std::ostream* trace = nullptr);
// The module is replaced again and again. Every fourth seed has pipelines.
LaneRun run_lane_replacements(std::uint64_t seed, LaneBug bug, tests::BuildBug build_bug,
                              std::ostream* trace = nullptr);
// Hosts read ahead before they take the shards. The seeds take turns at all the kinds of run above.
LaneRun run_lane_standbys(std::uint64_t seed, LaneBug bug, std::ostream* trace = nullptr);
// Most turns and checkpoints span several log records. Every other seed has standbys.
LaneRun run_lane_fragments(std::uint64_t seed, LaneBug bug, std::ostream* trace = nullptr);
// State is larger than memory, and hosts live long enough to restart from their stores.
LaneRun run_lane_large_state(std::uint64_t seed, LaneBug bug, std::ostream* trace = nullptr);
// SHOAL_SIM_SEED, which is run alone and traced.
std::optional<std::uint64_t> lane_seed_to_trace();

}  // namespace shoal::sim
