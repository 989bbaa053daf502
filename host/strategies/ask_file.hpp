#pragma once
// Runs a strategy from a module file that no host has loaded, for `shoal strategy plan --module`. The
// strategy runs in a separate process with the same limits as in a host, so no module code runs in the
// caller. The call blocks. [any-thread]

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
  std::string strategy{};  // empty: the module's only strategy
  std::vector<sharding::Setting> settings{};
  std::int64_t timeout_ms = 1'000;
  config::ModuleTable module_config{};  // for its `init`
  ProcessOptions process{};
};

struct FileAnswer {
  std::string strategy;     // its name
  AllocationAnswer answer;  // `settled`, or discarded with a reason
  std::string output;       // the tail of what it printed or logged
};

// Fails if the file is not a module with that strategy; the message lists the strategies that it has.
// Requires: the view satisfies the ABI's invariants.
Result<FileAnswer> ask_file(const FileAsk& ask, const AllocationView& view);

}  // namespace shoal::strategies
