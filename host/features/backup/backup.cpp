#include "host/features/backup/backup.hpp"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>

#include "host/config/needed_logs.hpp"
#include "host/config/type_settings.hpp"
#include "host/features/backup/bookmarks.hpp"
#include "host/features/backup/export_files.hpp"
#include "host/features/backup/export_writer.hpp"
#include "host/features/backup/log_filler.hpp"
#include "host/features/backup/reshard/layout_choice.hpp"
#include "host/features/backup/reshard/layout_keys.hpp"
#include "host/features/backup/stored_application.hpp"
#include "host/process/random_number.hpp"
#include "host/sources/partition_name.hpp"
#include "host/storage/journal.hpp"
#include "host/storage/log_wait.hpp"
#include "journal/application_type.hpp"
#include "journal/crc32c.hpp"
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
                           const control::JournalImport& plan, const WriteLogs& write, const Seeks& seeks) {
  control::LogWait progress(control::backup_log_timeout_ms);
  SHOAL_TRY(log, journal.begin_import(plan, progress.waker()));
  SHOAL_TRYV(control::accept_loss(journal, config.cluster, ""));
  // The records have at least this build's lowest version, which an older history gets when a host starts.
  const cluster::Version version = std::max(manifest.cluster_version, cluster::this_build().version_min);
  if (options.omits_application || version != manifest.cluster_version)
    SHOAL_TRYV(journal.write_note(journal::version_note, version));
  return fill_logs(*log, manifest, write, seeks,
                   [&progress](std::uint64_t done) { return progress.wait(done); });
}

// Applies the hosts' own check to the copy. `revision` is the number of its newest one.
Result<void> check_extents(const journal::LogMemory& memory, const control::JournalMemory::Found& found,
                           const ExportWriter& copy, std::uint64_t revision) {
  SHOAL_TRYV(copy.status());
  SHOAL_TRYV(
      memory.check(journal::application_type, journal::revisions_shard, {}, journal::Sequence(revision)));
  const auto remembered = memory.shards();
  for (const auto& known : remembered) {
    if (journal::is_internal_type(known.log)) continue;
    SHOAL_TRY(has_log, found.has_log(known.log, known.id));
    const Result<void> checked =
        memory.check(known.log, known.shard, has_log ? known.id : journal::JournalId{},
                     copy.last_of({journal::type_number(known.log), known.shard}));
    if (!checked)
      return error(checked.error().code, "shard {}: {}", known.shard.value, checked.error().message);
  }
  if (remembered.empty()) {
    spdlog::warn(
        "the export cannot tell whether the journal has lost records, because no host's memory of it is "
        "here: check 'shoal why', or export with a host's node.data_dir");
  }
  return success();
}

