#pragma once
// fill_logs appends the records of an export to the logs of a journal of either kind. The records keep their
// sequence numbers, on which the ids of emits and asks depend. A log that has some of them from an
// interrupted import gets the rest.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <vector>

#include "host/features/backup/manifest.hpp"
#include "journal/lane_log.hpp"
#include "shoal/base/result.hpp"

namespace shoal::backup {

// The positions that replace those in a shard's exported records.
using Seeks = std::map<journal::LogShard, std::vector<journal::SourcePosition>>;

// Blocks until the log has results. Returns false to give up. `progress` changes whenever something was done.
using WaitForLog = std::function<bool(std::uint64_t progress)>;

// Returns the function for the `first_of` option of a log.
std::function<journal::Sequence(journal::LogShard)> first_sequences(const Manifest& manifest);

// Succeeds once all records are committed and all logs are closed. After an error, `log` must not be used.
// Requires: `log` has the option `first_sequences(manifest)`, and has claimed nothing.
Result<void> fill_logs(journal::LaneLog& log, const std::filesystem::path& directory,
                       const Manifest& manifest, const Seeks& seeks, const WaitForLog& wait);

}  // namespace shoal::backup
