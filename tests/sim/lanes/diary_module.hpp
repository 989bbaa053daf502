#pragma once
// The two builds of the module "diary" (tests/modules/fixtures/diary.cpp), each of which is loaded once.

#include <cstdint>
#include <memory>

#include "host/modules/registry.hpp"
#include "shoal/base/assert.hpp"
#include "tests/modules/fixtures/test_modules.hpp"

namespace shoal::sim {

// An entity with rows notes this number if they differ from what its notes imply.
inline constexpr std::uint64_t wrong_rows_note = 999'999'999;

struct TestModule {
  explicit TestModule(const char* file) {
    SHOAL_ASSERT(registry.load(tests::test_module(file), {}, {}).has_value());
  }

  tests::TestDirectory directory;
  modules::Registry registry{modules::Registry::Options{
      directory / "copies", [](shoal_log_level, std::string_view, std::string_view) {}, "0.1.0"}};
};

inline const modules::Registry& plain_diary() {
  static const TestModule module("diary");
  return module.registry;
}

inline const modules::Registry& diary_with_rows() {
  static const TestModule module("diary_rows");
  return module.registry;
}

}  // namespace shoal::sim
