#pragma once
// fill_logs appends the records of an export to the logs of a journal of either kind. The records keep their
// sequence numbers, on which the ids of emits and asks depend. A log that has some of them from an
// interrupted import gets the rest.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <span>
#include <vector>

#include "host/features/backup/manifest.hpp"
#include "journal/lane_log.hpp"
#include "shoal/base/result.hpp"

namespace shoal::backup {

// The positions that replace those in a shard's exported records.
using Seeks = std::map<journal::LogShard, std::vector<journal::SourcePosition>>;

// Blocks until the log has results. Returns false to give up. `progress` changes whenever something was done.
using WaitForLog = std::function<bool(std::uint64_t progress)>;

// Adds a record to a log. An error must end the writing.
using AppendRecord = std::function<Result<void>(journal::LogShard, const journal::RecordBody&)>;
// Produces all records of these logs, from their `first` on, and the same ones in every run.
using WriteLogs = std::function<Result<void>(std::span<const ExportedLog>, const AppendRecord&)>;

// Produces the records of the export in `directory`.
WriteLogs copy_of(std::filesystem::path directory);

// Returns the function for the `first_of` option of a log.
std::function<journal::Sequence(journal::LogShard)> first_sequences(const Manifest& manifest);

// Succeeds once all records are committed and all logs are closed. After an error, `log` must not be used.
// Requires: `log` has the option `first_sequences(manifest)`, and has claimed nothing.
Result<void> fill_logs(journal::LaneLog& log, const Manifest& manifest, const WriteLogs& write,
                       const Seeks& seeks, const WaitForLog& wait);

}  // namespace shoal::backup
