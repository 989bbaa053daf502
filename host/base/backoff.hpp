#pragma once
// Backoff computes an exponential back-off with jitter. The caller supplies the random number.
//
//   pause = b - b·r/5, b = min(max_ms, min_ms · 2^(n-1)), n consecutive failures, r random in [0, 1)
//
// The jitter spreads out the retries of operations that failed together.

#include <cstdint>

namespace shoal::engine {

struct Backoff {
  std::int64_t min_ms;
  std::int64_t max_ms;

  // Requires: 0 < min_ms <= max_ms, failures > 0.
  std::int64_t pause_ms(std::uint32_t failures, std::uint64_t random) const {
    std::int64_t base = min_ms;
    for (std::uint32_t n = 1; n < failures && base < max_ms; ++n)
      base = base > max_ms / 2 ? max_ms : base * 2;
    const std::uint64_t most = static_cast<std::uint64_t>(base) / 5;
    return base - static_cast<std::int64_t>(random % (most + 1));
  }
};

}  // namespace shoal::engine
