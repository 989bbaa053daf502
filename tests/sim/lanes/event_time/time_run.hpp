#pragma once
// TimeRun is what the hosts of one run share. It outlives them.

#include <fmt/core.h>

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "tests/sim/lanes/event_time/time_plan.hpp"
#include "tests/sim/lanes/memory_topics.hpp"
#include "tests/sim/lanes/resume_watch.hpp"

namespace shoal::sim::event_time {

// README.md describes these planted bugs.
enum class TimeBug : std::uint8_t {
  none,
  ignores_unacknowledged,
  ignores_alarms,
  ignores_asks,
  ignores_waiting_records,
  publishes_uncommitted,
  logs_newest_watermark,
  skips_replayed_times,
  fires_at_equal,
  alarm_at_window_end,
  alarm_keeps_latest,
  late_by_pipeline_watermark,
  holds_slowest,
  idle_during_outage,
  checkpoint_omits_alarms,
  checkpoint_omits_partitions,
  checkpoint_omits_watermarks,
  own_partitions_only,
  follows_sibling_outputs,
  ignores_forwarded,
  forgets_forwarded,
  holds_by_timestamp,
  holds_by_oldest_time,
  late_at_receiver,
  gate_waits_for_paused,
  ignores_growth,
  tell_omits_watermark,
  hides_stored_alarms,
  keeps_fired_alarms,
  harmless,  // the code that plants the bugs runs, but omits nothing
};

struct TimeOptions {
  std::uint64_t seed = 1;
  TimeBug bug = TimeBug::none;
  bool traces = false;
  bool resets = false;   // the pipeline is reset in the middle; requires a plan without stashes
  bool expires = false;  // windows are rows that expire at their alarms, and are never erased
};

struct TimeRun {
  bool has(TimeBug bug) const { return options.bug == bug; }
  // Whether the hosts have state stores, and too little memory for their rows and alarms.
  bool is_large() const { return options.seed % 2 == 1; }
  // Returns true once in so many calls, until the faults end.
  bool strikes(std::uint64_t times) { return now_ms < faults_end_ms && chance.once_in(times); }
  void breach(const std::string& what) {
    if (violation.empty()) violation = what;
  }
  template <class... Args>
  void trace(fmt::format_string<Args...> format, Args&&... args) const {
    if (options.traces) fmt::print("{} {}\n", now_ms, fmt::format(format, std::forward<Args>(args)...));
  }

  const TimeOptions options;
  SeededChance chance{options.seed};
  const TimePlan plan{chance};
  std::int64_t now_ms = start_ms;
  std::int64_t faults_end_ms = start_ms + 6'000;
  std::set<std::string> paused_sources{};
  MemoryTopics topics{};
  std::set<std::size_t> seen_inputs{};  // the indexes of those that an entity has got, on any host
  std::set<std::string> situations{};   // the rare situations that the run has reached
  std::string violation{};              // the first one
  ResumeWatch::Shared resumes{[this](const std::string& what) { breach(what); }};
};

}  // namespace shoal::sim::event_time
