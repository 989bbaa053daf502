#include "host/features/backup/reshard/layout_keys.hpp"
#include "host/config/type_settings.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

#include "host/config/document_elements.hpp"
#include "host/features/backup/stored_application.hpp"
#include "journal/application_type.hpp"

namespace shoal::backup {
namespace {

using config::Document;

constexpr std::array layout_key_names{"shards", "partitioner", "id_separator"};

// Returns an empty string if the key has its default.
std::string type_key(const Document& document, const std::string& type, const std::string& key) {
  const Document::Element* element = document.find(Document::Kind::type, type);
  return element != nullptr && element->keys.contains(key) ? element->keys.at(key) : "";
}

bool is_assigned(const config::Loaded& loaded, const std::string& type, const char* key) {
  return std::ranges::count(loaded.settings, fmt::format("--set types.{}.{}", type, key),
                            &config::Setting::origin) > 0;
}

}  // namespace

Result<void> check_assigned_types(const config::Loaded& loaded, const config::Config& config,
                                  const Manifest& manifest) {
  for (const config::EntityType& type : loaded.config.types) {
    if (std::ranges::count(manifest.types, log_name_of(config, type.name), &journal::JournalType::name) > 0)
      continue;
    for (const char* key : layout_key_names) {
      if (!is_assigned(loaded, type.name, key)) continue;
      return error(ErrorCode::refused,
                   "--set types.{0}.{1}: the export has no durable type {0}: check its name", type.name, key);
    }
  }
  return success();
}

Document document_after_import(const application::Revision& revision, const config::Loaded& loaded) {
  std::vector<std::pair<std::string, std::string>> assigned;
  Document rest = loaded.document;
  for (const config::EntityType& type : loaded.config.types) {
    for (const char* key : layout_key_names) {
      if (!is_assigned(loaded, type.name, key)) continue;
      assigned.emplace_back(type.name, key);
      set_type_key(rest, type.name, key, "");
    }
  }
  Document document = document_after_start(revision, {loaded.config.application_file.version, rest});
  for (const auto& [type, key] : assigned)
    set_type_key(document, type, key, type_key(loaded.document, type, key));
  return document;
}

void add_revision(Resharder& resharder, application::StoredHistory stored, const Document& document,
                  const Layouts& layouts, const application::SigningKeys& keys) {
  application::Revision next = stored.history.back();
  ++next.number;
  next.unix_ms = resharder.manifest().created_ms;
  next.author = "shoal journal import";
  next.note = "resharding";
  next.consents.clear();
  for (const auto& [log, layout] : layouts) {
    set_type_key(next.document, layout.type, "shards", std::to_string(layout.shard_count()));
    set_type_key(next.document, layout.type, "partitioner", fmt::format("\"{}\"", layout.partitioner));
    set_type_key(next.document, layout.type, "id_separator", type_key(document, layout.type, "id_separator"));
    next.definitions[layout.type] = next.number;
  }
  stored.history.push_back(std::move(next));
  application::trim(stored.history);
  const journal::LogShard shard{journal::type_number(journal::application_type), journal::revisions_shard};
  const ExportedLog& log = *std::ranges::find(resharder.manifest().logs, shard, &ExportedLog::log_shard);
  const journal::Sequence begin{log.first.value + log.records};
  const std::string blob =
      history_blob_of(stored.history, journal::Sequence{begin.value + 1}, keys, stored.shapes);
  resharder.add(shard, journal::CheckpointBegin{});
  for (const journal::Snapshot& piece : application::pieces_of(application::history_blob, blob))
    resharder.add(shard, piece);
  resharder.add(shard, journal::CheckpointEnd{begin});
}

}  // namespace shoal::backup
