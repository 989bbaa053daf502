#pragma once
// How much a test tries: whether a sanitizer watches this program, and whether the full counts are wanted.
// A sanitizer takes ten times as long, so it gets only a sample of similar cases.

#include <cstdlib>

namespace shoal {

#ifdef SHOAL_SANITIZED
inline constexpr bool is_sanitized = true;
#else
inline constexpr bool is_sanitized = false;
#endif

// `./dev test --long` sets it.
inline bool wants_full_counts() {
  const char* wants = std::getenv("SHOAL_TEST_LONG");
  return wants != nullptr && *wants != '\0';
}

// The full counts have the time to show it all.
inline bool tries_a_part() { return is_sanitized && !wants_full_counts(); }

}  // namespace shoal
