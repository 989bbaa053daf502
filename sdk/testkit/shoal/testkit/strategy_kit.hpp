#pragma once
// StrategyKit runs one strategy of a module with given settings. The strategy runs on the calling thread,
// where debuggers and sanitizers can observe it, and without time or memory limits. Not movable.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "shoal/allocation.hpp"
#include "shoal/allocation_json.hpp"
#include "shoal/allocation_view.hpp"
#include "shoal/configured_strategy.hpp"
#include "shoal/testkit/fake_host.hpp"
#include "shoal/testkit/misuse.hpp"
#include "shoal/testkit/module_under_test.hpp"
#include "shoal/testkit/table.hpp"

namespace shoal::testkit {

class StrategyKit {
 public:
  // Throws Misuse if the module has no such strategy or violates the ABI.
  explicit StrategyKit(std::string_view name, Table settings = {},
                       const shoal_module* module = shoal_module_entry())
      : module_(module, host_, TableView({})),
        strategy_(find(name), module_.instance(), TableView(std::move(settings)).abi()) {
    host_.end_setup();
  }

  // Tests a strategy class without SHOAL_MODULE, so one program can test several.
  template <class T>
  static StrategyKit of(Table settings = {}) {
    return StrategyKit("strategy", std::move(settings), &detail::ModuleFunctions<module_of<T>>::table);
  }

  // The reason why the strategy rejected its settings, or an empty string if it accepted them.
  const std::string& refusal() const { return strategy_.refusal().failure; }

  // Calls the strategy once, and validates the answer as the coordinator does. Throws Misuse for an invalid
  // view.
  AllocationAnswer operator()(const AllocationView& view) const {
    const std::string broken = first_violation(view);
    require(broken.empty(), "the view is invalid: " + broken);
    return checked(view, strategy_.ask(view));
  }

  // Calls the strategy repeatedly until its answer is stable, as the coordinator does.
  AllocationAnswer plan(const AllocationView& view) const { return settled(view, *this); }

  const FakeHost& host() const { return host_; }

 private:
  template <class T>
  static constexpr auto module_of = detail::define_module("test", "1", strategy<T>("strategy"));

  const shoal_strategy& find(std::string_view name) const {
    const auto& factory = module_.factory<shoal_allocation_factory>(SHOAL_ALLOCATION_FACTORY_ID);
    require(factory.strategy_count >= 1 && factory.strategy_count <= 16, "strategy_count is not 1..16");
    require(factory.strategies != nullptr, "strategies is NULL");
    std::string names;
    const shoal_strategy* found = nullptr;
    for (std::uint32_t i = 0; i < factory.strategy_count; ++i) {
      const shoal_strategy& one = factory.strategies[i];
      require(one.size == sizeof(shoal_strategy), "a strategy's size is not sizeof(shoal_strategy)");
      rules::type_name(one.name, "a strategy's name");
      require(one.plan != nullptr, "plan of strategy '" + std::string(one.name) + "' is NULL");
      if (one.name == name) found = &one;
      names += std::string(i == 0 ? "" : ", ") + one.name;
    }
    require(found != nullptr, "the module has no strategy '" + std::string(name) + "'; it has: " + names);
    return *found;
  }

  FakeHost host_;
  ModuleUnderTest module_;
  ConfiguredStrategy strategy_;
};

}  // namespace shoal::testkit
