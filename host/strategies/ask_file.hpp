#pragma once
// Asks a strategy of a module's file that no host has loaded, as `shoal strategy plan --module` does. It runs
// in a process of its own, with the limits that a host sets; no code of the module runs in the caller. The
// call waits for the answer. [any-thread]

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "cluster/sharding/protocol/policy.hpp"
#include "host/config/config.hpp"
#include "host/strategies/strategy_process.hpp"
#include "shoal/allocation_view.hpp"
#include "shoal/base/result.hpp"

namespace shoal::strategies {

struct FileAsk {
  std::filesystem::path file;
  std::string strategy{};  // empty: the only one that the module has
  std::vector<sharding::Setting> settings{};
  std::int64_t timeout_ms = 1'000;
  config::ModuleTable module_config{};  // for its `init`
  ProcessOptions process{};
};

struct FileAnswer {
  std::string strategy;     // its name
  AllocationAnswer answer;  // `settled`, or dropped with the reason
  std::string output;       // the end of what it has printed or logged, for stderr
};

// An error: the file is no module with that strategy. The message names the file, and what it has. Requires:
// the view keeps the ABI's promises.
Result<FileAnswer> ask_file(const FileAsk& ask, const AllocationView& view);

}  // namespace shoal::strategies
