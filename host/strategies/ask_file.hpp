#pragma once
// ask_file runs a shard allocation strategy from a module file that no host has loaded, for `shoal strategy
// plan --module`. The strategy runs in a separate process with the same limits as in a host, so no module
// code runs in the caller's process. The call blocks. [any-thread]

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
  std::string strategy{};  // if empty, the module's only strategy is used
  std::vector<sharding::Setting> settings{};
  std::int64_t timeout_ms = 1'000;
  config::ModuleTable module_config{};  // passed to the module's `init`
  ProcessOptions process{};
};

struct FileAnswer {
  std::string strategy;     // the strategy's name
  AllocationAnswer answer;  // the final answer (see `settled`), or why it was discarded
  std::string output;       // the end of what the strategy printed or logged
};

// Fails if the file is not a module with that strategy; the message lists the strategies that the file has.
// Requires: `view`, the strategy's input, satisfies the ABI's invariants.
Result<FileAnswer> ask_file(const FileAsk& ask, const AllocationView& view);

}  // namespace shoal::strategies
