#pragma once
// The seeds that a simulator test runs.

#include <cstdint>
#include <cstdlib>
#include <numeric>
#include <vector>

#include "tests/sampling.hpp"

namespace shoal::sim {

struct SeedCounts {
  std::uint64_t regular = 0;
  std::uint64_t sampled = 0;
};

// A long run takes ten times the seeds of a regular one, which keeps it within its time budget.
inline std::uint64_t seed_count(SeedCounts counts) {
  return (is_sampled() ? counts.sampled : counts.regular) * (wants_full_counts() ? 10 : 1);
}

// The seeds 1 to `count`. SHOAL_SIM_BATCH=N selects the Nth such range instead, so that a deeper search can
// be split over several runs or machines.
inline std::vector<std::uint64_t> seed_batch(std::uint64_t count) {
  const char* text = std::getenv("SHOAL_SIM_BATCH");
  const std::uint64_t batch = text == nullptr ? 0 : std::strtoull(text, nullptr, 10);
  std::vector<std::uint64_t> seeds(count);
  std::iota(seeds.begin(), seeds.end(), 1 + (batch > 0 ? batch - 1 : 0) * count);
  return seeds;
}

}  // namespace shoal::sim
