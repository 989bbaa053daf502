#pragma once
// check_abandoned_logs keeps a type from starting empty while the journal has its states in a log that the
// configuration no longer uses. It does no I/O.

#include <set>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "journal/writer.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

struct StartingType {
  std::string name;
  std::vector<std::string> topics{};  // those that feed it
};

// Fails with `refused`, and names each way out, if the type has lost its durability or its `renamed_from`, or
// if it has no log and takes the place of a type that has vanished. `loaded` has the types of this host's
// modules.
Result<void> check_abandoned_logs(const config::Config& config, const StartingType& type,
                                  const journal::LogWriters& logs, const std::set<std::string>& loaded);

}  // namespace shoal::control
