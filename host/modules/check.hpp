#pragma once
// Implements `shoal module check FILE`. It loads a copy of the module into this process as a host would,
// unloads it again, and reports on the handshake, exports, types, messages and strategies, and on whether it
// was unmapped. [control]

#include <filesystem>
#include <string>

#include "host/config/config.hpp"
#include "host/modules/host_table.hpp"
#include "host/modules/registry.hpp"

namespace shoal::modules {

struct CheckOptions {
  std::string host_version;
  config::ModuleTable module_config;  // given to `init`
  Registry::TypeConfig type_config;   // empty: every type gets an empty table
  LogFunction log;                    // receives the module's log lines; may be empty
};

struct CheckReport {
  bool passed = false;
  std::string text;  // human-readable; each problem is a line that starts with "problem:"

  // The command's exit code: 0 if the check passed, otherwise 1.
  int exit_code() const { return passed ? 0 : 1; }
};

// Never fails: errors are part of the report.
CheckReport check_module_file(const std::filesystem::path& path, const CheckOptions& options);

}  // namespace shoal::modules
