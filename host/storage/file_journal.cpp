#include "host/storage/file_journal.hpp"

#include <spdlog/spdlog.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <system_error>
#include <utility>

#include "host/engine/lane.hpp"
#include "host/process/data_directory.hpp"
#include "host/process/random_number.hpp"
#include "host/sharding/coordinator_log.hpp"
#include "host/storage/journal_lock.hpp"
#include "host/storage/journal_memory.hpp"
#include "host/storage/shard_logs.hpp"
#include "journal/application_type.hpp"
#include "journal/file/claim_files.hpp"
#include "journal/file/file_observer.hpp"
#include "journal/file/file_tail.hpp"
#include "journal/file/identity.hpp"
#include "journal/file/journal_reader.hpp"
#include "journal/file/log_thread.hpp"
#include "journal/file/note_files.hpp"
#include "journal/file/posix_storage.hpp"
#include "journal/file/writer_file.hpp"
#include "journal/unfinished_import.hpp"

namespace shoal::control {
namespace {

using application::BlobReader;
using journal::ClaimFiles;

constexpr std::uint64_t log_segment_bytes = 16 * 1024 * 1024;
constexpr std::uint64_t internal_segment_bytes = 2 * 1024 * 1024;  // large enough for the longest record
constexpr const char* trash_directory = "deleted";

journal::LogThreadOptions file_log_options(std::uint64_t segment_bytes, std::function<void()> wake) {
  journal::LogThreadOptions options;
  options.log.owner = journal::OwnerId{process::random_number()};
  options.log.data.segment_bytes = segment_bytes;
  options.log.data.random = process::random_number;
  options.wake = std::move(wake);
  return options;
}

Result<void> open_once(std::unique_ptr<journal::PosixStorage>& storage,
                       const std::filesystem::path& directory) {
  if (storage) return success();
  SHOAL_TRY(opened, journal::PosixStorage::open(directory));
  storage = std::move(opened);
  return success();
}

Error other_count(const std::filesystem::path& directory, const std::string& type, std::uint32_t stored,
                  std::uint32_t shards) {
  const std::string stored_text = std::to_string(stored);
  return error(
      ErrorCode::refused,
      "type {} has {} shards in the journal {}, but is now configured with {}, so its entities "
      "would not be found: set types.{}.shards = {} (or workers, if it has them), or, if the journal is "
      "another service's, give this one its own journal.directory",
      type, stored_text, directory.string(), shards, type, stored_text);
}

// Creates nothing. A damaged id is reported when its log is opened.
Result<JournalMemory::Found> find_journal(const std::filesystem::path& directory) {
  JournalMemory::Found found{directory.string(), {}, [](const auto&...) { return false; }};
  std::error_code failure;
  if (!std::filesystem::is_directory(directory, failure)) return found;
  SHOAL_TRY(storage, journal::PosixStorage::open(directory));
  SHOAL_TRY(notes, journal::read_notes(*storage));
  found.notes = std::move(notes);
  if (const auto identity = journal::read_identity(*storage); identity && !identity.value()) return found;
  found.has_log = [files = std::shared_ptr(std::move(storage))](const std::string& log,
                                                                const journal::JournalId& id) {
    const Result<journal::JournalId> stored = journal::read_log_id(*files, log);
    return !stored || stored.value() == id;
  };
  return found;
}

class FileApplicationLogs final : public ApplicationLogs {
 public:
  explicit FileApplicationLogs(std::filesystem::path directory) : directory_(std::move(directory)) {}

  Result<Tail> read(ShardId shard, BlobReader& reader, LogWait& wait) override {
    const journal::ShardName name{journal::application_type, shard};
    std::error_code failed;
    if (!std::filesystem::exists(directory_ / ClaimFiles::directory_of(name), failed) && !failed)
      return Tail::settled;
    Result<Tail> tail = read_claimed(name, reader, wait);
    if (tail) return tail;
    const ErrorCode code = tail.error().code;
    return error(code == ErrorCode::not_found ? ErrorCode::refused : code, "{}: {}", directory_.string(),
                 tail.error().message);
  }

  Result<std::unique_ptr<journal::LaneLog>> open(LogWait& wait) override {
    SHOAL_TRYV(open_once(storage_, directory_));
    SHOAL_TRY(log,
              journal::LogThread::start(*storage_, file_log_options(internal_segment_bytes, wait.waker())));
    SHOAL_TRYV(journal::register_shard_count(*storage_, journal::application_type,
                                             journal::application_shards, process::random_number));
    return std::unique_ptr<journal::LaneLog>(std::move(log));
  }

