#pragma once
// run_local_cluster implements `shoal run --processes`: it runs several hosts of one configuration as child
// processes, copies their logs to stderr, and restarts those that die. [main]

#include <cstdint>

#include "host/command/configuration.hpp"

namespace shoal::command {

// Returns the exit code once all hosts have ended. `loaded` is the result of `source`. Blocks SIGINT, SIGTERM
// and SIGHUP, and passes them on to the hosts. Requires: no other thread has been started.
Result<int> run_local_cluster(std::uint32_t count, const ConfigSource& source, const config::Loaded& loaded);

}  // namespace shoal::command
