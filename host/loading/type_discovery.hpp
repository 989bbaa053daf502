#pragma once
// This file implements application::Environment::discover. A module lists its types only after its `init`,
// so a file that the host has not loaded is initialized in a child process. [control]

#include <functional>
#include <set>
#include <string>

#include "host/base/worker.hpp"
#include "host/loading/module_runtime.hpp"

namespace shoal::control {

// The referenced objects must outlive the thread's jobs.
struct DiscoveryParts {
  const config::HostConfig& host;
  const application::Revision& newest;
  const ModuleFiles& files;
  const ModuleRuntime& runtime;
  base::Worker& thread;
};

void discover_types(const DiscoveryParts& parts, const config::Document& next,
                    const std::set<std::string>& modules, std::function<void(application::Discovery)> done);

}  // namespace shoal::control