 private:
  Result<Tail> read_claimed(const journal::ShardName& name, BlobReader& reader, const LogWait& wait) {
    SHOAL_TRYV(open_once(storage_, directory_));
    const std::string claims = ClaimFiles::directory_of(name);
    SHOAL_TRY(files, journal::JournalReader::open(*storage_));
    SHOAL_TRY(listed, storage_->list(claims));
    SHOAL_TRY(found, files->find(name));
    if (found.chain.empty()) {
      // Only a checkpoint deletes the first claim.
      SHOAL_TRY(has_first, storage_->exists(ClaimFiles::path(claims, journal::Epoch{1})));
      if (listed.empty() || has_first) return Tail::settled;
      return error(ErrorCode::refused, "{} has no valid claim", claims);
    }
    SHOAL_TRY(scan, files->read(name, found, journal::Sequence{1}));
    for (bool has_more = scan != nullptr; has_more && !reader.has_enough();) {
      SHOAL_TRYV(wait.check());
      SHOAL_TRY(goes_on, scan->step(reader));
      has_more = goes_on;
    }
    // This is the owner's own fencing check.
    const journal::Epoch epoch = found.chain.back().claim.epoch;
    SHOAL_TRY(has_next, storage_->exists(ClaimFiles::path(claims, journal::Epoch{epoch.value + 1})));
    SHOAL_TRY(has_own, storage_->exists(ClaimFiles::path(claims, epoch)));
    return journal::is_committed({has_next, has_own}) ? Tail::settled : Tail::contested;
  }

  const std::filesystem::path directory_;
  std::unique_ptr<journal::PosixStorage> storage_;
};

class FileShardLogs final : public ShardLogs {
 public:
  FileShardLogs(std::filesystem::path directory, JournalLock lock, std::uint64_t owner,
                config::MemoryBudget budget, journal::LogMemory& memory)
      : directory_(std::move(directory)),
        lock_(std::move(lock)),
        owner_(owner),
        budget_(std::move(budget)),
        memory_(memory) {}

  Result<void> give(engine::Lane& lane) override {
    SHOAL_TRY(log, start_log(log_segment_bytes, lane.waker(), &memory_));
    lane.use_log(std::move(log));
    return success();
  }

  Result<std::optional<journal::JournalId>> identity() const override {
    return journal::read_identity(*storage_);
  }
  std::string place() const override { return lock_.place(); }

  Result<journal::LogAccess> coordinator_log(std::function<void()> wake) override {
    SHOAL_TRY(log, start_log(internal_segment_bytes, wake, nullptr));
    SHOAL_TRYV(
        journal::register_shard_count(*storage_, host_sharding::coordinator_type, 1, process::random_number));
    const journal::ShardName shard{host_sharding::coordinator_type, ShardId{0}};
    return journal::LogAccess{std::move(log),
                              std::make_unique<journal::FileObserver>(*storage_, shard, std::move(wake))};
  }

  std::unique_ptr<ApplicationLogs> application_logs() override { return file_application_logs(directory_); }

  Result<void> open_type(const TypeLog& log, std::uint32_t shards) override {
    SHOAL_TRY(stored, journal::register_shard_count(*storage_, log.name, shards, process::random_number));
    if (stored != shards) return other_count(directory_, log.writer.type_of(log.name), stored, shards);
    // The process id is added because hosts that share a directory may also share a machine name.
    journal::Writer writer = log.writer;
    writer.host += fmt::format(" (process {})", ::getpid());
    return journal::register_writer(*storage_, log.name, writer, log.other_topics, process::random_number);
  }

  ShardCounter shard_counter() const override {
    return [this](const std::string& log) { return journal::read_shard_count(*storage_, log); };
  }

 private:
  Result<std::unique_ptr<journal::LaneLog>> start_log(std::uint64_t segment_bytes, std::function<void()> wake,
                                                      journal::LogMemory* memory) {
    SHOAL_TRYV(open_once(storage_, directory_));
    journal::LogThreadOptions options = file_log_options(segment_bytes, std::move(wake));
    options.log.owner = journal::OwnerId{owner_};
    options.log.memory = memory;
    options.log.id_of = [this](const std::string& type) { return journal::read_log_id(*storage_, type); };
    options.log.on_undeleted = [](const std::string& why) {
      spdlog::warn("journal: obsolete files could not be deleted: {}", why);
    };
    options.append_bytes_max = std::min(options.append_bytes_max, budget_.append_bytes());
    options.read_bytes_max = budget_.read_bytes();
    auto log = journal::LogThread::start(*storage_, std::move(options));
    if (!log) {
      return error(log.error().code,
                   "the journal in {} cannot be written: {}: check its disk, then restart the host",
                   directory_.string(), log.error().message);
    }
    return std::unique_ptr<journal::LaneLog>(std::move(log).value());
  }

