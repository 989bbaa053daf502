#include "host/config/needed_logs.hpp"

#include <algorithm>
#include <set>

#include "host/config/reader.hpp"
#include "host/config/source_keys.hpp"
#include "host/config/type_settings.hpp"

namespace shoal::config {
namespace {

bool needs_log(const Config& config, const std::string& name) {
  const EntityType& type = settings_of(config, name);
  if (type.local || name.empty()) return false;
  const auto needs_it = [&](const Source& source) {
    return source.type == name &&
           (source.time.is_on() || source.misplaced_records == MisplacedRecords::forward ||
            !why_keys_scatter(config, source).empty());
  };
  return type.remember_entities || type.erase_after != "never" || type.standbys > 0 || type.replicated ||
         !type.renamed_from.empty() || !type.publish.empty() || type.outputs == "exactly_once" ||
         !type.upstream.empty() || !type.indexes.empty() || std::ranges::any_of(config.sources, needs_it);
}

// The types that have a table or a source, but no `durability`.
std::set<std::string> undecided_types(const Config& config, const std::vector<GivenElement>& elements) {
  std::set<std::string> names;
  for (const EntityType& type : config.types) names.insert(type.name);
  for (const Source& source : config.sources) names.insert(source.type);
  for (const GivenElement& given : elements) {
    if (given.kind == Document::Kind::type && given.keys.contains("durability")) names.erase(given.name);
  }
  return names;
}

}  // namespace

EntityType& add_settings(Config& config, const std::string& type) {
  if (std::ranges::count(config.types, type, &EntityType::name) == 0) config.types.emplace_back().name = type;
  return *std::ranges::find(config.types, type, &EntityType::name);
}

void assume_needed_logs(Config& config, std::vector<GivenElement>& elements) {
  for (const std::string& name : undecided_types(config, elements)) {
    if (!needs_log(config, name)) continue;
    if (settings_of(config, name).name.empty()) elements.push_back({Document::Kind::type, name, {}});
    add_settings(config, name).durability = Durability::state;
  }
}

Document with_needed_logs(Document document) {
  std::vector<Problem> ignored;  // whoever resolves the document reports them
  const Reading reading = read_elements(document, {}, ignored);
  for (const std::string& name : undecided_types(reading.loaded.config, reading.elements)) {
    if (needs_log(reading.loaded.config, name)) set_type_key(document, name, "durability", R"("state")");
  }
  return document;
}

void assume_durable(Config& config, const Document& file, const std::string& type) {
  const Document::Element* const table = file.find(Document::Kind::type, type);
  if ((table == nullptr || !table->keys.contains("durability")) && !settings_of(config, type).local)
    add_settings(config, type).durability = Durability::state;
}

std::string journal_mode_of_file(Config config, const std::vector<GivenElement>& elements) {
  const HostConfig& host = config;
  const std::string without_application = journal_mode(Config{host, {}});
  if (without_application != "on") return journal_mode(config);
  if (config.types.empty() && config.sources.empty() && !config.modules.empty()) return without_application;
  for (const std::string& name : undecided_types(config, elements))
    add_settings(config, name).durability = Durability::state;
  return journal_mode(config);
}

}  // namespace shoal::config
