#pragma once
// check_start finds everything that a host would reject in its settings and in the files that the settings
// refer to, without starting a host. [main]
//
// The check runs the same validation functions as the host's components. These functions contact no broker,
// take no lock or port that a host needs, and copy modules only to a temporary directory, so the check is
// safe while a host with the same configuration is running. Modules are loaded and their `init` runs, as in
// `shoal module check`.

#include "host/config/config.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

// The error is bad_config, with one line per problem. Requires: the configuration has loaded without errors.
Result<void> check_start(const config::Config& config);

}  // namespace shoal::control
