#include "host/features/backup/stored_application.hpp"

#include <utility>
#include <vector>

#include "host/application/changes.hpp"
#include "host/config/document_text.hpp"
#include "host/config/former_defaults.hpp"
#include "host/config/needed_logs.hpp"
#include "host/deployment/shape_catalog.hpp"
#include "host/features/backup/export_files.hpp"
#include "host/storage/revision_log.hpp"
#include "journal/application_type.hpp"

namespace shoal::backup {
namespace {

using config::Document;

// A file names its modules by path, and a revision by id. Matching them would take loading them.
Document without_modules(Document document) {
  std::erase_if(document.elements,
                [](const auto& element) { return element.kind == Document::Kind::module; });
  return document;
}

}  // namespace

Result<application::StoredHistory> history_in(control::Journal& journal) {
  SHOAL_TRY(logs, journal.application_logs());
  if (!logs) return application::StoredHistory{};
  SHOAL_TRY(stored, control::RevisionLog({std::move(logs)}).read_unverified());
  SHOAL_TRYV(check_versions(stored.history, cluster::this_build(), "the journal"));
  return stored;
}

Result<application::StoredHistory> history_in(const std::filesystem::path& directory,
                                              const Manifest& manifest) {
  application::HistoryReader reader;
  for (const ExportedLog& log : manifest.logs) {
    if (log.type != journal::application_type || log.shard != journal::revisions_shard) continue;
    SHOAL_TRYV(read_log_file(directory / file_of(log), log, [&reader](const journal::Record& record) {
      std::string bytes(journal::encoded_bytes(record.body), '\0');
      journal::encode(record.header, record.body, bytes.data());
      reader.record(record.header.shard, bytes);
      return reader.status();
    }));
  }
  Result<application::StoredHistory> stored = reader.result();
  if (stored) return stored;
  return error(ErrorCode::refused,
               "the application in the export cannot be read: {}: use another export, or add "
               "--without-application",
               stored.error().message);
}

Result<void> forget_shapes(control::Journal& journal, const std::string& log,
                           const std::filesystem::path& key_file) {
  SHOAL_TRY(logs, journal.application_logs());
  if (!logs) return success();
  SHOAL_TRYV(
      control::RevisionLog({std::move(logs), key_file}).update_shapes([&log](const std::string& stored) {
        Result<deployment::ShapeCatalog> catalog = deployment::ShapeCatalog::decode(stored);
        if (stored.empty() || !catalog) return stored;
        catalog.value().erase(log);
        return catalog.value().encode();
      }));
  return success();
}

Result<cluster::Version> check_cluster_version(control::ApplicationLogs& logs) {
  application::HistoryReader reader;
  control::LogWait wait;
  if (!logs.read(journal::revisions_shard, reader, wait)) return 0U;
  const Result<application::StoredHistory> stored = reader.result();
  if (!stored || stored.value().history.empty()) return 0U;
  SHOAL_TRYV(check_versions(stored.value().history, cluster::this_build(), "the journal"));
  return stored.value().history.back().cluster_version;
}

std::optional<ExportedRevision> summary_of(const application::History& history) {
  if (history.empty()) return std::nullopt;
  const application::Revision& newest = history.back();
  ExportedRevision summary{newest.number};
  for (const deployment::Target& target : newest.targets) {
    summary.modules.push_back(
        {target.module, target.file.version, target.file.sha256, is_uploaded(newest, target)});
  }
  return summary;
}

Result<config::Config> config_with(const Document& document, const config::HostConfig& host) {
  SHOAL_TRY(resolved, config::resolve(document, host));
  for (const config::Unresolved& missing : resolved.unresolved) {
    if (missing.kind == Document::Kind::type || missing.kind == Document::Kind::source)
      return error(ErrorCode::bad_config, "the stored application needs more settings: {}", missing.message);
  }
  return std::move(resolved.config);
}

Document document_after_start(const application::Revision& revision, const application::AcceptedFile& file) {
  const application::AcceptedFile accepted = revision.file.value_or(application::AcceptedFile{});
  if (file.document.elements.empty() || file.version < accepted.version) return revision.document;
  return config::with_needed_logs(
      application::merged(revision.document, without_modules(accepted.document),
                          without_modules(config::with_defaults_of(file.document, accepted.document))));
}

}  // namespace shoal::backup
