#include "host/control/storage/stored_logs.hpp"

#include <chrono>
#include <cstdint>
#include <system_error>
#include <utility>

#include "host/config/type_settings.hpp"
#include "host/control/storage/kafka_shard_logs.hpp"
#include "host/process/data_directory.hpp"
#include "journal/file/claim_files.hpp"
#include "journal/file/posix_storage.hpp"
#include "journal/file/writer_file.hpp"

namespace shoal::control {

namespace {

constexpr std::chrono::seconds catalog_timeout{3};
constexpr std::chrono::milliseconds catalog_retry{500};

Result<journal::LogWriters> writers_of(const Result<journal::KafkaCatalog>& catalog) {
  if (!catalog)
    return error(ErrorCode::unavailable, "the journal's catalog cannot be read: {}", catalog.error().message);
  journal::LogWriters writers;
  for (const auto& [log, entry] : catalog.value()) {
    if (!journal::is_internal_type(log)) writers.emplace(log, entry.writer);
  }
  return writers;
}

}  // namespace

// The directory is checked first, because the storage would create a missing one.
Result<journal::LogWriters> logs_in(const std::filesystem::path& directory) {
  std::error_code ignored;
  if (!std::filesystem::is_directory(directory / journal::shards_directory, ignored))
    return journal::LogWriters{};
  SHOAL_TRY(storage, journal::PosixStorage::open(directory));
  return journal::read_writers(*storage);
}

Result<std::unique_ptr<StoredLogs>> StoredLogs::open(const config::Config& config) {
  std::unique_ptr<StoredLogs> logs(new StoredLogs());
  if (config.journal.log != "kafka") {
    logs->has_tried_ = true;
    return logs;
  }
  SHOAL_TRY(admin, journal::KafkaAdmin::create(journal_client(config)));
  logs->worker_.run(
      [self = logs.get(), own = std::shared_ptr(std::move(admin))] { self->read_catalog(*own); });
  return logs;
}

void StoredLogs::read_catalog(journal::KafkaAdmin& admin) {
  do {
    Result<journal::LogWriters> writers = writers_of(admin.catalog(catalog_timeout));
    const std::lock_guard lock(mutex_);
    catalog_ = std::move(writers);
    has_tried_ = true;
    if (catalog_) return;
  } while (!worker_.stops_within(catalog_retry));
}

void StoredLogs::add(const std::string& log, const journal::Writer& writer) {
  const std::lock_guard lock(mutex_);
  if (catalog_) catalog_.value().try_emplace(log, writer);
}

Result<void> StoredLogs::check(const config::Config& config, const StartingType& type,
                               const std::set<std::string>& loaded) const {
  const std::filesystem::path directory = process::journal_directory(config);
  SHOAL_TRY(in_files, logs_in(directory));
  if (config.journal.log != "kafka") return check_abandoned_logs(config, type, in_files, loaded);
  const std::lock_guard lock(mutex_);
  if (!catalog_) return catalog_.error();
  const std::string log = log_name_of(config, type.name);
  if (in_files.contains(log) && !catalog_.value().contains(log)) {
    return error(
        ErrorCode::refused,
        "type {} would start empty, because journal.log is \"kafka\", but its log is in {}: to keep its "
        "states, set journal.log = \"file\" again, or move them with 'shoal journal export' and 'import'; "
        "to discard them, move that directory away; then restart the hosts",
        type.name, directory.string());
  }
  return check_abandoned_logs(config, type, catalog_.value(), loaded);
}

}  // namespace shoal::control
