#pragma once
// Allocation strategies in C++: all that a module of strategies needs. sdk/strategies.md is the guide.
//
//   struct Mine {
//     explicit Mine(const shoal::Config& settings);    // only where it has settings
//     void plan(shoal::Allocation& allocation) const;
//   };
//   SHOAL_MODULE("mine", "1.0.0", shoal::strategy<Mine>("mine"))
//
// The constructor reads its settings with `get`. A setting that it has not asked for is refused, and the
// error names those it has asked for. A constructor that never calls `get` judges the table itself, as
// `Config::as` does. An exception of the constructor refuses the settings; one of `plan` drops the answer.

#include <type_traits>

#include "shoal/allocation_table.hpp"
#include "shoal/detail/strategy_functions.hpp"
#include "shoal/module.hpp"

namespace shoal {

// Declares a strategy of a module. Its name is `[a-z][a-z0-9_-]{0,63}`.
template <class T>
consteval StrategyType<T> strategy(const char* name) {
  static_assert(
      requires(const T& made, Allocation& allocation) { made.plan(allocation); },
      "a strategy has `void plan(shoal::Allocation&) const`: it keeps nothing from one plan to the next");
  static_assert(std::is_constructible_v<T, const Config&> || std::is_default_constructible_v<T>,
                "a strategy is made by T() or by T(const shoal::Config&)");
  detail::check_type_name(name);
  return {name};
}

}  // namespace shoal
