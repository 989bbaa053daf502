#pragma once
// read_module_interface loads a copy of a module into this process, in order to learn what callers can send
// to its entities. It runs the module's `init`, but configures no type. [control]

#include <filesystem>
#include <string>

#include "host/config/config.hpp"
#include "host/http/call_openapi.hpp"
#include "host/modules/host_table.hpp"
#include "shoal/base/result.hpp"

namespace shoal::modules {

struct InterfaceOptions {
  std::string host_version;
  config::ModuleTable module_config;  // passed to the module's `init`
  LogFunction log;
};

// Fails if a host would refuse the file, or if the module has no entity types.
Result<management::CallInterface> read_module_interface(const std::filesystem::path& path,
                                                        const InterfaceOptions& options);

}  // namespace shoal::modules
