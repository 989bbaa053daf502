#pragma once
// The settings of `least-load`. README.md describes each one.

#include <cstdint>
#include <string>

#include "shoal/errors.hpp"
#include "shoal/host.hpp"

namespace shoal::least_load {

// All values except `idle_work_us` are fractions, not percentages.
struct Settings {
  // Throws ConfigError.
  explicit Settings(const Config& config)
      : begin_above(number(config, "begin_percent", 25, {1, 1'000}) / 100),
        begin_below(number(config, "begin_below_percent", 50, {1, 100}) / 100),
        end(number(config, "end_percent", 10, {0, 100}) / 100),
        least_gain(number(config, "least_gain_percent", 2, {1, 50}) / 100),
        idle_work_us(static_cast<std::uint32_t>(number(config, "idle_work_us", 100, {1, 1'000'000}))) {
    if (end <= begin_above && end <= begin_below) return;
    throw ConfigError("'end_percent' must not exceed 'begin_percent' and 'begin_below_percent'");
  }

  double begin_above;
  double begin_below;
  double end;
  double least_gain;
  std::uint32_t idle_work_us;

 private:
  struct Range {
    int min;
    int max;
  };

  static double number(const Config& config, const std::string& key, double otherwise, Range range) {
    const double value = config.get<double>(key).value_or(otherwise);
    if (value >= range.min && value <= range.max) return value;
    throw ConfigError("'" + key + "' must be from " + std::to_string(range.min) + " to " +
                      std::to_string(range.max));
  }
};

}  // namespace shoal::least_load
