#pragma once
// The header for modules that contain allocation strategies. See sdk/strategies.md for a guide.
//
//   struct Mine {
//     explicit Mine(const shoal::Config& settings);    // optional
//     void plan(shoal::Allocation& allocation) const;
//   };
//   SHOAL_MODULE("mine", "1.0.0", shoal::strategy<Mine>("mine"))
//
// The constructor reads its settings with `Config::get`. Any setting that it does not read is rejected as
// unknown, with an error that lists the known ones. A constructor that never calls `get` must validate the
// table itself, for example with `Config::as`. If the constructor throws, the settings are rejected. If
// `plan` throws, its result is discarded.

#include <type_traits>

#include "shoal/allocation_table.hpp"
#include "shoal/detail/strategy_functions.hpp"
#include "shoal/module.hpp"

namespace shoal {

// Declares a strategy for SHOAL_MODULE. The name must match `[a-z][a-z0-9_-]{0,63}`.
template <class T>
consteval StrategyType<T> strategy(const char* name) {
  static_assert(
      requires(const T& made, Allocation& allocation) { made.plan(allocation); },
      "a strategy needs `void plan(shoal::Allocation&) const`: it must not keep state between calls");
  static_assert(std::is_constructible_v<T, const Config&> || std::is_default_constructible_v<T>,
                "a strategy must be constructible as T() or as T(const shoal::Config&)");
  detail::check_type_name(name);
  return {name};
}

}  // namespace shoal
