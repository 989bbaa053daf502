#pragma once
// ExportWriter writes the records that a JournalTail copies into the files of a new export. The export is
// complete once its manifest exists, which is written last. The calls block, and the class is not
// thread-safe.
//
// Bounds: at most 32 MiB of records are buffered, and no file stays open. The ids of erased entities are held
// for one log at a time.

#include <cstddef>
#include <filesystem>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "host/features/backup/erasures.hpp"
#include "host/features/backup/manifest.hpp"
#include "journal/journal_tail.hpp"
#include "journal/record_codec.hpp"

namespace shoal::backup {

// What a shard's log says that the shard has consumed.
struct ShardPositions {
  std::string type;
  ShardId shard;
  std::vector<engine::SourcePositions::Position> positions;
};

class ExportWriter final : public journal::TailSink {
 public:
  // Creates the directory, which may be on any file system. Fails with `refused` if it exists and is not
  // empty.
  static Result<std::unique_ptr<ExportWriter>> create(const std::filesystem::path& directory);
  // Removes the files of an export that is not complete.
  ~ExportWriter() override;
  ExportWriter(const ExportWriter&) = delete;
  ExportWriter& operator=(const ExportWriter&) = delete;

  void begin(const std::string& type, journal::LogShard shard) override;
  void record(journal::LogShard shard, std::string_view bytes) override;
  // The first failure of those two functions, after which they do nothing.
  const Result<void>& status() const { return status_; }

  std::vector<ShardPositions> positions() const;
  // The number of the shard's last record, or 0 if it has none.
  journal::Sequence last_of(journal::LogShard shard) const;
  // Removes the data of erased entities, adds the logs to the manifest, and makes the export durable.
  // A log is rewritten once for each `erasure_bytes_max` of their ids.
  Result<void> finish(Manifest& manifest, std::size_t erasure_bytes_max = 128 * 1024 * 1024);

 private:
  struct Log;

  explicit ExportWriter(std::filesystem::path directory);
  void append(Log& log, std::string_view record);
  void flush(Log& log);
  Result<void> scrub(Log& log, std::size_t erasure_bytes_max);
  Result<void> rewrite(Log& log, Erasures& erasures);

  const std::filesystem::path directory_;
  std::map<journal::LogShard, std::unique_ptr<Log>> logs_;
  journal::RecordDecoder decoder_;
  std::size_t buffered_bytes_ = 0;
  Result<void> status_ = success();
  bool is_complete_ = false;
};

}  // namespace shoal::backup
