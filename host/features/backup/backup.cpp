#include "host/features/backup/backup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include "host/config/type_settings.hpp"
#include "host/features/backup/bookmarks.hpp"
#include "host/features/backup/export_files.hpp"
#include "host/features/backup/export_writer.hpp"
#include "host/features/backup/log_filler.hpp"
#include "host/features/backup/stored_application.hpp"
#include "host/process/random_number.hpp"
#include "host/sources/partition_name.hpp"
#include "host/storage/journal.hpp"
#include "host/storage/log_wait.hpp"
#include "journal/application_type.hpp"
#include "journal/notes.hpp"

namespace shoal::backup {
namespace {

constexpr std::size_t named_partitions_max = 8;
constexpr std::size_t export_attempts_max = 3;

// Returns null if the configuration has no Kafka cluster.
Result<std::unique_ptr<Bookmarks>> open_bookmarks(const config::Config& config) {
  if (config.kafka.bootstrap_servers.empty()) return std::unique_ptr<Bookmarks>();
  return Bookmarks::open(config);
}

// In a cluster, a source of another member may determine the shard count.
Result<void> check_type(const config::Config& config, const config::EntityType& settings,
                        const journal::JournalType& type) {
  std::optional<std::uint32_t> shards = settings.shards;
  if (!config.cluster.is_on() && !has_source(config, settings.name))
    shards = shards_without_source(config, settings.name);
  if (shards && *shards != type.shards) {
    return error(ErrorCode::refused,
                 "type {0} has {1} shards in the export, but {2} in the configuration, and an import cannot "
                 "reshard: set types.{0}.shards = {1} (or workers, if it has them)",
                 settings.name, type.shards, *shards);
  }
  const std::string function = control::type_log(config, settings.name, {}).writer.shard_function;
  if (type.writer.host.empty() || function == type.writer.shard_function) return success();
  return error(ErrorCode::refused,
               "type {} maps ids to shards with other settings in the export ({}) than in the configuration "
               "({}): use those of the export",
               settings.name,
               type.writer.shard_function.empty() ? "the defaults" : type.writer.shard_function,
               function.empty() ? "the defaults" : function);
}

std::string list_of_partitions(std::vector<std::string> names) {
  const std::size_t others = names.size() - std::min(names.size(), named_partitions_max);
  names.resize(names.size() - others);
  return fmt::format("{}{}", fmt::join(names, ", "), others > 0 ? fmt::format(" and {} more", others) : "");
}

// Two clusters may have the same id, because it is often copied from an example.
Result<bool> resumes_by_timestamp(Bookmarks& sources, const Manifest& manifest, Resume resume) {
  if (resume != Resume::automatic) return resume == Resume::timestamp;
  if (sources.cluster_id() != manifest.kafka_cluster) return true;
  return sources.have_other_offsets(manifest.bookmarks);
}

// Moves the bookmarks to their offsets in the configuration's Kafka cluster.
Result<Seeks> relocate(Bookmarks& sources, const ImportOptions& options, Imported& imported) {
  std::vector<Bookmark>& bookmarks = imported.manifest.bookmarks;
  SHOAL_TRY(found, sources.locate(bookmarks));
  Seeks seeks;
  std::vector<std::string> unmatched;
  std::uint64_t repeated = 0;
  for (std::size_t i = 0; i < bookmarks.size(); ++i) {
    Bookmark& bookmark = bookmarks[i];
    if (!found[i]) unmatched.push_back(sources::name_of(bookmark.topic, bookmark.partition));
    SHOAL_TRY(next, found[i] ? Result<Offset>(*found[i]) : sources.earliest(bookmark));
    bookmark.next = next;
    repeated += bookmark.finished_ahead;
    if (!bookmark.shard) continue;
    seeks[{journal::type_number(bookmark.type), *bookmark.shard}].push_back(
        {journal::source_number(bookmark.topic, bookmark.offsets_name), bookmark.partition.value,
         journal::seek_offset, next.value, -1});
  }
  if (!unmatched.empty() && !options.allows_unmatched) {
    return error(ErrorCode::refused,
                 "this Kafka cluster lacks the record at which the export stopped in {}: mirror those topics "
                 "with their names, partitions and timestamps, and wait until the mirror has caught up; or "
                 "add --allow-unmatched to read those partitions from their beginning",
                 list_of_partitions(unmatched));
  }
  if (!unmatched.empty()) {
    imported.warnings.push_back(fmt::format(
        "these partitions are read from their beginning, so records may be processed again, and those that "
        "only the old cluster has are lost: {}",
        list_of_partitions(unmatched)));
  }
  if (repeated > 0) {
    imported.warnings.push_back(
        fmt::format("{} records had finished ahead of earlier ones, and will be processed again", repeated));
  }
  return seeks;
}

Result<void> write_journal(control::Journal& journal, const config::Config& config,
                           const ImportOptions& options, const Manifest& manifest,
                           const control::JournalImport& plan, const Seeks& seeks) {
  control::LogWait progress(control::backup_log_timeout_ms);
  SHOAL_TRY(log, journal.begin_import(plan, progress.waker()));
  SHOAL_TRYV(control::accept_loss(journal, config.cluster, ""));
  if (options.omits_application)
    SHOAL_TRYV(journal.write_note(journal::version_note, manifest.cluster_version));
  return fill_logs(*log, options.directory, manifest, seeks,
                   [&progress](std::uint64_t done) { return progress.wait(done); });
}

// Returns nullopt if the application has changed meanwhile, so that the bookmarks may not fit the cut.
Result<std::optional<Manifest>> try_export(const config::Config& configured, const ExportOptions& options,
                                           Pause& pause) {
  SHOAL_TRY(journal, control::open_journal(configured, control::JournalUser::command));
  SHOAL_TRY(tail, journal->open_tail());
  SHOAL_TRY(before, history_in(*journal));
  if (!before.history.empty()) cluster::activate(before.history.back().cluster_version);
  SHOAL_TRY(config, before.history.empty() || options.omits_sources
                        ? Result<config::Config>(configured)
                        : config_with(before.history.back().document, configured));
  auto opened = options.omits_sources ? std::unique_ptr<Bookmarks>() : open_bookmarks(config);
  if (!opened) {
    return error(opened.error().code, "{}; add --without-sources to export without asking Kafka",
                 opened.error().message);
  }
  Bookmarks* const sources = opened.value().get();
  SHOAL_TRY(writer, ExportWriter::create(options.directory));
  Manifest manifest{fmt::format("{:016x}", process::random_number())};
  CutOptions cut;
  cut.prepare = [&manifest, sources, &files = *writer]() -> Result<void> {
    if (!files.status()) return files.status();
    SHOAL_TRY(bookmarks, sources != nullptr ? sources->of_groups() : std::vector<Bookmark>());
    manifest.bookmarks = std::move(bookmarks);
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    manifest.created_ms = std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
    return success();
  };
  SHOAL_TRYV(copy_cut(*tail, *writer, pause, cut));
  SHOAL_TRY(after, history_in(*journal));
  if (after.history != before.history) return std::optional<Manifest>();
  manifest.revision = summary_of(after.history);
  if (!after.history.empty()) manifest.cluster_version = after.history.back().cluster_version;
  manifest.types = tail->types();
  if (sources != nullptr) {
    SHOAL_TRY(logged, sources->of_logs(writer->positions()));
    manifest.bookmarks.insert(manifest.bookmarks.end(), logged.begin(), logged.end());
    SHOAL_TRYV(sources->add_anchors(manifest.bookmarks));
    manifest.kafka_cluster = sources->cluster_id();
  }
  SHOAL_TRYV(writer->finish(manifest));
  return std::optional(std::move(manifest));
}

// Returns the configuration that the hosts will have on the imported journal.
Result<config::Config> config_after_import(const config::Loaded& loaded, const ImportOptions& options,
                                           Imported& imported) {
  Manifest& manifest = imported.manifest;
  if (options.omits_application) {
    std::erase_if(manifest.types, [](const auto& type) { return type.name == journal::application_type; });
    std::erase_if(manifest.logs, [](const auto& log) { return log.type == journal::application_type; });
    manifest.revision.reset();
  }
  SHOAL_TRY(stored, history_in(options.directory, manifest));
  if (stored.history.empty()) return loaded.config;
  SHOAL_TRY(keys, application::read_keys(loaded.config.node.module_key_file));
  if (!keys.empty() && !is_authentic(stored, keys)) {
    imported.warnings.emplace_back(
        "the revisions are not signed with a key in node.module_key_file, so hosts will refuse them: add the "
        "original key, or run 'shoal journal sign' after the import");
  }
  const application::AcceptedFile file{loaded.config.application_file.version, loaded.document};
  return config_with(document_after_start(stored.history.back(), file), loaded.config);
}

}  // namespace

Result<Manifest> export_journal(const config::Config& config, const ExportOptions& options, Pause& pause) {
  for (std::size_t attempt = 0; attempt < export_attempts_max; ++attempt) {
    SHOAL_TRY(manifest, try_export(config, options, pause));
    if (manifest) return std::move(*manifest);
  }
  return error(ErrorCode::unavailable, "the application kept changing during the export: repeat the command");
}

Result<Imported> import_journal(const config::Loaded& loaded, const ImportOptions& options) {
  SHOAL_TRY(exported, read_manifest(options.directory));
  cluster::activate(exported.cluster_version);
  Imported imported{std::move(exported)};
  SHOAL_TRY(config, config_after_import(loaded, options, imported));
  const Manifest& manifest = imported.manifest;
  for (const journal::JournalType& type : manifest.types) {
    if (type.name == journal::application_type) continue;
    if (const config::EntityType* settings = type_of_log(config, type.name)) {
      SHOAL_TRYV(check_type(config, *settings, type));
    } else {
      imported.warnings.push_back(fmt::format("type {} is not durable in this configuration", type.name));
    }
  }
  SHOAL_TRY(sources, manifest.bookmarks.empty() ? std::unique_ptr<Bookmarks>() : open_bookmarks(config));
  if (sources) {
    SHOAL_TRY(is_by_timestamp, resumes_by_timestamp(*sources, manifest, options.resume));
    imported.is_by_timestamp = is_by_timestamp;
  } else if (options.resume == Resume::timestamp) {
    return error(
        ErrorCode::refused,
        "sources cannot resume by timestamp, because the {}: use another one, or omit --resume",
        manifest.bookmarks.empty() ? "export has no source partitions" : "configuration has no Kafka");
  }
  // The logs of an import by timestamp end with seeks, so another kind of import must not continue it.
  const std::string id = manifest.id + (imported.is_by_timestamp ? "-timestamp" : "-offset") +
                         (options.omits_application ? "-entities" : "");
  SHOAL_TRY(journal, control::open_journal(config, control::JournalUser::command));
  const control::JournalImport plan{id, manifest.types, first_sequences(manifest)};
  SHOAL_TRYV(journal->check_import(plan));
  for (const ExportedLog& log : manifest.logs) {
    SHOAL_TRYV(read_log_file(options.directory / file_of(log), log,
                             [](const journal::Record&) -> Result<void> { return success(); }));
  }
  SHOAL_TRY(seeks, imported.is_by_timestamp ? relocate(*sources, options, imported) : Seeks());
  if (options.is_dry_run) return imported;
  Result<void> done = write_journal(*journal, config, options, manifest, plan, seeks);
  if (done && sources) done = sources->commit(manifest.bookmarks);
  if (done) done = journal->finish_import();
  if (done) return imported;
  return error(done.error().code, "{}; the import has not finished: fix the cause, and repeat the command",
               done.error().message);
}

}  // namespace shoal::backup
