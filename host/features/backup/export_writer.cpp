#include "host/features/backup/export_writer.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstdio>
#include <utility>
#include <variant>

#include "host/engine/shard_log/positions.hpp"
#include "host/features/backup/export_files.hpp"
#include "journal/crc32c.hpp"
#include "journal/fragments.hpp"
#include "journal/lane_log.hpp"
#include "shoal/base/descriptor.hpp"
#include "shoal/base/files.hpp"

namespace shoal::backup {
namespace {

namespace fs = std::filesystem;

constexpr const char* reservation_file = "manifest.part";  // keeps a second export out of the directory
constexpr const char* unscrubbed_file = "unscrubbed.part";
constexpr std::size_t log_buffer_bytes = 256 * 1024;
constexpr std::size_t buffered_bytes_max = 32 * 1024 * 1024;

Result<void> append_to_file(const fs::path& path, std::string_view bytes, int flags) {
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_APPEND | O_CLOEXEC | flags, 0600));
  if (file.number() < 0) return file_error(path, "cannot be opened");
  while (!bytes.empty()) {
    const ssize_t written = ::write(file.number(), bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) return file_error(path, "cannot be written");
    if (written > 0) bytes.remove_prefix(static_cast<std::size_t>(written));
  }
  // A network file system may report a failed write only when a descriptor of the file is closed.
  if (::close(::dup(file.number())) != 0) return file_error(path, "cannot be written");
  // The disk then works while the journal is being read. Errors are left to the final sync.
  static_cast<void>(::sync_file_range(file.number(), 0, 0, SYNC_FILE_RANGE_WRITE));
  return success();
}

// Creates the directory and its missing parents durably.
Result<void> make_private_directory(const fs::path& path) {
  std::error_code ignored;
  if (fs::is_directory(path, ignored)) return success();
  SHOAL_TRYV(make_private_directory(path.parent_path()));
  if (!path.has_filename()) return success();  // a trailing slash
  if (::mkdir(path.c_str(), 0700) != 0) return file_error(path, "cannot be created");
  return sync_path(path.parent_path());
}

void add_positions(const journal::RecordBody& body, engine::Positions& positions) {
  const auto add = [&positions](const auto& sources) {
    for (const auto& source : sources) positions.add_logged(source);
  };
  if (const auto* turn = std::get_if<journal::TurnRecord>(&body)) add(turn->effects.sources);
  if (const auto* states = std::get_if<journal::States>(&body)) add(states->effects.sources);
  if (const auto* part = std::get_if<journal::CheckpointPart>(&body)) add(part->sources);
}

}  // namespace

struct ExportWriter::Log {
  explicit Log(ExportedLog empty) : file(std::move(empty)) {}

  ExportedLog file;  // its size and checksum do not include `buffer`
  std::string buffer;
  const engine::LogOwnership no_ownership{{}};
  engine::Positions positions{no_ownership};
  journal::Sequence last_erasure;  // 0 if there is none
  journal::RecordJoiner joiner;
};

// The draft of the manifest keeps a second export out of the directory.
Result<std::unique_ptr<ExportWriter>> ExportWriter::create(const fs::path& directory) {
  std::error_code failure;
  SHOAL_TRYV(make_private_directory(fs::absolute(directory, failure)));
  for (const fs::directory_entry& entry : fs::directory_iterator(directory, failure)) {
    if (entry.path().filename() == "lost+found") continue;
    return error(ErrorCode::refused, "{} is not empty: give each export a new directory", directory.string());
  }
  if (failure)
    return error(ErrorCode::failed, "{}: cannot be listed: {}", directory.string(), failure.message());
  // The root of a mounted volume may belong to another user, and then keeps its mode.
  fs::permissions(directory, fs::perms::owner_all, failure);
  SHOAL_TRYV(append_to_file(directory / reservation_file, "", O_CREAT | O_EXCL));
  return std::unique_ptr<ExportWriter>(new ExportWriter(directory));
}

ExportWriter::ExportWriter(fs::path directory) : directory_(std::move(directory)) {}

ExportWriter::~ExportWriter() {
  if (is_complete_) return;
  std::error_code ignored;
  for (const char* name : {manifest_file, reservation_file, unscrubbed_file})
    fs::remove(directory_ / name, ignored);
  for (const auto& [shard, log] : logs_) fs::remove(directory_ / file_of(log->file), ignored);
}

void ExportWriter::begin(const std::string& type, journal::LogShard shard) {
  std::unique_ptr<Log>& log = logs_[shard];
  if (log) {
    buffered_bytes_ -= log->buffer.size();
    const fs::path path = directory_ / file_of(log->file);
    if (::unlink(path.c_str()) != 0 && errno != ENOENT && status_)
      status_ = file_error(path, "cannot be removed");
  }
  log = std::make_unique<Log>(ExportedLog{type, shard.shard});
}

