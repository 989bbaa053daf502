#pragma once
// Runs a pipeline with event time on three hosts, in virtual time. README.md describes the faults and the
// invariants.

#include <cstdint>
#include <set>
#include <string>

#include "tests/sim/lanes/event_time/time_run.hpp"

namespace shoal::sim::event_time {

struct TimeOutcome {
  bool operator==(const TimeOutcome&) const = default;

  std::string violation;             // empty if all invariants have held
  std::set<std::string> situations;  // see TimeRun
  std::int64_t ended_ms = 0;
  StoreCoverage coverage;
};

TimeOutcome run_time_world(const TimeOptions& options);

}  // namespace shoal::sim::event_time