// Returns nullopt if the application has changed meanwhile, so that the bookmarks may not fit the cut.
Result<std::optional<Manifest>> try_export(const config::Config& configured, const ExportOptions& options,
                                           Pause& pause) {
  SHOAL_TRY(journal, control::open_journal(configured, control::JournalUser::command));
  SHOAL_TRY(tail, journal->open_tail());
  // The memories are read before the logs, because hosts may be running.
  SHOAL_TRY(found, journal->find());
  journal::LogMemory memory;
  SHOAL_TRYV(control::read_memories(control::memory_files(found.place, configured.node.data_dir), found.notes,
                                    memory));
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
  SHOAL_TRYV(check_extents(memory, found, *writer, manifest.revision ? manifest.revision->number : 0));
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

// What the hosts will find in the imported journal, and how they will be configured.
struct ImportedApplication {
  config::Config config;
  config::Document document{};
  application::StoredHistory stored{};
  application::SigningKeys keys{};  // empty unless one of them has signed the revisions
};

Result<ImportedApplication> application_after(const config::Loaded& loaded, const ImportOptions& options,
                                              Imported& imported) {
  Manifest& manifest = imported.manifest;
  if (options.omits_application) {
    std::erase_if(manifest.types, [](const auto& type) { return type.name == journal::application_type; });
    std::erase_if(manifest.logs, [](const auto& log) { return log.type == journal::application_type; });
    manifest.revision.reset();
  }
  SHOAL_TRY(stored, history_in(options.directory, manifest));
  if (stored.history.empty()) {
    config::Config config = loaded.config;
    for (const journal::JournalType& type : manifest.types) {
      const bool may_be_default = !config.modules.empty() && type.name != journal::application_type &&
                                  type_of_log(config, type.name) == nullptr;
      if (may_be_default) assume_durable(config, loaded.document, type.name);
    }
    return ImportedApplication{std::move(config)};
  }
  SHOAL_TRY(keys, application::read_keys(loaded.config.node.module_key_file));
  if (!keys.empty() && !is_authentic(stored, keys)) {
    keys.clear();
    imported.warnings.emplace_back(
        "the revisions are not signed with a key in node.module_key_file, so hosts will refuse them: add the "
        "original key, or run 'shoal journal sign' after the import");
  }
  config::Document document = document_after_import(stored.history.back(), loaded);
  // A type that only --set names has turned the mode "auto" off.
  config::Config host = loaded.config;
  if (host.journal.mode == "off") host.journal.mode = "on";
  SHOAL_TRY(config, config_with(document, host));
  return ImportedApplication{std::move(config), std::move(document), std::move(stored), std::move(keys)};
}

// Makes `imported` describe the resharded journal.
Result<std::unique_ptr<Resharder>> plan_resharding(const ImportedApplication& application,
                                                   const Layouts& layouts, const ImportOptions& options,
                                                   Imported& imported) {
  SHOAL_TRY(resharder, Resharder::plan(options.directory, imported.manifest, layouts));
  if (resharder->rereads_records() && imported.is_by_timestamp) {
    return error(
        ErrorCode::refused,
        "forwarded records have yet to run, and cannot be found in another Kafka cluster: import without "
        "resharding, and reshard from an export of that journal");
  }
  imported.manifest = resharder->manifest();
  for (journal::JournalType& type : imported.manifest.types) {
    const Layout* layout = layout_of(layouts, journal::type_number(type.name));
    if (layout == nullptr) continue;
    type.writer.shard_function =
        control::type_log(application.config, layout->type, {}).writer.shard_function;
    imported.resharded[type.name] = fmt::format(
        "resharded from {} to {} shards, with the partitioner {}", layout->former_count, type.shards,
        config::shard_function_of(application.config, layout->type, layout->partitioner));
  }
  if (application.stored.history.empty()) {
    imported.warnings.emplace_back("there are no revisions, so give the hosts' files the new layouts");
    return resharder;
  }
  add_revision(*resharder, application.stored, application.document, layouts, application.keys);
  if (imported.manifest.revision) ++imported.manifest.revision->number;
  if (application.keys.empty() && !application.stored.signature.empty())
    imported.warnings.emplace_back(
        "the new revision is not signed: run 'shoal journal sign' after the import");
  return resharder;
}

// Sets `is_by_timestamp`. Returns null if the sources need no attention.
Result<std::unique_ptr<Bookmarks>> open_sources(const config::Config& config, Resume resume,
                                                Imported& imported) {
  const Manifest& manifest = imported.manifest;
  SHOAL_TRY(sources, manifest.bookmarks.empty() ? std::unique_ptr<Bookmarks>() : open_bookmarks(config));
  if (sources) {
    SHOAL_TRY(is_by_timestamp, resumes_by_timestamp(*sources, manifest, resume));
    imported.is_by_timestamp = is_by_timestamp;
  } else if (resume == Resume::timestamp) {
    return error(
        ErrorCode::refused,
        "sources cannot resume by timestamp, because the {}: use another one, or omit --resume",
        manifest.bookmarks.empty() ? "export has no source partitions" : "configuration has no Kafka");
  }
  return sources;
}

// The shapes belong to the entities, so they get an application's log without revisions.
void add_shapes(const std::string& shapes, Manifest& manifest, WriteLogs& write) {
  manifest.types.push_back({journal::application_type, journal::application_shards, {}});
  manifest.logs.push_back({journal::application_type, journal::revisions_shard, journal::Sequence{1}});
  write = [others = std::move(write), blob = application::history_blob_of({}, {}, {}, shapes)](
              std::span<const ExportedLog> logs, const AppendRecord& append) -> Result<void> {
    if (logs.back().type != journal::application_type) return others(logs, append);
    for (const journal::Snapshot& piece : application::pieces_of(application::history_blob, blob))
      SHOAL_TRYV(append(logs.back().log_shard(), piece));
    return others(logs.first(logs.size() - 1), append);
  };
}

// Only the same kind of import may continue an unfinished one. For example, one by timestamp ends with seeks.
std::string import_id(const Imported& imported, const ImportOptions& options) {
  std::string id = imported.manifest.id + (imported.is_by_timestamp ? "-timestamp" : "-offset") +
                   (options.omits_application ? "-entities" : "");
  std::uint32_t crc = 0;
  for (const auto& [log, layout] : imported.resharded) crc = journal::crc32c(log + layout, crc);
  return imported.resharded.empty() ? id : fmt::format("{}-{:08x}", id, crc);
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
  if (imported.manifest.cluster_version < cluster::this_build().version_min) {
    imported.warnings.push_back(
        fmt::format("the journal gets cluster version {} instead of {}: to run an older release on it, "
                    "import with that one",
                    cluster::this_build().version_min, imported.manifest.cluster_version));
  }
  // The application may be omitted because it is damaged.
  const Result<application::StoredHistory> omitted = options.omits_application
                                                         ? history_in(options.directory, imported.manifest)
                                                         : application::StoredHistory{};
  SHOAL_TRY(application, application_after(loaded, options, imported));
  const config::Config& config = application.config;
  const Manifest& manifest = imported.manifest;
  for (const journal::JournalType& type : manifest.types) {
    if (type.name != journal::application_type && type_of_log(config, type.name) == nullptr)
      imported.warnings.push_back(fmt::format("type {} is not durable in this configuration", type.name));
  }
  SHOAL_TRYV(check_assigned_types(loaded, config, manifest));
  SHOAL_TRY(layouts, choose_layouts(config, options.directory, manifest));
  SHOAL_TRY(sources, open_sources(config, options.resume, imported));
  SHOAL_TRY(resharder, layouts.empty() ? std::unique_ptr<Resharder>()
                                       : plan_resharding(application, layouts, options, imported));
  WriteLogs write =
      resharder ? std::bind_front(&Resharder::write, resharder.get()) : copy_of(options.directory);
  if (omitted && !omitted.value().shapes.empty())
    add_shapes(omitted.value().shapes, imported.manifest, write);
  SHOAL_TRY(journal, control::open_journal(config, control::JournalUser::command));
  const control::JournalImport plan{import_id(imported, options), manifest.types, first_sequences(manifest)};
  SHOAL_TRYV(journal->check_import(plan));
  SHOAL_TRY(seeks, imported.is_by_timestamp ? relocate(*sources, options, imported) : Seeks());
  for (const auto& [log, layout] : layouts) {
    if (!sources) break;
    SHOAL_TRYV(check_partition_counts(config, layout, *sources, imported.warnings));
    if (!options.allows_reordering) SHOAL_TRYV(check_backlog(config, layout, *sources, manifest.bookmarks));
  }
  if (options.is_dry_run) return imported;
  Result<void> done = write_journal(*journal, config, options, manifest, plan, write, seeks);
  if (done && sources) done = sources->commit(manifest.bookmarks);
  if (done) done = journal->finish_import();
  if (done) return imported;
  return error(done.error().code, "{}; the import has not finished: fix the cause, and repeat the command",
               done.error().message);
}

}  // namespace shoal::backup
