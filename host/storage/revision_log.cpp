#include "host/storage/revision_log.hpp"

#include <algorithm>
#include <fstream>
#include <system_error>
#include <utility>

#include "host/application/stored_files.hpp"
#include "host/modules/module_file.hpp"
#include "host/process/random_number.hpp"

namespace shoal::control {
namespace {

using application::History;
using application::piece_bytes;
using application::SigningKeys;
using application::StoredHistory;
using journal::files_shard;
using journal::revisions_shard;

constexpr std::size_t revision_attempts_max = 8;
constexpr std::uint64_t revision_backoff_ms = 20;  // doubles with each attempt
// Damage gives the same error each time, whereas a race with a writer names other records.
constexpr std::size_t same_damage_max = 3;
// A takeover that lasts for this many attempts has been interrupted.
constexpr std::size_t contested_attempts_max = 6;
// In the file log, each claim keeps a segment from being deleted.
constexpr std::size_t claims_per_checkpoint = 16;

Error damaged_application(const std::string& why) {
  return error(ErrorCode::bad_config,
               "the journal's log of the application is damaged: {}; stop all hosts of this journal, and {}",
               why, journal::lost_application_advice);
}

// Repeats an attempt that has met another writer. The random backoff lets one of two racing writers finish.
template <class Attempt>
auto with_retries(LogWait& wait, const Attempt& attempt) -> decltype(attempt(0)) {
  Error last;
  for (std::size_t index = 0, repeats = 0; index < revision_attempts_max; ++index) {
    if (index > 0) {
      const std::uint64_t pause_ms = process::random_number() % (revision_backoff_ms << index);
      SHOAL_TRYV(wait.pause(static_cast<std::int64_t>(pause_ms)));
    }
    auto result = attempt(index);
    if (result) return result;
    const ErrorCode code = result.error().code;
    if (code != ErrorCode::refused && code != ErrorCode::failed && code != ErrorCode::overloaded)
      return result;
    repeats = result.error().message == last.message ? repeats + 1 : 1;
    last = std::move(result).error();
    if (code == ErrorCode::refused && repeats == same_damage_max) return damaged_application(last.message);
  }
  return error(ErrorCode::unavailable, "the journal's log of the application is unavailable: {}",
               last.message);
}

Error not_authentic(const StoredHistory& stored) {
  return error(ErrorCode::bad_config,
               "revision {} in the journal {}: give all hosts the same node.module_key_file; if the key is "
               "new, review and sign the revisions with 'shoal journal sign --config FILE'",
               stored.history.back().number,
               stored.signature.empty() ? "is not signed" : "is forged, or signed with another key");
}

}  // namespace

// The file was valid at startup, so it is probably being replaced.
Result<SigningKeys> RevisionLog::keys() const {
  Result<SigningKeys> read = application::read_keys(options_.key_file);
  if (read) return read;
  return error(ErrorCode::unavailable, read.error().message);
}

Result<void> RevisionLog::accept(const StoredHistory& stored, const SigningKeys& keys) {
  if (stored.history.empty()) {
    if (newest_ == 0) return success();
    return error(ErrorCode::refused, "it is empty, although it had revision {}", newest_);
  }
  if (!keys.empty() && !is_authentic(stored, keys)) return not_authentic(stored);
  // A broker that has just become the leader may report an end that is too early.
  if (stored.history.back().number < newest_) {
    return error(ErrorCode::failed, "it ends with revision {}, although it had revision {}",
                 stored.history.back().number, newest_);
  }
  newest_ = stored.history.back().number;
  needed_ = application::needed_files(stored.history);
  return success();
}

// --- Reading --------------------------------------------------------------------------------------

// If one writer has died before closing the log and the next one in the middle of its claim, only another
// claim can decide whether the last revision is committed.
Result<StoredHistory> RevisionLog::observe(std::size_t attempt) {
  application::HistoryReader reader;
  SHOAL_TRY(tail, options_.logs->read(revisions_shard, reader, wait_));
  if (tail == ApplicationLogs::Tail::settled || reader.is_closed() || reader.records() == 0)
    return reader.result();
  if (attempt < contested_attempts_max) return error(ErrorCode::failed, "another host is claiming it");
  Result<StoredHistory> stored = claim();
  if (stored) static_cast<void>(writer_->close(revisions_shard));
  writer_.reset();
  return stored;
}

Result<StoredHistory> RevisionLog::read_unverified() {
  return with_retries(wait_, [this](std::size_t attempt) { return observe(attempt); });
}

Result<History> RevisionLog::read() {
  SHOAL_TRY(current_keys, keys());
  return with_retries(wait_, [&](std::size_t attempt) -> Result<History> {
    SHOAL_TRY(stored, observe(attempt));
    // This build cannot encode such a revision, and so cannot verify it. It runs none of it either.
    if (stored.history.empty() || stored.history.back().cluster_version <= cluster::this_build().version_max)
      SHOAL_TRYV(accept(stored, current_keys));
    return std::move(stored.history);
  });
}

Result<std::vector<std::byte>> RevisionLog::fetch(const std::string& sha256) {
  const Error missing =
      error(ErrorCode::not_found, "the journal has no module file {}: upload it with 'shoal apply'", sha256);
  auto fetched = [&]() -> Result<std::vector<std::byte>> {
    if (!std::ranges::binary_search(needed_, sha256)) SHOAL_TRYV(read());
    if (!std::ranges::binary_search(needed_, sha256)) return missing;
    return with_retries(wait_, [&](std::size_t) -> Result<std::vector<std::byte>> {
      application::FileFinder finder(sha256);
      SHOAL_TRYV(options_.logs->read(files_shard, finder, wait_));
      if (auto content = finder.take()) return std::move(*content);
      SHOAL_TRYV(finder.status());
      return missing;
    });
  }();
  if (fetched || fetched.error().code != ErrorCode::bad_config) return fetched;
  return error(ErrorCode::not_found, "module file {} cannot be fetched: {}", sha256, fetched.error().message);
}

// --- Writing --------------------------------------------------------------------------------------

Result<StoredHistory> RevisionLog::claim() {
  cleanup_.reset();
  writer_.reset();
  SHOAL_TRY(log, options_.logs->open(wait_));
  writer_.emplace(std::move(log), wait_);
  application::HistoryReader reader;
  SHOAL_TRYV(writer_->claim(revisions_shard, reader));
  return reader.result();
}

Result<void> RevisionLog::append(const application::Revision& revision) {
  SHOAL_TRYV(application::decode_revision(encode(revision)));
  SHOAL_TRY(current_keys, keys());
  return with_retries(wait_, [&](std::size_t) { return try_append(revision, current_keys); });
}

Result<StoredHistory> RevisionLog::claim_to_write(const SigningKeys& keys) {
  SHOAL_TRY(stored, claim());
  if (is_too_new(stored.history, cluster::this_build()))
    return error(ErrorCode::already_exists, "the cluster version has been raised meanwhile");
  SHOAL_TRYV(accept(stored, keys));
  if (keys.empty() && !stored.signature.empty()) {
    return error(ErrorCode::bad_config,
                 "the revisions in the journal are signed, but this host has no key: give all hosts the same "
                 "node.module_key_file");
  }
  return stored;
}

Result<void> RevisionLog::try_append(const application::Revision& revision, const SigningKeys& keys) {
  SHOAL_TRY(stored, claim_to_write(keys));
  History& history = stored.history;
  if (!history.empty() && history.back().number + 1 != revision.number) {
    static_cast<void>(writer_->close(revisions_shard));
    // An earlier attempt may have been fenced after its records were written.
    if (std::ranges::find(history, revision) != history.end()) return success();
    return error(ErrorCode::already_exists, "revision {} does not follow the journal's last revision, {}",
                 revision.number, history.back().number);
  }
  history.push_back(revision);
  application::trim(history);
  std::vector<std::string> needed = application::needed_files(history);
  std::optional<Cleanup> cleanup;
  if (!needed.empty() || !needed_.empty()) {
    SHOAL_TRY(retained, store_files(history));
    cleanup = Cleanup{std::move(retained)};
  }
  SHOAL_TRYV(store_history(stored, keys));
  newest_ = revision.number;
  needed_ = std::move(needed);
  if (writer_->close(revisions_shard)) cleanup_ = std::move(cleanup);
  return success();
}

// Most calls change nothing, and so need not fence the coordinator.
Result<std::string> RevisionLog::update_shapes(const application::ShapeStore::Edit& edit) {
  SHOAL_TRY(current_keys, keys());
  Result<std::string> updated = with_retries(wait_, [&](std::size_t attempt) -> Result<std::string> {
    SHOAL_TRY(seen, observe(attempt));
    if (is_too_new(seen.history, cluster::this_build())) return seen.shapes;
    SHOAL_TRYV(accept(seen, current_keys));
    if (edit(seen.shapes) == seen.shapes) return seen.shapes;
    if (seen.shapes.empty() && seen.history.empty())
      return error(ErrorCode::bad_config, "the journal lacks the newest revision of the application");
    SHOAL_TRY(stored, claim_to_write(current_keys));
    stored.shapes = edit(stored.shapes);
    SHOAL_TRYV(store_history(stored, current_keys));
    static_cast<void>(writer_->close(revisions_shard));
    return stored.shapes;
  });
  writer_.reset();
  return updated;
}

// Returns the blobs that a checkpoint must retain, if one is worthwhile.
Result<std::optional<RevisionLog::Blobs>> RevisionLog::store_files(const History& history) {
  application::FileIndex index;
  SHOAL_TRYV(writer_->claim(files_shard, index));
  const std::vector<std::string> required = application::target_files(history);
  Blobs retained;
  std::uint64_t retained_bytes = 0;
  for (const std::string& sha256 : application::needed_files(history)) {
    if (const auto found = index.files().find(sha256); found != index.files().end()) {
      retained.push_back(found->second.blob);
      retained_bytes += found->second.bytes;
      continue;
    }
    const journal::Sequence first = writer_->next(files_shard);
    SHOAL_TRY(is_stored, store_copy(sha256));
    if (is_stored) {
      const auto pieces = static_cast<std::uint32_t>(writer_->next(files_shard).value - first.value);
      retained.push_back({sha256, first, pieces});
    } else if (std::ranges::binary_search(required, sha256)) {
      return error(ErrorCode::not_found,
                   "module file {} is neither in the journal nor intact in {}: upload it with 'shoal apply'",
                   sha256, options_.copies.string());
    }
  }
  SHOAL_TRYV(writer_->commit(files_shard));
  const bool has_much_garbage = index.total_bytes() - retained_bytes > retained_bytes / 2;
  if (has_much_garbage || writer_->claims(files_shard) >= claims_per_checkpoint)
    return std::optional(std::move(retained));
  return std::optional<Blobs>();
}

// Returns false if the copy is missing or has another hash. Its last piece is then not appended.
Result<bool> RevisionLog::store_copy(const std::string& sha256) {
  const std::filesystem::path path = modules::copy_path(options_.copies, sha256);
  std::error_code failed;
  const std::uintmax_t size = std::filesystem::file_size(path, failed);
  if (failed || size > application::file_bytes_max) return false;
  std::ifstream in(path, std::ios::binary);
  modules::FileHash hash;
  std::string piece;
  for (std::uint32_t index = 0, count = application::piece_count(size); index < count; ++index) {
    piece.resize(std::min<std::size_t>(piece_bytes, size - index * piece_bytes));
    if (!in.read(piece.data(), std::ssize(piece))) return false;
    hash.add(piece);
    if (index + 1 == count && hash.finish() != sha256) return false;
    SHOAL_TRYV(writer_->append(files_shard, application::piece_of(sha256, index, count, piece)));
  }
  return true;
}

// The blob is a checkpoint by itself. A new log has nothing to delete, and is faster to read without one.
Result<void> RevisionLog::store_history(const StoredHistory& stored, const SigningKeys& keys) {
  const journal::Sequence begin = writer_->next(revisions_shard);
  const bool is_checkpoint = begin.value > 1;
  if (is_checkpoint) SHOAL_TRYV(writer_->append(revisions_shard, journal::CheckpointBegin{}));
  const std::string blob =
      history_blob_of(stored.history, writer_->next(revisions_shard), keys, stored.shapes);
  if (blob.size() > application::file_bytes_max)
    return error(ErrorCode::invalid_argument, "the revisions are too large: remove some modules");
  for (const journal::Snapshot& piece : application::pieces_of(application::history_blob, blob))
    SHOAL_TRYV(writer_->append(revisions_shard, piece));
  if (is_checkpoint) SHOAL_TRYV(writer_->append(revisions_shard, journal::CheckpointEnd{begin}));
  return writer_->commit(revisions_shard);
}

Result<void> RevisionLog::finish() {
  const std::optional<Cleanup> cleanup = std::exchange(cleanup_, std::nullopt);
  Result<void> done = success();
  if (cleanup && cleanup->retained) done = writer_->retain(files_shard, *cleanup->retained);
  if (cleanup && done) done = writer_->close(files_shard);
  writer_.reset();
  return done;
}

Result<void> RevisionLog::sign(const History& approved) {
  SHOAL_TRY(current_keys, keys());
  Result<void> done = with_retries(wait_, [&](std::size_t) -> Result<void> {
    SHOAL_TRY(stored, claim());
    if (application::encode_history(stored.history) != application::encode_history(approved))
      return error(ErrorCode::already_exists, "the revisions have changed meanwhile: repeat the command");
    SHOAL_TRYV(store_history(stored, current_keys));
    return writer_->close(revisions_shard);
  });
  writer_.reset();
  return done;
}

}  // namespace shoal::control
