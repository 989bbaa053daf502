#pragma once
// MemoryPressure controls the limit of active entities by the process's resident memory. It does no I/O.
//
// It knows neither the size of an entity nor what else uses memory, so it only scales the limit:
//
//   usage                        the limit
//   above `shed_percent`         falls with each new peak, and reaches 0 halfway to the memory limit
//   between the two percentages  rises ever faster after the last cut, to probe for free memory
//   below `target_percent`       rises towards that usage, and is removed after a few seconds
//
// The limit begins at the current number of entities, as soon as the usage is about to reach `shed_percent`.
// Only a new peak lowers it, because the allocator may keep what a cut has freed. A usage that stays high
// would otherwise lower it again and again.

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <utility>

namespace shoal::control {

class MemoryPressure {
 public:
  using Seconds = std::chrono::duration<double>;

  // `update` requires a limit, and 0 < target_percent < shed_percent.
  struct Options {
    std::uint64_t limit_bytes = 0;
    std::uint32_t shed_percent = 0;
    std::uint32_t target_percent = 0;
  };

  explicit MemoryPressure(const Options& options)
      : limit_bytes_(static_cast<double>(options.limit_bytes)),
        high_(options.shed_percent / 100.0),
        target_(options.target_percent / 100.0) {}

  // Returns the factor for the limit, or nullopt for no limit. `elapsed` is the time since the last call.
  std::optional<double> update(std::uint64_t used_bytes, Seconds elapsed) {
    const double used = static_cast<double>(used_bytes) / limit_bytes_;
    const double rise = std::max(used - std::exchange(previous_, used).value_or(used), 0.0);
    if (!peak_) {
      if (used + updates_ahead * rise < high_) return std::nullopt;
      peak_ = high_;
      below_target_ = since_cut_ = elapsed = {};
    }
    since_cut_ += elapsed;
    below_target_ = used < target_ ? below_target_ + elapsed : Seconds{};
    if (below_target_ >= end_after) return peak_ = std::nullopt;
    // The peak follows a falling usage at a distance, so that noise makes no new peaks.
    peak_ = std::min(*peak_, std::max(high_, used + high_ - target_));
    if (used > *peak_) return cut(used);
    if (used >= high_) return 1;
    // Even if all memory were the entities', the usage would not overshoot the target.
    const double to_target = (target_ - used) / std::max(used, 0.01) / raise_time.count();
    const double probe = std::min(probe_acceleration * since_cut_.count(), probe_rate_max);
    return 1 + std::max(to_target, probe) * std::min(elapsed, raise_time).count();
  }

  bool is_high() const { return peak_.has_value(); }
  // Whether the last usage was at least `shed_percent`.
  bool is_above_threshold() const { return previous_ >= high_; }

 private:
  static constexpr double updates_ahead = 2;
  static constexpr Seconds end_after{5};
  static constexpr Seconds raise_time{0.5};
  static constexpr double probe_acceleration = 0.0002;  // of the limit, per second squared
  static constexpr double probe_rate_max = 0.1;         // of the limit, per second

  double cut(double used) {
    const double ceiling = (high_ + 1) / 2;
    const double factor = used < ceiling ? (ceiling - used) / (ceiling - *peak_) : 0;
    peak_ = std::min(used, ceiling);
    since_cut_ = {};
    return factor;
  }

  double limit_bytes_;
  // Usages are fractions of the memory limit.
  double high_;
  double target_;
  std::optional<double> previous_;
  std::optional<double> peak_;  // set while there is a limit
  Seconds since_cut_{};
  Seconds below_target_{};
};

}  // namespace shoal::control