  const std::filesystem::path directory_;
  const JournalLock lock_;
  const std::uint64_t owner_;
  const config::MemoryBudget budget_;
  journal::LogMemory& memory_;
  std::unique_ptr<journal::PosixStorage> storage_;
};

class FileJournal final : public Journal {
 public:
  explicit FileJournal(const config::Config& config)
      : config_(config), directory_(process::journal_directory(config)) {}

  Result<std::unique_ptr<ShardLogs>> open_shard_logs(std::uint64_t owner, const config::MemoryBudget& budget,
                                                     JournalMemory& memory) const override {
    SHOAL_TRY(found, find_journal(directory_));
    if (const Result<void> admitted = memory.admit(found); !admitted)
      return error(ErrorCode::bad_config, admitted.error().message);
    SHOAL_TRY(lock, JournalLock::take(directory_, config_));
    memory.copy_to(memories_directory(directory_) /
                   (journal::hex(journal::crc32c(config_.node.name), 8) + ".memory"));
    return std::unique_ptr<ShardLogs>(
        std::make_unique<FileShardLogs>(directory_, std::move(lock), owner, budget, memory.logs()));
  }

  Result<void> check_users() const override { return JournalLock::check(directory_, config_); }

  Result<void> check_log(const TypeLog& log, std::optional<std::uint32_t> shards) const override {
    if (!std::filesystem::is_directory(directory_)) return success();
    SHOAL_TRY(storage, journal::PosixStorage::open(directory_));
    SHOAL_TRY(identity, journal::read_identity(*storage));
    if (!identity) return success();
    SHOAL_TRY(stored, journal::read_shard_count(*storage, log.name));
    if (stored && shards && *stored != *shards)
      return other_count(directory_, log.writer.type_of(log.name), *stored, *shards);
    return journal::check_file_writer(*storage, log.name, log.writer, log.other_topics);
  }

  Result<journal::LogWriters> known_logs() const override { return logs_in(directory_); }

  Result<JournalMemory::Found> find() override { return find_journal(directory_); }

  Result<std::unique_ptr<journal::JournalTail>> open_tail() override {
    SHOAL_TRY(exists, open_storage());
    if (!exists) return error(ErrorCode::not_found, "{}: there is no such directory", directory_.string());
    SHOAL_TRY(mark, read_mark());
    if (mark) return journal::unfinished_import(ErrorCode::refused, directory_ / journal::import_file);
    auto reader = journal::JournalReader::open(*storage_);
    if (!reader) return error(reader.error().code, "{}: {}", directory_.string(), reader.error().message);
    return std::unique_ptr<journal::JournalTail>(
        std::make_unique<journal::FileTail>(*storage_, std::move(reader).value()));
  }

  Result<void> check_import(const JournalImport& plan) override {
    SHOAL_TRY(exists, open_storage());
    if (!exists) return success();
    SHOAL_TRY(mark, read_mark());
    if (mark == plan.id) return success();
    SHOAL_TRY(names, storage_->list("."));
    std::erase(names, "lost+found");
    // The mark's content is synced before anything else is written.
    if (names.size() == (mark ? 1U : 0U)) return success();
    return error(
        ErrorCode::refused,
        "the journal in {} {}: stop its hosts and move that directory away, or set journal.directory "
        "to a new one",
        directory_.string(), mark ? "holds another, unfinished import" : "is not empty");
  }

  Result<std::unique_ptr<journal::LaneLog>> begin_import(const JournalImport& plan,
                                                         std::function<void()> wake) override {
    SHOAL_TRY(lock, JournalLock::take_for_command(directory_));
    lock_.emplace(std::move(lock));
    SHOAL_TRYV(check_import(plan));
    SHOAL_TRYV(write_mark(plan.id));
    storage_->allocate_only();
    journal::LogThreadOptions options = file_log_options(log_segment_bytes, std::move(wake));
    options.log.first_of = plan.first_of;
    SHOAL_TRY(log, journal::LogThread::start(*storage_, std::move(options)));
    for (const journal::JournalType& type : plan.types) {
      SHOAL_TRYV(journal::register_shard_count(*storage_, type.name, type.shards, process::random_number));
      SHOAL_TRYV(journal::register_writer(*storage_, type.name, type.writer, journal::OtherTopics::accept,
                                          process::random_number));
    }
    return std::unique_ptr<journal::LaneLog>(std::move(log));
  }

