#pragma once
// The deployments' world: three hosts whose operators change the application at random, during faults.
// README.md describes a run. The seed also decides whether the cluster has a journal, whether its modules
// are uploaded, and whether its upgrade skips a release.

#include <cstdint>
#include <string>

#include "tests/sim/deployments/cluster.hpp"

namespace shoal::sim::deployments {

struct Outcome {
  std::string violation;  // the first; empty: there is none
  std::uint64_t revisions = 0;
  std::uint64_t applied_files = 0;
  std::uint64_t automatic_rollbacks = 0;
  std::uint64_t ended_replacements = 0;
  std::uint64_t refusals = 0;
  std::uint64_t crash_rollbacks = 0;
  std::uint64_t failed_trials = 0;
  std::uint64_t promotions = 0;
  std::uint64_t raises = 0;
  std::uint64_t migrations = 0;
};

Outcome run_world(std::uint64_t seed, Bug bug = Bug::none);

}  // namespace shoal::sim::deployments
