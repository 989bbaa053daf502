#pragma once
// These functions name, read and verify the files of an export (see FORMAT.md). They block.

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

#include "host/features/backup/manifest.hpp"
#include "journal/record_codec.hpp"
#include "shoal/base/result.hpp"

namespace shoal::backup {

inline constexpr const char* manifest_file = "manifest";
std::string file_of(const ExportedLog& log);

// Describes the failure of a system call from `errno`.
Error file_error(const std::filesystem::path& path, std::string_view what);

// Fails with `refused` if the export is incomplete or its manifest is damaged.
Result<Manifest> read_manifest(const std::filesystem::path& directory);

// The record is valid during the call. An error ends the read.
using RecordVisitor = std::function<Result<void>(const journal::Record&)>;

// LogDecoder splits the bytes of a log's file into records, and verifies them against the manifest. It holds
// at most one record besides the piece that it is given. Its errors are `refused`, or the visitor's.
class LogDecoder {
 public:
  // `log` must outlive this object.
  explicit LogDecoder(const ExportedLog& log) : log_(log), shard_(log.log_shard()) {}

  Result<void> add(std::string_view piece, const RecordVisitor& visit);
  // Only this call verifies the checksum.
  Result<void> finish() const;

 private:
  const ExportedLog& log_;
  const journal::LogShard shard_;
  journal::RecordDecoder decoder_;
  std::string rest_;
  std::uint64_t records_ = 0;
  std::uint32_t crc_ = 0;
};

// Visits the records of the file at `path`. Fails with `refused` if the file is missing or damaged, which may
// show only after records have been visited.
Result<void> read_log_file(const std::filesystem::path& path, const ExportedLog& log,
                           const RecordVisitor& visit);
// Likewise for the log in an export's directory, but with whole records in place of fragments.
Result<void> read_whole_records(const std::filesystem::path& directory, const ExportedLog& log,
                                const RecordVisitor& visit);

}  // namespace shoal::backup
