#pragma once
// latency_text formats a short duration with about three digits, such as 8.2 us or 54.5 ms.

#include <fmt/core.h>

#include <string>

namespace shoal::command {

inline std::string latency_text(double latency_us) {
  // Three digits would round anything larger to 1e+03.
  if (latency_us < 999.5) return fmt::format("{:.3g} us", latency_us);
  if (latency_us < 999'500) return fmt::format("{:.3g} ms", latency_us / 1e3);
  return fmt::format("{:.1f} s", latency_us / 1e6);
}

}  // namespace shoal::command
