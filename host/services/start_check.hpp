#pragma once
// check_start finds everything that a host would reject in its settings and in the files that the settings
// refer to, without starting a host. [main]
//
// The check runs the same validation functions as the host's components. These functions contact no broker,
// take no lock or port that a host needs, and copy modules only to a temporary directory, so the check is
// safe while a host with the same configuration is running. Modules are loaded and their `init` runs, as in
// `shoal module check`.

#include <set>
#include <string>

#include "host/config/config.hpp"
#include "host/config/document.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

// `file` is the application in the host's file. The error is bad_config, with one line per problem.
// Requires: the configuration has loaded without errors.
Result<void> check_start(const config::Config& config, const config::Document& file);

class Journal;

// Fails if the journal contradicts the settings of a type that a running host is about to open. `types` are
// those of all modules.
Result<void> check_with_journal(const config::Config& config, const std::string& type,
                                const std::set<std::string>& types, const Journal& journal);

}  // namespace shoal::control
