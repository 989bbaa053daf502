#pragma once
// Resharder turns the logs of an export into those of the same journal with other layouts. It needs no
// module. It holds the ledgers of all logs in memory, and streams the entities and the request outcomes.
// README.md has the rules. The calls block.

#include <cstdint>
#include <filesystem>
#include <memory>
#include <span>

#include "host/features/backup/log_filler.hpp"
#include "host/features/backup/reshard/moved_asks.hpp"
#include "host/features/backup/reshard/moved_tells.hpp"

namespace shoal::backup {

class Resharder {
 public:
  // Reads the export. Fails with `refused` if it has something that cannot be moved safely. Requires: each
  // layout accepts the ids of its type's entities.
  static Result<std::unique_ptr<Resharder>> plan(std::filesystem::path directory, Manifest exported,
                                                 Layouts layouts);

  // Describes the result. A resharded type has a log for each shard, of which only `first` is set.
  const Manifest& manifest() const { return manifest_; }
  // Whether sources have to go back for records that were forwarded, but have not run.
  bool rereads_records() const { return rereads_records_; }
  // Adds a record to the end of one of those logs.
  void add(journal::LogShard shard, const journal::RecordBody& body) { additions_.add(shard, body); }
  // Implements WriteLogs for the logs of `manifest()`.
  Result<void> write(std::span<const ExportedLog> logs, const AppendRecord& append) const;

 private:
  class Output;
  // A former log's rows have expired if they precede its last reset, or expire before its output watermark.
  struct Horizon {
    journal::Sequence last_reset;
    std::int64_t output_ms = journal::no_watermark;
  };

  Resharder(std::filesystem::path directory, Manifest exported, Layouts layouts);
  Result<AllLedgers> read_ledgers() const;
  Result<void> replace_logs(const journal::JournalType& type, const AllLedgers& ledgers,
                            const MovedTells& tells);
  Result<void> copy(const ExportedLog& log, Output& output) const;
  Result<void> split(const ExportedLog& former, const Layout& layout, Output& output) const;

  const std::filesystem::path directory_;
  const Manifest exported_;
  const Layouts layouts_;
  Manifest manifest_ = exported_;
  MovedAsks asks_{layouts_};
  Additions additions_;
  std::map<journal::LogShard, Horizon> horizons_;
  bool rereads_records_ = false;
};

}  // namespace shoal::backup
