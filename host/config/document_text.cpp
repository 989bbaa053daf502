#include "host/config/document_text.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "host/config/document_elements.hpp"
#include "host/config/reader.hpp"
#include "host/config/schema.hpp"
#include "host/config/toml_text.hpp"
#include "host/config/type_placement.hpp"
#include "host/config/type_settings.hpp"

namespace shoal::config {
namespace {

using ElementKind = Document::Kind;

void check_rules(Reading& reading, std::vector<Problem>& problems) {
  if (!problems.empty()) return;
  resolve_placement(reading.loaded.config, problems);
  check_application(reading.loaded.config, reading.places, problems);
}

bool is_unresolved(const Resolved& resolved, ElementKind kind, const std::string& name) {
  return std::ranges::any_of(resolved.unresolved,
                             [&](const Unresolved& one) { return one.kind == kind && one.name == name; });
}

// Without these elements, a type would own shards whose input it does not read, or whose output it loses.
bool depends_on(const Config& config, const std::string& type, const Unresolved& element) {
  const EntityType& settings = settings_of(config, type);
  switch (element.kind) {
    case ElementKind::module:
      break;
    case ElementKind::type:
      return std::ranges::count(settings.reads, element.name) > 0;
    case ElementKind::source:
      return std::ranges::find(config.sources, element.name, &Source::name)->type == type;
    case ElementKind::sink:
      return settings.publish == element.name;
  }
  return false;
}

void add_dependent_types(Resolved& resolved) {
  std::vector<std::string> types;
  for (const EntityType& type : resolved.config.types) types.push_back(type.name);
  for (const Source& source : resolved.config.sources) types.push_back(source.type);
  for (std::size_t index = 0; index < resolved.unresolved.size(); ++index) {
    const Unresolved cause = resolved.unresolved[index];
    for (const std::string& type : types) {
      if (is_unresolved(resolved, ElementKind::type, type) || !depends_on(resolved.config, type, cause))
        continue;
      resolved.unresolved.push_back(
          {ElementKind::type, type, fmt::format("type {} cannot run here, because {}", type, cause.message)});
    }
  }
}

void remove_unresolved(Resolved& resolved) {
  Config& config = resolved.config;
  const auto named = [&resolved](ElementKind kind) {
    return [&resolved, kind](const auto& element) { return is_unresolved(resolved, kind, element.name); };
  };
  std::erase_if(config.modules, named(ElementKind::module));
  std::erase_if(config.types, named(ElementKind::type));
  std::erase_if(config.sinks, named(ElementKind::sink));
  std::erase_if(config.sources, [&](const Source& source) {
    return is_unresolved(resolved, ElementKind::type, source.type);
  });
  std::erase_if(config.strategies,
                [&](const auto& entry) { return is_unresolved(resolved, ElementKind::type, entry.first); });
}

}  // namespace

Result<Document> read_document(std::string_view text, const std::string& name,
                               const std::filesystem::path& directory) {
  if (text.size() > document_bytes_max) {
    return error(ErrorCode::bad_config,
                 "{}: the file has {} bytes, and the limit is {}: move large settings into files that the "
                 "modules read",
                 name, text.size(), document_bytes_max);
  }
  SHOAL_TRY(root, read_toml(text, name));
  std::vector<Problem> problems;
  Reading reading = read_application_file(std::get<Table>(root.data), directory, problems);
  check_rules(reading, problems);
  refuse_secrets(reading.elements, problems);
  Document document = document_of(reading.elements, problems);
  if (!problems.empty()) return all_problems(std::move(problems));
  return document;
}

std::string to_toml(const Document& document) {
  std::string text;
  for (const Document::Element& element : document.elements) {
    if (!text.empty()) text += '\n';
    text += element.kind == ElementKind::type ? fmt::format("[types.{}]\n", write_toml_key(element.name))
                                              : fmt::format("[[{}]]\n", section_of(element.kind));
    text += to_toml(element);
  }
  return text;
}

bool is_consistent(const Document& document) {
  std::vector<Problem> problems;
  Reading reading = read_elements(document, {}, problems);
  check_rules(reading, problems);
  return problems.empty();
}

// The rules are checked before the unresolved elements are removed, because other elements may refer to them.
Result<Resolved> resolve(const Document& document, const HostConfig& host) {
  std::vector<Problem> problems;
  Reading reading = read_elements(document, host, problems);
  Config& config = reading.loaded.config;
  config.journal.mode = journal_mode(config);
  check_rules(reading, problems);
  if (problems.empty()) check_requirements(config, reading.places, problems);
  if (!problems.empty()) return all_problems(std::move(problems));
  Resolved resolved{std::move(config), std::move(reading.unresolved)};
  add_dependent_types(resolved);
  remove_unresolved(resolved);
  return resolved;
}

}  // namespace shoal::config
