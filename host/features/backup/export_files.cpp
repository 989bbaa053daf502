#include "host/features/backup/export_files.hpp"

#include <fcntl.h>
#include <fmt/core.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "journal/crc32c.hpp"
#include "journal/fragments.hpp"
#include "journal/lane_log.hpp"
#include "shoal/base/descriptor.hpp"

namespace shoal::backup {
namespace {

constexpr std::size_t read_piece_bytes = 256 * 1024;

Error damaged_file(const std::filesystem::path& path, std::string_view why) {
  return error(ErrorCode::refused, "{} is damaged ({}): copy the export again, or use another one",
               path.string(), why);
}

// Calls `take` for each piece of a regular file of at most `bytes_max` bytes.
Result<void> read_pieces(const std::filesystem::path& path, std::uint64_t bytes_max,
                         const std::function<Result<void>(std::string_view)>& take) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (file.number() < 0 && errno == ENOENT) {
    return error(ErrorCode::refused,
                 "{} is missing, so the export is incomplete: copy it again, or use another one",
                 path.string());
  }
  struct stat about {};
  if (file.number() < 0 || ::fstat(file.number(), &about) != 0) return file_error(path, "cannot be opened");
  if (!S_ISREG(about.st_mode)) return damaged_file(path, "it is not a regular file");
  if (std::cmp_greater(about.st_size, bytes_max)) return damaged_file(path, "it is too long");
  std::string piece(std::min(read_piece_bytes, static_cast<std::size_t>(about.st_size)), '\0');
  for (;;) {
    const ssize_t size = ::read(file.number(), piece.data(), piece.size());
    if (size == 0) return success();
    if (size < 0 && errno != EINTR) return file_error(path, "cannot be read");
    if (size > 0) SHOAL_TRYV(take({piece.data(), static_cast<std::size_t>(size)}));
  }
}

}  // namespace

std::string file_of(const ExportedLog& log) { return fmt::format("{}.{}.log", log.type, log.shard.value); }

Error file_error(const std::filesystem::path& path, std::string_view what) {
  const std::string why = std::strerror(errno);
  return error(ErrorCode::failed, "{}: {}: {}", path.string(), what, why);
}

Result<Manifest> read_manifest(const std::filesystem::path& directory) {
  std::error_code ignored;
  if (!std::filesystem::is_directory(directory, ignored))
    return error(ErrorCode::not_found, "{}: there is no such directory", directory.string());
  const std::filesystem::path path = directory / manifest_file;
  std::string bytes;
  SHOAL_TRYV(read_pieces(path, manifest_bytes_max, [&bytes](std::string_view piece) -> Result<void> {
    bytes += piece;
    return success();
  }));
  Result<Manifest> manifest = decode_manifest(bytes);
  if (!manifest) return damaged_file(path, manifest.error().message);
  return manifest;
}

Result<void> LogDecoder::add(std::string_view piece, const RecordVisitor& visit) {
  crc_ = journal::crc32c(piece, crc_);
  rest_ += piece;
  std::string_view rest = rest_;
  while (rest.size() >= journal::record_header_bytes) {
    const journal::Sequence sequence{log_.first.value + records_};
    const std::size_t length = journal::length_at(rest);
    if (length == 0 || length > journal::with_headroom(journal::record_bytes_max_default))
      return error(ErrorCode::refused, "record {} has an invalid length", sequence.value);
    if (length > rest.size()) break;
    const Result<const journal::Record*> record = decoder_.decode(rest.substr(0, length));
    if (!record || record.value()->header.shard != shard_ || record.value()->header.sequence != sequence ||
        records_ == log_.records)
      return error(ErrorCode::refused, "record {} is malformed or misplaced", sequence.value);
    SHOAL_TRYV(visit(*record.value()));
    ++records_;
    rest.remove_prefix(length);
  }
  rest_.erase(0, rest_.size() - rest.size());
  return success();
}

Result<void> LogDecoder::finish() const {
  if (records_ != log_.records || !rest_.empty())
    return error(ErrorCode::refused, "it ends after {} of its {} records", records_, log_.records);
  if (crc_ != log_.crc) return error(ErrorCode::refused, "its checksum does not match");
  return success();
}

Result<void> read_log_file(const std::filesystem::path& path, const ExportedLog& log,
                           const RecordVisitor& visit) {
  LogDecoder decoder(log);
  bool has_visitor_failed = false;
  const RecordVisitor watched = [&](const journal::Record& record) {
    Result<void> visited = visit(record);
    has_visitor_failed = !visited;
    return visited;
  };
  const auto named = [&](Result<void> result) -> Result<void> {
    if (result || has_visitor_failed) return result;
    return damaged_file(path, result.error().message);
  };
  SHOAL_TRYV(read_pieces(path, log.bytes,
                         [&](std::string_view piece) { return named(decoder.add(piece, watched)); }));
  return named(decoder.finish());
}

Result<void> read_whole_records(const std::filesystem::path& directory, const ExportedLog& log,
                                const RecordVisitor& visit) {
  journal::RecordJoiner joiner;
  return read_log_file(directory / file_of(log), log, [&](const journal::Record& stored) -> Result<void> {
    SHOAL_TRY(record, joiner.add(stored));
    return record == nullptr ? success() : visit(*record);
  });
}

}  // namespace shoal::backup
