#pragma once
// The ABI functions and constant tables for a module's strategies.

#include <array>
#include <memory>
#include <tuple>
#include <type_traits>

#include "shoal/abi/allocation.h"
#include "shoal/allocation_table.hpp"
#include "shoal/detail/asked_settings.hpp"
#include "shoal/detail/boundary.hpp"
#include "shoal/detail/module_instance.hpp"
#include "shoal/module.hpp"

namespace shoal::detail {

template <class T>
struct StrategyFunctions {
  static shoal_status configure(void* instance, const shoal_config* config, const shoal_writer* error,
                                void** strategy) noexcept {
    return guarded(error, [&] {
      const AskedSettings settings(*config);
      if constexpr (std::is_constructible_v<T, const Config&>) {
        auto made = std::make_unique<T>(Config(settings.abi(), static_cast<ModuleInfo*>(instance)->host));
        if (settings.was_asked()) settings.refuse_others();
        *strategy = made.release();
      } else {
        settings.refuse_others();
        *strategy = new T();
      }
    });
  }

  static void release(void* strategy) noexcept { delete static_cast<T*>(strategy); }

  static shoal_status plan(void* strategy, shoal_allocation* abi, const shoal_writer* error) noexcept {
    return guarded(error, [&] {
      Allocation allocation(*abi);
      static_cast<const T*>(strategy)->plan(allocation);
    });
  }
};

template <class... T>
constexpr std::array<shoal_strategy, sizeof...(T)> strategy_tables(const StrategyType<T>&... strategies) {
  return {shoal_strategy{sizeof(shoal_strategy), 0, strategies.name, &StrategyFunctions<T>::configure,
                         &StrategyFunctions<T>::release, &StrategyFunctions<T>::plan}...};
}

template <const auto& definition>
struct StrategyFactory {
  static constexpr const char* id = SHOAL_ALLOCATION_FACTORY_ID;
  static constexpr auto strategies =
      std::apply([](const auto&... parts) { return strategy_tables(parts...); }, definition.parts);
  static_assert(strategies.size() <= 16, "a module has at most 16 strategies");
  static constexpr shoal_allocation_factory table{sizeof(shoal_allocation_factory), strategies.size(),
                                                  strategies.data()};
};

}  // namespace shoal::detail
