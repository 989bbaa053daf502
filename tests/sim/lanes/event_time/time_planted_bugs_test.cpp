// The simulator of event time detects each planted bug: seeds run until one of them fails.
#include <gtest/gtest.h>

#include "tests/sim/lanes/event_time/time_world.hpp"

namespace shoal::sim::event_time {
namespace {

// Skips the seeds in which the bug can hardly show, or in which another mistake would be planted with it.
bool suits(TimeBug bug, const TimePlan& plan) {
  using enum TimeBug;
  const bool has_one_topic = plan.topics.size() == 1;
  const bool grows = plan.topics.front().grown_count > plan.topics.front().partition_count;
  const bool reads_time = plan.time.kind == config::RecordTime::message;
  switch (bug) {
    case ignores_asks:
      return plan.asks;
    case skips_replayed_times:
    case late_by_pipeline_watermark:
      return reads_time && plan.time.lateness_ms == 0;
    case tell_omits_watermark:
      return plan.takes_behind && plan.time.lateness_ms == 0;
    case holds_slowest:
      return plan.ahead_records_max < 3;
    case idle_during_outage:
      return plan.time.idle_after_ms && plan.outage_ms > 0;
    case gate_waits_for_paused:
      return has_one_topic && plan.forwards && plan.ahead_records_max < 5;
    case checkpoint_omits_partitions:
      return plan.checkpoint_bytes < 1'000 && !plan.has_standbys && plan.time.lateness_ms == 0;
    case ignores_growth:
      return grows;
    case ignores_waiting_records:
    case ignores_forwarded:
    case forgets_forwarded:
    case holds_by_timestamp:
    case holds_by_oldest_time:
    case late_at_receiver:
    case harmless:
      return has_one_topic && !grows && plan.forwards && reads_time;
    default:
      return true;
  }
}

// Returns the first violation in so many runs.
std::string find_violation(TimeBug bug, int runs) {
  for (std::uint64_t seed = 1, run = 0; std::cmp_less(run, runs); ++seed) {
    const TimeRun drawn{{seed}};
    const bool is_in_store = bug == TimeBug::hides_stored_alarms || bug == TimeBug::keeps_fired_alarms;
    if (drawn.is_large() != is_in_store || !suits(bug, drawn.plan)) continue;
    ++run;
    const std::string found = run_time_world({seed, bug}).violation;
    if (!found.empty())
      return fmt::format("run {}, seed {}: {}", run, seed, found.substr(0, found.find('\n')));
  }
  return "";
}

class PlantedTimeBug : public testing::TestWithParam<int> {};

TEST_P(PlantedTimeBug, IsDetected) {
  const std::string found = find_violation(static_cast<TimeBug>(GetParam()), 400);
  EXPECT_NE(found, "");
  fmt::print("{}\n", found);
}

INSTANTIATE_TEST_SUITE_P(All, PlantedTimeBug, testing::Range(1, static_cast<int>(TimeBug::harmless)),
                         testing::PrintToStringParamName());

TEST(TimeBugs, PlantingNothingViolatesNothing) { EXPECT_EQ(find_violation(TimeBug::harmless, 10), ""); }

}  // namespace
}  // namespace shoal::sim::event_time
