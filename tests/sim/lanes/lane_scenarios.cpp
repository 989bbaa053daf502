#include "tests/sim/lanes/lane_scenarios.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <bit>
#include <cstdlib>

#include "tests/sampling.hpp"
#include "tests/sim/seeds.hpp"

namespace shoal::sim {

namespace {

// Hosts live until their stores have checkpoints, and are killed between two turns.
void let_stores_age(LanePlan& plan) {
  plan.has_store = true;
  plan.passivate_after_ms = 20;
  plan.has_crashes = true;
  plan.has_power_failures = false;
  plan.has_disk_errors = false;
  plan.has_failing_turns = true;
  plan.remakes_topics = false;
  plan.active_max = 0;
  plan.checkpoint_bytes = 500;
  plan.calm = 6;
  plan.steps = 6'000;
}

// They end when they are told to.
void let_hosts_live(LanePlan& plan) {
  plan.has_crashes = false;
  plan.has_power_failures = false;
  plan.has_disk_errors = false;
  plan.remakes_topics = false;
  plan.has_store = false;
  plan.calm = 1;
}

}  // namespace

std::uint64_t lane_seeds_of_a_run() { return seed_count({.regular = 1'000, .sampled = 20}); }

std::uint64_t lane_seeds_to_replay() { return is_sampled() ? 3 : 30; }

LaneTypes diary_types(const modules::Registry& module) {
  LaneTypes types;
  for (const char* name : lane_types) types.push_back(module.find_type(name));
  return types;
}

std::optional<std::uint64_t> lane_seed_to_trace() {
  const char* seed = std::getenv("SHOAL_SIM_SEED");
  if (seed == nullptr || *seed == '\0') return std::nullopt;
  return std::strtoull(seed, nullptr, 10);
}

namespace {

// What makes a run likely to come to where the bug shows is part of its plan.
LanePlan plan_of(std::uint64_t seed, LaneBug bug) {
  LanePlan plan;
  plan.hosts = 2 + seed % 2;
  plan.has_crashes = seed % 9 != 0;
  plan.has_power_failures = seed % 3 == 0;
  plan.has_disk_errors = seed % 5 == 0;
  plan.has_frozen_clocks = seed % 7 == 0 || bug == LaneBug::leases_by_steady_clock;
  plan.has_failing_turns = seed % 2 == 0 || seed % 12 == 3;
  plan.remakes_topics = seed % 6 == 1;
  plan.has_late_records = seed % 10 == 4;
  plan.has_early_records = seed % 13 == 5 && bug == LaneBug::none;
  plan.has_refusals = seed % 13 == 8 && bug == LaneBug::none;
  plan.active_max = seed % 8 == 3 ? 2 : 0;
  plan.passivate_after_ms = seed % 11 == 4 ? 100 : 0;
  plan.has_store = seed % 4 == 3;
  if (plan.has_store) plan.passivate_after_ms = seed % 8 == 3 ? 0 : 60;
  plan.checkpoint_bytes = seed % 3 == 1 ? 500 : 4'000;
  plan.calm = 1 + seed % 4;
  plan.lease_ms = seed % 4 < 2 ? 48 : 200;
  if (seed % 14 == 2 || bug == LaneBug::waits_for_own_lease) plan.longer_lease_ms = 400;
  plan.records_max = seed % 10 < 3 ? 10 : 60;
  if (seed % 30 == 1) plan.records_max = 400;  // so that a topic made anew grows while it is looked at
  // Hosts end before the lease of who was there before them is over.
  if (seed % 20 == 16 && bug == LaneBug::none) plan.steps_a_drain = 40;
  // States grow until a batch of them is more than a record holds.
  if (seed % 20 == 12) {
    plan.records_max = 400;
    plan.starts_max = 40;
    plan.steps = 5'000;
  }
  if (seed % 17 == 8 && !plan.has_refusals && bug == LaneBug::none) {
    plan.has_dead_letters = true;
    plan.remakes_topics = false;
  }
  plan.cuts_replays = seed % 19 == 6 && bug == LaneBug::none;
  plan.has_last_words = seed % 26 == 18;
  if (seed % 24 == 23 || bug == LaneBug::stores_uncounted) let_stores_age(plan);
  // Topics are made anew while records wait for want of room in memory and later ones count.
  if (seed % 18 == 7) {
    plan.has_crashes = true;
    plan.has_failing_turns = true;
    plan.active_max = 1;
    plan.records_max = 60;
    plan.calm = 1;
  }
  // It takes a pause at one place, and hosts that write little and live long enough for it.
  if (bug == LaneBug::leases_after_commit) {
    let_hosts_live(plan);
    plan.hosts = 2;
    plan.stops_a_pause = 10'000;
    plan.checkpoint_bytes = 1'000'000;
    plan.has_failing_turns = false;
    plan.active_max = 0;
    plan.passivate_after_ms = 0;
    plan.records_max = 10;
    plan.lease_ms = 200;
    plan.starts_max = 30;
    plan.steps = 6'000;
  }
  // It takes hosts that take over one shard after the other.
  if (bug == LaneBug::tells_before_counting) {
    let_hosts_live(plan);
    plan.only_tells = true;
    plan.starts_max = 40;
    plan.records_max = 400;
    plan.steps = 5'000;
  }
  return plan;
}

LanePlan plan_of_pipelines(std::uint64_t seed, std::ostream* trace) {
  LanePlan plan;
  plan.has_pipelines = true;
  plan.hosts = static_cast<std::uint32_t>(1 + seed % 3);
  plan.has_crashes = seed % 5 != 0;
  plan.has_power_failures = seed % 10 == 3;
  plan.has_disk_errors = seed % 10 == 7;
  plan.has_refusals = seed % 13 == 8;
  plan.closes_shards = seed % 4 == 1;
  plan.active_max = seed % 8 == 3 ? 1 : 0;
  plan.has_store = seed % 4 == 3;
  plan.passivate_after_ms = seed % 8 == 7 || seed % 11 == 4 ? 60 : 0;
  plan.checkpoint_bytes = seed % 7 < 3 ? 500 : 8'000;
  plan.cuts_replays = seed % 19 == 6;
  plan.calm = 1 + seed / 2 % 4;
  plan.trace = trace;
  return plan;
}

LaneTypes stage_types() {
  LaneTypes types;
  for (std::uint32_t type = 0; type <= lane_types.size(); ++type)
    types.push_back(pipelines::stage_modules().find_type(name_of_type(type)));
  return types;
}

// In half of the runs with a store, the state is larger than memory.
LanePlan transactions_plan(std::uint64_t seed, LaneBug bug, std::ostream* trace) {
  LanePlan plan = plan_of(seed, LaneBug::none);
  plan.is_exactly_once = true;
  plan.closes_shards = seed % 5 == 1;
  plan.has_refusals = seed % 7 == 3;
  plan.has_dead_letters = seed % 7 == 4 && !plan.remakes_topics;
  plan.bug = bug;
  plan.trace = trace;
  return plan;
}

LaneRun run(LanePlan plan, std::uint64_t seed) {
  plan.is_large = plan.is_large || (plan.has_store && std::popcount(seed) % 2 == 0);
  spdlog::set_level(plan.trace == nullptr ? spdlog::level::off : spdlog::level::info);
  SeededChance chance(seed);
  const LaneTypes types =
      plan.has_pipelines ? stage_types() : diary_types(plan.is_large ? diary_with_rows() : plain_diary());
  LaneWorld world(plan, types, chance, seed);
  return world.run();
}

}  // namespace

LaneRun run_lanes(std::uint64_t seed, LaneBug bug, std::ostream* trace) {
  LanePlan plan = plan_of(seed, bug);
  plan.bug = bug;
  plan.trace = trace;
  return run(plan, seed);
}

LaneRun run_lanes_that_close(std::uint64_t seed, std::ostream* trace) {
  LanePlan plan = plan_of(seed, LaneBug::none);
  plan.closes_shards = true;
  plan.trace = trace;
  return run(plan, seed);
}

LaneRun run_lane_erasures(std::uint64_t seed, LaneBug bug, std::ostream* trace) {
  LanePlan plan = plan_of(seed, LaneBug::none);
  if (seed % 3 == 2) let_stores_age(plan);
  plan.has_erasures = true;
  plan.closes_shards = seed % 5 == 1;
  plan.replaces_module = seed % 7 == 3;
  plan.bug = bug;
  plan.trace = trace;
  return run(plan, seed);
}

LaneRun run_lane_transactions(std::uint64_t seed, LaneBug bug, std::ostream* trace) {
  return run(transactions_plan(seed, bug, trace), seed);
}

LaneRun run_lane_lost_markers(std::uint64_t seed, LaneBug bug, std::ostream* trace) {
  LanePlan plan = transactions_plan(seed, bug, trace);
  plan.loses_markers = true;
  return run(plan, seed);
}

LaneRun run_lane_retried_turns(std::uint64_t seed, LaneBug bug, std::ostream* trace) {
  LanePlan plan = plan_of(seed, LaneBug::none);
  plan.has_retried_turns = true;
  plan.closes_shards = seed % 3 == 1;
  plan.is_exactly_once = seed % 5 == 2 && !plan.has_refusals;
  plan.replaces_module = seed % 7 == 3 && !plan.is_exactly_once;
  plan.bug = bug;
  plan.trace = trace;
  return run(plan, seed);
}

LaneRun run_lane_skips(std::uint64_t seed, std::ostream* trace) {
  LanePlan plan = plan_of(seed / 2, LaneBug::none);
  plan.has_skips = true;
  plan.has_refusals = false;
  plan.is_exactly_once = seed % 2 == 1;
  plan.closes_shards = seed % 5 == 1;
  plan.standbys = seed % 5 == 2 && !plan.remakes_topics ? 1 : 0;
  plan.calm += 2;
  plan.steps *= 2;
  plan.trace = trace;
  return run(plan, seed);
}

LaneRun run_lane_stalls(std::uint64_t seed, LaneBug bug, std::ostream* trace) {
  LanePlan plan = seed % 3 == 0 ? plan_of_pipelines(seed / 3, trace) : plan_of(seed, LaneBug::none);
  plan.has_tiny_bounds = plan.has_refusals = true;
  plan.has_failing_turns = plan.has_early_records = plan.has_dead_letters = false;
  plan.is_exactly_once = seed % 3 == 1;
  plan.closes_shards = seed % 5 == 1;
  plan.calm += 2;
  plan.bug = bug;
  plan.trace = trace;
  return run(plan, seed);
}

LaneRun run_lane_breakers(std::uint64_t seed, LaneBug bug, std::ostream* trace) {
  LanePlan plan = seed % 5 == 0 ? plan_of_pipelines(seed / 5, trace) : plan_of(seed, LaneBug::none);
  plan.rejections_max = 2;
  plan.has_junk = plan.has_dead_letters = !plan.has_pipelines;
  plan.remakes_topics = plan.has_refusals = false;
  plan.records_max = 60;
  plan.closes_shards = seed % 4 == 1;
  plan.is_exactly_once = plan.has_junk && seed % 7 == 2;
  plan.replaces_module = seed % 7 == 3;
  plan.bug = bug;
  plan.trace = trace;
  return run(plan, seed);
}

LaneRun run_lane_pipelines(std::uint64_t seed, LaneBug bug, std::ostream* trace) {
  LanePlan plan = plan_of_pipelines(seed, trace);
  plan.bug = bug;
  return run(plan, seed);
}

LaneRun run_lane_retries(std::uint64_t seed, LaneBug bug, std::ostream* trace) {
  LanePlan plan = plan_of_pipelines(seed, trace);
  plan.has_retrying_asks = true;
  plan.replaces_module = seed % 5 == 1;
  plan.bug = bug;
  return run(plan, seed);
}

LaneRun run_lane_floods(std::uint64_t seed, std::ostream* trace) {
  LanePlan plan = plan_of_pipelines(seed, trace);
  plan.has_floods = true;
  plan.record_bytes = pipelines::flood_record_bytes;
  plan.segment_bytes = 4 * plan.record_bytes;
  plan.starts_max = 3;
  plan.calm += 2;
  return run(plan, seed);
}

LaneRun run_lane_replacements(std::uint64_t seed, LaneBug bug, tests::BuildBug build_bug,
                              std::ostream* trace) {
  LanePlan plan =
      seed % 4 == 0 ? plan_of_pipelines(seed / 4, trace) : plan_of(seed - seed / 4, LaneBug::none);
  plan.closes_shards = plan.closes_shards || seed % 7 == 2;
  plan.replaces_module = true;
  plan.calm += 1;
  plan.bug = bug;
  plan.build_bug = build_bug;
  plan.trace = trace;
  return run(plan, seed);
}

LaneRun run_lane_standbys(std::uint64_t seed, LaneBug bug, std::ostream* trace) {
  const std::uint64_t kind = seed % 5;
  LanePlan plan = kind == 0 ? plan_of_pipelines(seed / 5, trace) : plan_of(seed / 5, LaneBug::none);
  if (kind == 1 && seed % 2 == 0) let_stores_age(plan);
  plan.has_retrying_asks = kind == 0 && seed % 3 == 0;
  plan.has_erasures = kind == 1 || kind == 2;
  plan.is_exactly_once = kind == 3;
  plan.replaces_module = kind != 3 && seed % 7 == 3;
  plan.closes_shards = plan.closes_shards || seed % 11 == 1;
  plan.standbys = 2;
  plan.starts_max += 8;
  plan.steps = std::max<std::uint64_t>(plan.steps, 4'000);
  plan.bug = bug;
  plan.trace = trace;
  return run(plan, seed);
}

LaneRun run_lane_fragments(std::uint64_t seed, LaneBug bug, std::ostream* trace) {
  LanePlan plan = seed % 7 == 0 ? plan_of_pipelines(seed / 7, trace) : plan_of(seed / 2, LaneBug::none);
  plan.has_fragments = plan.has_crashes = true;
  plan.record_bytes = 128;
  plan.standbys = seed % 2 == 0 ? 2 : 0;
  plan.is_exactly_once = seed % 7 == 3;
  plan.has_erasures = seed % 7 == 5;
  plan.starts_max += 8;
  plan.bug = bug;
  plan.trace = trace;
  return run(plan, seed);
}

LaneRun run_lane_large_state(std::uint64_t seed, LaneBug bug, std::ostream* trace) {
  LanePlan plan;
  plan.is_large = plan.has_store = plan.has_erasures = plan.has_crashes = plan.has_failing_turns = true;
  plan.hosts = seed % 4 == 0 ? 2 : 1;
  plan.standbys = seed % 2;
  plan.has_power_failures = seed % 3 == 0;
  plan.has_store_errors = seed % 5 == 0;
  plan.closes_shards = seed % 7 == 1;
  plan.replaces_module = seed % 7 == 3;
  plan.has_retried_turns = seed % 7 == 5;
  plan.cuts_replays = seed % 11 == 6;
  plan.active_max = seed % 8 == 3 ? 2 : 0;
  plan.passivate_after_ms = seed % 8 < 4 ? 0 : 40;
  plan.checkpoint_bytes = seed % 3 == 1 ? 2'000 : 20'000;
  plan.calm = 2 + seed / 4 % 3;
  plan.steps = 5'000;
  plan.bug = bug;
  plan.trace = trace;
  return run(plan, seed);
}

LaneRun run_lanes_without_bug(std::uint64_t seed, LaneBug bug) { return run(plan_of(seed, bug), seed); }

}  // namespace shoal::sim