void ExportWriter::record(journal::LogShard shard, std::string_view bytes) {
  if (!status_) return;
  Log& log = *logs_.at(shard);
  Result<const journal::Record*> record = decoder_.decode(bytes);
  if (record && log.file.records == 0) log.file.first = record.value()->header.sequence;
  if (record) record = log.joiner.add(*record.value());
  if (!record) {
    status_ = error(ErrorCode::refused, "shard {} of {}: {}", shard.shard.value, log.file.type,
                    record.error().message);
    return;
  }
  append(log, bytes);
  if (record.value() == nullptr) return;
  add_positions(record.value()->body, log.positions);
  if (!journal::erased_by(record.value()->body).empty()) log.last_erasure = record.value()->header.sequence;
}

void ExportWriter::append(Log& log, std::string_view record) {
  log.buffer += record;
  ++log.file.records;
  buffered_bytes_ += record.size();
  if (log.buffer.size() >= log_buffer_bytes) flush(log);
  if (buffered_bytes_ < buffered_bytes_max) return;
  for (const auto& [shard, each] : logs_) flush(*each);
}

void ExportWriter::flush(Log& log) {
  const std::string bytes = std::exchange(log.buffer, {});
  buffered_bytes_ -= bytes.size();
  if (bytes.empty() || !status_) return;
  status_ = append_to_file(directory_ / file_of(log.file), bytes, log.file.bytes == 0 ? O_CREAT | O_EXCL : 0);
  log.file.bytes += bytes.size();
  log.file.crc = journal::crc32c(bytes, log.file.crc);
}

Result<void> ExportWriter::scrub(Log& log, std::size_t erasure_bytes_max) {
  for (journal::Sequence noted; noted < log.last_erasure;) {
    Erasures erasures;
    SHOAL_TRYV(read_whole_records(directory_, log.file, [&](const journal::Record& record) -> Result<void> {
      if (record.header.sequence <= noted || erasures.bytes() >= erasure_bytes_max) return success();
      erasures.note(record);
      noted = record.header.sequence;
      return success();
    }));
    SHOAL_TRYV(rewrite(log, erasures));
  }
  return success();
}

Result<void> ExportWriter::rewrite(Log& log, Erasures& erasures) {
  const fs::path path = directory_ / file_of(log.file);
  const fs::path original = directory_ / unscrubbed_file;
  if (std::rename(path.c_str(), original.c_str()) != 0) return file_error(path, "cannot be renamed");
  const ExportedLog whole = std::exchange(log.file, {log.file.type, log.file.shard, log.file.first});
  std::string bytes;
  journal::Epoch epoch;
  const auto write = [&](const journal::RecordBody& body) {
    const journal::Sequence next{log.file.first.value + log.file.records};
    bytes.assign(journal::encoded_bytes(body), '\0');
    journal::encode({log.file.log_shard(), epoch, next, journal::kind_of(body)}, body, bytes.data());
    append(log, bytes);
  };
  // `renew` keeps the numbering where fewer fragments are left.
  const auto fill_until = [&](std::uint64_t sequence) {
    while (log.file.first.value + log.file.records < sequence) write(journal::Renew{});
  };
  SHOAL_TRYV(read_log_file(original, whole, [&](const journal::Record& stored) -> Result<void> {
    epoch = stored.header.epoch;
    SHOAL_TRY(record, log.joiner.add(stored));
    if (record == nullptr) return success();
    fill_until(record->header.sequence.value);
    const journal::RecordBody body = erasures.scrubbed(*record);
    if (journal::encoded_bytes(body) <= journal::with_headroom(journal::record_bytes_max_default)) {
      write(body);
    } else {
      journal::for_each_fragment(record->header, body, journal::record_bytes_max_default, write);
    }
    return status_;
  }));
  fill_until(whole.first.value + whole.records);
  flush(log);
  if (::unlink(original.c_str()) != 0) return file_error(original, "cannot be removed");
  return status_;
}

std::vector<ShardPositions> ExportWriter::positions() const {
  std::vector<ShardPositions> all;
  all.reserve(logs_.size());
  for (const auto& [shard, log] : logs_)
    all.push_back({log->file.type, shard.shard, log->positions.logged().all()});
  return all;
}

journal::Sequence ExportWriter::last_of(journal::LogShard shard) const {
  const auto log = logs_.find(shard);
  if (log == logs_.end() || log->second->file.records == 0) return {};
  return journal::Sequence(log->second->file.first.value + log->second->file.records - 1);
}

Result<void> ExportWriter::finish(Manifest& manifest, std::size_t erasure_bytes_max) {
  for (const auto& [shard, log] : logs_) {
    flush(*log);
    if (status_) SHOAL_TRYV(scrub(*log, erasure_bytes_max));
  }
  if (!status_) return status_;
  for (const auto& [shard, log] : logs_) {
    if (log->file.records == 0) continue;
    SHOAL_TRYV(sync_path(directory_ / file_of(log->file)));
    manifest.logs.push_back(log->file);
  }
  const std::string bytes = encode(manifest);
  if (const Result<Manifest> readable = decode_manifest(bytes); !readable)
    return error(ErrorCode::failed, "the manifest could not be imported: {}", readable.error().message);
  SHOAL_TRYV(sync_path(directory_));
  SHOAL_TRYV(replace_file(directory_ / manifest_file, bytes));
  ::unlink((directory_ / reservation_file).c_str());
  is_complete_ = true;
  return success();
}

}  // namespace shoal::backup