  Result<void> finish_import() override {
    // A parent that this user cannot read is not one in which the import has created the directory.
    static_cast<void>(storage_->sync_directory(".."));
    SHOAL_TRYV(storage_->remove(journal::import_file));
    return storage_->sync_directory(".");
  }

  Result<std::unique_ptr<ApplicationLogs>> application_logs() override {
    return has_application() ? file_application_logs(directory_) : nullptr;
  }

  Result<journal::LogWriters> logs() override {
    SHOAL_TRY(writers, logs_in(directory_));
    if (has_application()) writers.try_emplace(journal::application_type);
    return writers;
  }

  Result<void> write_note(const std::string& name, std::int64_t value) override {
    SHOAL_TRYV(open_once(storage_, directory_));
    return journal::write_note(*storage_, name, value);
  }

  std::string place_of(const std::string& log) const override {
    return directory_ / journal::shards_directory / log;
  }

  // One rename removes all claims at once. Hosts free the segments when no other claim needs them.
  Result<void> delete_log(const std::string& log, const config::MemoryBudget&) override {
    SHOAL_TRY(lock, JournalLock::take_for_command(directory_));
    lock_.emplace(std::move(lock));
    SHOAL_TRYV(open_storage());
    SHOAL_TRYV(journal::replace_log_id(*storage_, log, process::random_number));
    SHOAL_TRYV(empty_trash());
    SHOAL_TRYV(storage_->rename(std::string(journal::shards_directory) + "/" + log, trash_directory));
    SHOAL_TRYV(storage_->sync_directory(journal::shards_directory));
    return empty_trash();
  }

 private:
  // If the directory cannot be inspected, reading the logs reports why.
  bool has_application() const {
    std::error_code failure;
    return std::filesystem::exists(place_of(journal::application_type), failure) || failure;
  }

  Result<void> empty_trash() const {
    std::error_code failure;
    std::filesystem::remove_all(directory_ / trash_directory, failure);
    if (!failure) return success();
    return error(ErrorCode::failed, "{}: {}", (directory_ / trash_directory).string(), failure.message());
  }

  // Returns false if the directory does not exist.
  Result<bool> open_storage() {
    std::error_code failure;
    if (!std::filesystem::exists(directory_, failure) && !failure) return false;
    SHOAL_TRY(storage, journal::PosixStorage::open(directory_));
    storage_ = std::move(storage);
    return true;
  }

  Result<std::optional<std::string>> read_mark() {
    auto file = storage_->open(journal::import_file, journal::Access::read);
    if (!file && file.error().code == ErrorCode::not_found) return std::optional<std::string>();
    if (!file) return std::move(file).error();
    std::array<char, 512> bytes{};
    SHOAL_TRY(size, file.value()->read_at(0, bytes));
    return std::optional(std::string(bytes.data(), size));
  }

  Result<void> write_mark(const std::string& id) {
    SHOAL_TRY(mark, read_mark());
    if (mark != id) SHOAL_TRYV(storage_->remove(journal::import_file));
    SHOAL_TRY(file, mark == id ? storage_->open(journal::import_file, journal::Access::read_and_write)
                               : storage_->create(journal::import_file));
    SHOAL_TRYV(file->write_at(0, id));
    SHOAL_TRYV(file->datasync());
    return storage_->sync_directory(".");
  }

  const config::Config& config_;
  const std::filesystem::path directory_;
  std::optional<JournalLock> lock_;
  std::unique_ptr<journal::PosixStorage> storage_;
};

}  // namespace

std::unique_ptr<Journal> open_file_journal(const config::Config& config) {
  return std::make_unique<FileJournal>(config);
}

std::unique_ptr<ApplicationLogs> file_application_logs(std::filesystem::path directory) {
  return std::make_unique<FileApplicationLogs>(std::move(directory));
}

// The directory is checked first, because the storage would create a missing one.
Result<journal::LogWriters> logs_in(const std::filesystem::path& directory) {
  std::error_code ignored;
  if (!std::filesystem::is_directory(directory / journal::shards_directory, ignored))
    return journal::LogWriters{};
  SHOAL_TRY(storage, journal::PosixStorage::open(directory));
  return journal::read_writers(*storage);
}

}  // namespace shoal::control
