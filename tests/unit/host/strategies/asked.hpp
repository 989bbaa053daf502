#pragma once
// What the tests of strategies' processes share: a view, the test modules, and looks at other processes.

#include <cstdint>
#include <fstream>
#include <string>
#include <vector>

#include "host/strategies/strategy_process.hpp"
#include "tests/modules/fixtures/test_modules.hpp"
#include "tests/paths.hpp"
#include "tests/waiting.hpp"

namespace shoal::strategies {

inline constexpr std::int64_t long_timeout_ms = 60'000;
inline const ProcessOptions test_process{tests::in_build("strategy_program"), long_timeout_ms};

// Two members, and four shards without a home.
inline AllocationView four_shards() {
  return {"cars", {{"a"}, {"b"}}, std::vector<AllocationView::Shard>(4)};
}

inline sharding::Setting text_setting(const std::string& key, const std::string& text) {
  return {key, '"' + text + '"'};
}

inline modules::Strategy strategy_of(const std::string& module, const std::string& name,
                                     const tests::TestDirectory& copies) {
  const modules::ModuleFile file = modules::read_module_file(tests::test_module(module)).value();
  return {name, file.source, modules::copy_module_file(file, copies.path()).value(), {}, module};
}

// Its letter: Z has ended and waits for its parent. 0: there is no such process.
inline char state_of(int process_id) {
  std::ifstream stat("/proc/" + std::to_string(process_id) + "/stat");
  std::string word;
  char state = 0;
  stat >> word >> word >> state;
  return state;
}

inline bool ends(int process_id) {
  return comes_true([&] { return state_of(process_id) == 0 || state_of(process_id) == 'Z'; });
}

// What module `unruly` writes to its file.
struct ProcessIds {
  explicit ProcessIds(const std::filesystem::path& file) {
    are_known = comes_true([&] { return !(std::ifstream(file) >> parent >> own >> fork).fail(); });
  }
  bool are_known = false;
  int parent = 0;
  int own = 0;
  int fork = 0;
};

}  // namespace shoal::strategies
