#pragma once
// How much a test tries. Unoptimized and sanitized builds take ten times as long, so their suites ask for
// only a sample of similar cases.

#include <cstdlib>

namespace shoal {

inline bool is_set_in_environment(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr && *value != '\0';
}

// The suite sets it; see tests/runner/suites.py.
inline bool is_sampled() { return is_set_in_environment("SHOAL_TEST_SAMPLE"); }

// `./dev test --long` sets it.
inline bool wants_full_counts() { return is_set_in_environment("SHOAL_TEST_LONG"); }

// The full counts have the time to show it all.
inline bool tries_a_part() { return is_sampled() && !wants_full_counts(); }

}  // namespace shoal
