#pragma once
// A non-durable source that does not start at its group's offsets would forget a seek at a restart. Its host
// therefore keeps the targets in the data directory, until the source is resumed. The functions block.
// [any-thread]

#include <string>

#include "host/config/config.hpp"
#include "host/sources/seek_targets.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sources {

// Fails as `read_state_file` does.
Result<SeekTargets> saved_seeks(const config::Config& config, const std::string& source);
// Adds to the saved targets durably. Does nothing if a log or the group keeps the source's position.
Result<void> save_seeks(const config::Config& config, const config::Source& source, SeekTargets targets);
void forget_seeks(const config::Config& config, const std::string& source);

}  // namespace shoal::sources
