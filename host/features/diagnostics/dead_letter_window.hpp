#pragma once
// DeadLetterWindow decides whether too much of a type's input has become unintended dead letters in the last
// minute. It compares the type's running totals with samples of them. The class is pure: the caller passes
// the steady clock's time.

#include <array>
#include <cstdint>
#include <deque>
#include <optional>

#include "host/engine/counters/dead_letter.hpp"

namespace shoal::control {

class DeadLetterWindow {
 public:
  static constexpr std::int64_t window_ms = 60'000;
  static constexpr std::int64_t sample_interval_ms = 1'000;
  static constexpr std::uint64_t percent_max = 1;

  // Counts since the type was opened. If any of them falls, the window starts again.
  struct Totals {
    std::uint64_t turns_succeeded = 0;
    std::array<std::uint64_t, engine::dead_letter_reasons> dead_letters{};  // by reason
  };
  struct Excess {
    std::uint64_t unintended = 0;
    std::uint64_t inputs = 0;
    engine::DeadLetterReason commonest = engine::DeadLetterReason::none;
  };

  // Returns the figures of the last minute if they exceed the limit. Call it about once a second, or more
  // often.
  std::optional<Excess> check(const Totals& now, std::int64_t now_ms);

 private:
  struct Sample {
    std::int64_t time_ms = 0;
    Totals totals;
  };

  Totals before_window_;
  std::deque<Sample> samples_;  // within the window, oldest first
};

}  // namespace shoal::control
