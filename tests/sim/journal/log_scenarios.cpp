#include "tests/sim/journal/log_scenarios.hpp"

#include <algorithm>
#include <cstdlib>

#include "tests/sampling.hpp"
#include "tests/sim/seeds.hpp"

namespace shoal::sim {

std::uint64_t seeds_of_a_run() { return seed_count({.regular = 2'000, .sampled = 40}); }

std::uint64_t seeds_to_replay() { return is_sampled() ? 2 : 50; }
std::uint64_t fewest_interleavings() { return is_sampled() ? 20 : 100; }

std::optional<std::uint64_t> seed_to_trace() {
  const char* seed = std::getenv("SHOAL_SIM_SEED");
  if (seed == nullptr || *seed == '\0') return std::nullopt;
  return std::strtoull(seed, nullptr, 10);
}

namespace {

LogPlan log_plan_of(std::uint64_t seed, std::ostream* trace) {
  LogPlan plan;
  plan.shards = 1 + seed % 2;
  plan.processes = 2 + seed / 2 % 2;
  plan.spare_segments_max = seed % 3;
  if (plan.spare_segments_max > 0) {
    // Segments are soon full, checkpoints fit to the end, and an owner lives to use a segment again.
    plan.segment_bytes = 3 * 1024;
    plan.text_bytes_step = 10;
    plan.steps = 60;
    plan.calls_a_crash = 1'000;
  }
  plan.has_crashes = seed % 4 != 0;
  plan.has_disk_errors = seed % 5 == 0;
  plan.trace = trace;
  return plan;
}

}  // namespace

LogRun run_seed(std::uint64_t seed, LogBug bug, std::ostream* trace) {
  if (bug >= LogBug::trusts_bookmarks) return run_seed_with_bookmarks(seed, bug, trace);
  SeededChance chance(seed);
  LogPlan plan = log_plan_of(seed, trace);
  plan.bug = bug;
  return LogWorld(plan, chance, seed).run();
}

LogRun run_seed_with_readers(std::uint64_t seed, std::ostream* trace) {
  SeededChance chance(seed);
  LogPlan plan = log_plan_of(seed, trace);
  plan.processes = 3;
  plan.has_readers = true;
  return LogWorld(plan, chance, seed).run();
}

LogRun run_seed_with_bookmarks(std::uint64_t seed, LogBug bug, std::ostream* trace) {
  SeededChance chance(seed);
  LogPlan plan = log_plan_of(seed, trace);
  plan.has_readers = seed % 7 < 3;
  plan.has_light_checkpoints = true;
  plan.bug = bug;
  return LogWorld(plan, chance, seed).run();
}

std::vector<ShortStory> short_stories() {
  using enum Step;
  const std::vector<Step> owner = {claim, append_and_commit, append_and_commit};
  const auto few = [](std::uint64_t switches) { return wants_full_counts() ? any_number : switches; };
  return {
      {"takeover", {owner, {claim, append_and_commit}}},
      {"takeover_as_decided",
       {{claim_as_decided, append_and_commit, append_and_commit}, {claim_as_decided, append_and_commit}}},
      {"takeover_in_a_checkpoint",
       {{claim, append_and_commit, checkpoint, append_and_commit}, {claim, checkpoint, append_and_commit}}},
      {"takeover_between_two_commits", {{claim, append_twice}, {claim, append_and_commit}}, few(3)},
      {"takeover_of_a_closed_one", {{claim, append_and_commit, close}, {claim, append_and_commit, close}}},
      {"three",
       {owner, {claim, append_and_commit}, {claim, append_and_commit}},
       wants_full_counts() ? 2U : 1U},
  };
}

Explored explore(const ShortStory& story, LogBug bug) {
  LogPlan plan;
  plan.scripts = story.scripts;
  plan.switches_max = story.switches_max;
  // Until a bug is caught, but where none is planted to the end, which under a sanitizer takes minutes.
  if (is_sampled() && bug == LogBug::none) plan.switches_max = std::min<std::uint64_t>(plan.switches_max, 1);
  plan.bug = bug;
  EveryChance chance;
  Explored explored;
  do {
    LogWorld world(plan, chance, 1);
    const LogRun run = world.run();
    ++explored.runs;
    if (!run.breaches.empty()) explored.breach = run.breaches.front();
  } while (explored.breach.empty() && chance.next());
  return explored;
}

}  // namespace shoal::sim
