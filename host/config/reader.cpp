#include "host/config/reader.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "host/config/former_defaults.hpp"
#include "host/config/key_value.hpp"
#include "host/config/names.hpp"
#include "host/config/needed_logs.hpp"
#include "host/config/quantity.hpp"
#include "host/config/references.hpp"
#include "host/config/schema.hpp"
#include "host/config/schema_files.hpp"
#include "host/config/secrets.hpp"
#include "host/config/suggestion.hpp"
#include "host/config/toml_text.hpp"

namespace shoal::config {
namespace {

enum class Input { host_file, application_file, document };

// An element takes a few bytes in a file, but kilobytes with its defaults, and the rules compare all pairs.
constexpr std::size_t section_elements_max = 1'024;

std::size_t element_count(const Section& section, const Value& value) {
  if (const auto* list = std::get_if<List>(&value.data)) return list->size();
  const auto* table = std::get_if<Table>(&value.data);
  return table != nullptr && section.kind == SectionKind::named ? table->size() : 0;
}

// One table of the configuration (a section, a list element or a type) that is being checked against the
// schema.
struct Element {
  const Section& section;
  Table members;
  Origin place;
  std::string path;    // "node", "sources[0]", "types.aircraft"
  std::string header;  // "[node]", "[[sources]]", "[types.aircraft]"
  Target target;
};

// Reads the merged configuration tree according to the schema. Each load uses a new Reader.
class Reader {
 public:
  Reader(Input input, const HostConfig& host, const LoadOptions& options, std::vector<Problem>& problems,
         std::filesystem::path schemas = {})
      : input_(input),
        options_(options),
        base_(host.base_directory),
        schemas_(std::move(schemas)),
        problems_(problems) {
    static_cast<HostConfig&>(loaded_.config) = host;
  }

  Reading read_root(const Table& root) && {
    for (const auto& [name, value] : root) {
      if (find_section(name) == nullptr) unknown_section(name, value);
    }
    for (const Section& section : sections()) {
      const auto found = root.find(section.name);
      if (input_ == Input::application_file && !is_application(section)) {
        if (found != root.end()) refuse_host_section(section, found->second);
      } else if (found != root.end()) {
        read_section(section, found->second);
      } else if (section.kind == SectionKind::table) {
        read_section(section, Value{Table{}, {}, {}, {}});
      }
    }
    assume_needed_logs(loaded_.config, reading_.elements);
    choose_source_orders();
    return std::move(reading_);
  }

  Reading read_elements(const Document& document) && {
    for (const Document::Element& element : document.elements) {
      const Section& section = *find_section(section_of(element.kind));
      const std::string path = fmt::format("{}.{}", section.name, element.name);
      const auto table = read_toml(to_toml(element), path);
      if (!table) {
        report({}, table.error().message);
      } else if (element.kind == Document::Kind::type) {
        read_type(section, element.name, table.value());
      } else {
        const Target target = add_element(section, element.name);
        read_element({section, std::get<Table>(table.value().data), {}, path, path, target});
      }
    }
    choose_source_orders();
    return std::move(reading_);
  }

 private:
  // Timestamps say nothing about the times in messages. If one topic was loaded after another, their order
  // would keep all windows of the first open until it has been read to its end. A consumer group gives no
  // host all partitions of a key.
  void choose_source_orders() {
    Config& config = loaded_.config;
    for (const GivenElement& given : reading_.elements) {
      if (given.kind != Document::Kind::type || given.keys.contains("source_order")) continue;
      const auto times_messages = [&given](const Source& source) {
        return source.type == given.name && source.time.kind == RecordTime::message;
      };
      const auto joins_group = [&given](const Source& source) {
        return source.type == given.name && source.joins_group();
      };
      if (std::ranges::none_of(config.sources, times_messages)) continue;
      EntityType& type = *std::ranges::find(config.types, given.name, &EntityType::name);
      if (std::ranges::any_of(config.sources, joins_group)) {
        type.source_order = "arrival";
      } else {
        type.orders_topics_apart = true;
      }
    }
  }

  void refuse_host_section(const Section& section, const Value& value) {
    const char* const advice =
        section.name == "application"
            ? "applies only to a host's file: remove it, and pass consents with --allow"
            : "is a host's setting, not part of an application: move it to each host's own file";
    report(value.key_origin, fmt::format("[{}] {}", section.name, advice));
  }

  void read_section(const Section& section, const Value& value) {
    const std::string name{section.name};
    if (element_count(section, value) > section_elements_max) {
      return report(value.key_origin, fmt::format("there are more than {} {}: split the application",
                                                  section_elements_max, name));
    }
    if (section.kind == SectionKind::list) return read_list_section(section, value);
    const auto* members = std::get_if<Table>(&value.data);
    if (members == nullptr) {
      const char* suffix = section.kind == SectionKind::named ? ".NAME]" : "]";
      report(value.key_origin,
             fmt::format("'{}' is a table, not {}: write [{}{}", name, kind_name(value), name, suffix));
    } else if (section.kind == SectionKind::named) {
      for (const auto& [type, member] : *members) read_type(section, type, member);
    } else if (section.kind == SectionKind::free) {
      for (const auto& [key, member] : *members) read_host_value(key, member);
    } else {
      Target target;
      target.config = &loaded_.config;
      read_element({section, *members, value.origin, name, "[" + name + "]", target});
    }
  }

  void read_list_section(const Section& section, const Value& value) {
    const std::string name{section.name};
    const auto* list = std::get_if<List>(&value.data);
    for (std::size_t i = 0; list != nullptr && i < list->size(); ++i) {
      const Value& element = (*list)[i];
      const auto* members = std::get_if<Table>(&element.data);
      if (members == nullptr) {
        report(element.origin,
               fmt::format("'{}' holds tables, not {}: write [[{}]]", name, kind_name(element), name));
        continue;
      }
      const std::string path = name + "[" + std::to_string(i) + "]";
      reading_.places.emplace(path, element.origin);
      read_element({section, *members, element.origin, path, "[[" + name + "]]", add_element(section, "")});
    }
    if (list == nullptr) {
      report(value.key_origin, fmt::format("'{}' is a list of tables: write [[{}]]", name, name));
    }
  }

  void read_type(const Section& section, const std::string& name, const Value& value) {
    const auto* members = std::get_if<Table>(&value.data);
    if (members == nullptr) {
      report(value.key_origin, fmt::format("'types.{}' is a table: write [types.NAME]", name));
      return;
    }
    if (const std::string_view problem = type_name_problem(name); !problem.empty()) {
      report(value.key_origin, fmt::format("type name '{}' {}", name, problem));
      return;
    }
    Target target = add_element(section, name);
    read_element(
        {section, *members, value.origin, "types." + name, "[types." + write_toml_key(name) + "]", target});
  }

  void read_host_value(const std::string& name, const Value& given) {
    const std::string path = "values." + name;
    Result<Value> value = fetch_value(given, base_, options_.environment, options_.secret_files);
    Result<Parsed> text = value ? read_key_value(*find_key("values", "NAME"), value.value(), base_)
                                : Result<Parsed>(value.error());
    if (!text) report(given.origin, fmt::format("'{}' {}", path, text.error().message));
    // A placeholder keeps the references to a bad value from being reported too.
    const std::string mask = write_toml(Value{std::string{secret_mask}, {}, {}, {}});
    const std::string& stored = loaded_.config.values[name] =
        text ? std::get<std::string>(text.value()) : mask;
    // Operators need to see where a value comes from, and whether it is empty.
    const bool is_shown = std::holds_alternative<Table>(given.data) || stored == "\"\"";
    loaded_.settings.push_back({"[values]", path, write_toml_key(name), is_shown ? write_toml(given) : mask,
                                to_text(given.key_origin), false, std::hash<std::string>{}(stored)});
  }

  // In a file, only a type's name is known before its keys have been read.
  Target add_element(const Section& section, const std::string& name) {
    Target target;
    Config& config = loaded_.config;
    target.config = &config;
    GivenElement& given = reading_.elements.emplace_back();
    given.name = name;
    if (section.name == "modules") {
      target.module = &config.modules.emplace_back();
      target.module->name = name;
    } else if (section.name == "types") {
      given.kind = Document::Kind::type;
      target.type = &config.types.emplace_back();
      target.type->name = name;
    } else if (section.name == "sources") {
      given.kind = Document::Kind::source;
      target.source = &config.sources.emplace_back();
    } else {
      given.kind = Document::Kind::sink;
      target.sink = &config.sinks.emplace_back();
    }
    return target;
  }

  void read_element(Element element) {
    if (element.target.sink != nullptr) embed_schema_files(element.members, schemas_, problems_);
    for (const auto& [name, value] : element.members) {
      if (find_key(element.section.name, name) == nullptr) unknown_key(element, name, value);
    }
    bool first = element.section.kind == SectionKind::list;
    for (const Key& key : keys()) {
      if (key.section != element.section.name) continue;
      const auto found = element.members.find(key.name);
      const std::size_t settings_before = loaded_.settings.size();
      if (found != element.members.end()) {
        read_given(element, key, found->second);
      } else {
        read_default(element, key);
      }
      if (first && loaded_.settings.size() > settings_before) {
        loaded_.settings[settings_before].begins_element = true;
        first = false;
      }
    }
    if (element.target.module != nullptr) name_module(*element.target.module);
  }

  // The path of an uploaded module is only a label, which two modules may share.
  void name_module(Module& module) {
    GivenElement& given = reading_.elements.back();
    const auto path = given.keys.find("path");
    if (path == given.keys.end()) return;
    const auto sha256 = given.keys.find("sha256");
    const std::string& written = std::get<std::string>(path->second.data);
    if (sha256 != given.keys.end()) module.path = written;
    if (input_ == Input::document) return;
    given.name = written;
    if (input_ == Input::host_file) return;
    const std::string name = module.path.lexically_normal().string();
    const bool is_taken = std::ranges::count(loaded_.config.modules, name, &Module::name) > 0;
    const std::string suffix =
        is_taken && sha256 != given.keys.end() ? "@" + std::get<std::string>(sha256->second.data) : "";
    module.name = name + suffix;
    given.name += suffix;
  }

  std::optional<Value> default_of(const Element& element, const Key& key) const {
    const Source* const source = element.target.source;
    if (const FormerDefault* former = find_former_default(key.section, key.name);
        former != nullptr && input_ == Input::document)
      return read_toml_value(former->value);
    switch (key.default_rule) {
      case Default::literal:
        return read_toml_value(key.literal);
      case Default::required:
      case Default::absent:
        break;
      case Default::host_name:
        return Value{options_.host_name, {}, {}, {}};
      case Default::hardware_threads:
        return Value{std::int64_t{std::max(options_.hardware_threads, 1U)}, {}, {}, {}};
      case Default::type_of_source:
        // A missing type has already been reported as an error.
        if (source->type.empty()) break;
        if (!source->offsets_name.empty())
          return Value{source->type + "." + source->offsets_name, {}, {}, {}};
        return Value{source->type, {}, {}, {}};
      case Default::start_of_source:
        return Value{source->offsets == OffsetStorage::group ? "committed" : "earliest", {}, {}, {}};
    }
    return std::nullopt;
  }

  void read_default(const Element& element, const Key& key) {
    if (key.default_rule == Default::required)
      report(element.place, fmt::format("{} needs '{}'", element.header, key.name));
    if (key.default_rule == Default::host_name) loaded_.config.node.is_name_configured = false;
    if (const auto value = default_of(element, key)) read_value(element, key, *value);
  }

  void read_given(const Element& element, const Key& key, Value& value) {
    if (input_ == Input::host_file && key.name == "sha256") {
      return report(value.key_origin, fmt::format("'{}.sha256' names an uploaded module, but a host's file "
                                                  "names modules by path: remove the key",
                                                  element.path));
    }
    if (input_ == Input::host_file && key.holds_secrets)
      resolve_secret_files(value, base_, options_.secret_files, problems_);
    std::optional<Value> shown = read_value(element, key, value);
    if (!shown || !is_application(element.section)) return;
    if (key.kind == Kind::path)
      shown->data =
          std::holds_alternative<std::string>(value.data) ? std::get<std::string>(value.data) : value.written;
    GivenElement& given = reading_.elements.back();
    const std::optional<Value> fallback = default_of(element, key);
    if (key.name == "name") {
      given.name = std::get<std::string>(shown->data);
    } else if (!fallback || write_toml(*fallback) != write_toml(*shown) ||
               find_former_default(key.section, key.name) != nullptr) {
      given.keys.emplace(key.name, std::move(*shown));
    }
  }

  // Returns the value as it is shown, with its references, or nullopt if it is invalid.
  std::optional<Value> read_value(const Element& element, const Key& key, const Value& value) {
    const std::string path = element.path + "." + std::string{key.name};
    const bool is_reference = key.is_per_host && referenced_name(value) != nullptr;
    Value effective = is_reference ? referenced_text(path, key, value) : value;
    auto* const table = std::get_if<Table>(&effective.data);
    if (table != nullptr && key.holds_secrets && is_application(element.section)) {
      for (auto& [name, member] : *table) substitute(path + "." + write_toml_key(name), member);
    }
    // A module's settings may be large, so this copy is freed before the next one is made.
    Result<Parsed> parsed = read_key_value(key, std::exchange(effective, {}), base_);
    if (!parsed) {
      report(value.origin, "'" + path + "' " + parsed.error().message);
      return std::nullopt;
    }
    Value shown = is_reference ? value : shown_value(key, parsed.value(), value);
    add_settings(element, key, shown);
    if (key.store != nullptr) key.store(element.target, std::move(parsed).value());
    return shown;
  }

  // Returns whether every reference was replaced. An application's file is read without any host's values.
  bool substitute(const std::string& path, Value& value) {
    if (input_ == Input::application_file) return false;
    std::vector<Problem> missing = replace_references(value, path, loaded_.config.values);
    for (Problem& problem : missing) report_unresolved(problem.origin, std::move(problem.text));
    return missing.empty();
  }

  // Returns a valid placeholder if the text is not known, so that the other keys can still be checked.
  Value referenced_text(const std::string& path, const Key& key, const Value& reference) {
    Value value = reference;
    const bool is_known = substitute(path, value);
    const auto* const text = std::get_if<std::string>(&value.data);
    if (is_known && (text == nullptr || *text != secret_mask)) {
      value.written = write_toml(value);
      if (read_key_value(key, value, base_)) return value;
      report_unresolved(reference.origin,
                        fmt::format("'{}' refers to the value '{}', which {}: correct it in [values]", path,
                                    *referenced_name(reference), key.problem("?")));
    }
    return Value{"unknown", {}, {}, {}};
  }

  // Returns the effective value: paths are resolved, quantities are canonical, and text values are strings.
  static Value shown_value(const Key& key, const Parsed& parsed, const Value& value) {
    Value shown = value;
    if (const auto* text = std::get_if<std::string>(&parsed)) {
      shown.data = *text;
    } else if (is_quantity(key)) {
      shown.data = write_quantity(key, std::get<std::uint64_t>(parsed));
    } else if (const auto* path = std::get_if<std::filesystem::path>(&parsed)) {
      shown.data = path->string();
    } else if (const auto* paths = std::get_if<std::vector<std::filesystem::path>>(&parsed)) {
      List list;
      for (const auto& element : *paths) list.push_back(Value{element.string(), {}, {}, {}});
      shown.data = std::move(list);
    } else if (const auto* texts = std::get_if<std::map<std::string, std::string>>(&parsed)) {
      auto& members = std::get<Table>(shown.data);
      for (const auto& [name, member] : *texts) members.at(name).data = member;
    }
    return shown;
  }

  void add_settings(const Element& element, const Key& key, const Value& value) {
    const std::string path = element.path + "." + std::string{key.name};
    if (key.kind != Kind::text_map && key.kind != Kind::json_table) {
      add_setting(element.header, path, key.name, value, masked);
      return;
    }
    // A `[modules.config]` table belongs to the preceding `[[modules]]` element.
    const std::string& owner =
        element.section.kind == SectionKind::list ? std::string{element.section.name} : element.path;
    const auto mask = key.kind == Kind::json_table && key.holds_secrets ? masked_module_setting : masked;
    for (const auto& [name, member] : std::get<Table>(value.data)) {
      add_setting("[" + owner + "." + std::string{key.name} + "]", path + "." + name, name, member, mask);
      if (path != "kafka.client" || member.secret_file.empty()) continue;
      // The host watches this file, so only another path is a change of the configuration.
      loaded_.config.kafka.secret_files.emplace(name, member.secret_file);
      loaded_.settings.back().digest = std::hash<std::string>{}(member.secret_file);
    }
  }

  void add_setting(const std::string& header, const std::string& path, std::string_view key,
                   const Value& value, Value (*mask)(std::string_view key, const Value&)) {
    loaded_.settings.push_back({header, path, write_toml_key(key), write_toml(mask(key, value)),
                                to_text(value.key_origin), false,
                                std::hash<std::string>{}(write_toml(value))});
  }

  void unknown_section(const std::string& name, const Value& value) {
    std::vector<std::string> names;
    for (const Section& section : sections()) names.emplace_back(section.name);
    std::string meant = nearest(name, names);
    if (meant.empty()) meant = same_name_elsewhere(name);
    report_unknown(value, name, meant);
  }

  void unknown_key(const Element& element, const std::string& name, const Value& value) {
    if (input_ == Input::document) {
      return report_unresolved({}, fmt::format("this version of Shoal does not know the key '{}.{}': upgrade "
                                               "the host, or remove the key from the application",
                                               element.path, name));
    }
    std::vector<std::string> names;
    for (const Key& key : keys()) {
      if (key.section == element.section.name) names.emplace_back(key.name);
    }
    const std::string near = nearest(name, names);
    const std::string meant = near.empty() ? same_name_elsewhere(name) : element.path + "." + near;
    report_unknown(value, element.path + "." + name, meant);
  }

  // Finds a key with this name in another table, in case the user put it in the wrong one.
  static std::string same_name_elsewhere(std::string_view name) {
    const auto all = keys();
    const auto found = std::ranges::find(all, name, &Key::name);
    return found == all.end() ? "" : pattern(*found);
  }

  void report_unknown(const Value& value, const std::string& path, const std::string& meant) {
    report(value.key_origin, fmt::format("unknown key '{}'{}", path,
                                         meant.empty() ? ": see configs/reference.toml for every key"
                                                       : fmt::format(": did you mean '{}'?", meant)));
  }

  void report(const Origin& origin, std::string text) { problems_.push_back({origin, std::move(text)}); }

  // What only this host lacks invalidates a file, but only one element of a document.
  void report_unresolved(const Origin& origin, std::string text) {
    if (input_ != Input::document) return report(origin, std::move(text));
    const GivenElement& given = reading_.elements.back();
    reading_.unresolved.push_back({given.kind, given.name, std::move(text)});
  }

  Input input_;
  const LoadOptions& options_;
  std::filesystem::path base_;
  std::filesystem::path schemas_;  // the base of schema files; empty if none may be read
  std::vector<Problem>& problems_;
  Reading reading_;
  Loaded& loaded_ = reading_.loaded;
};

}  // namespace

Reading read_host_file(const Table& root, const LoadOptions& options, const std::filesystem::path& base,
                       std::vector<Problem>& problems) {
  HostConfig host;
  host.base_directory = base;
  host.node.is_name_configured = true;
  return Reader(Input::host_file, host, options, problems, base.empty() ? "." : base).read_root(root);
}

Reading read_application_file(const Table& root, const std::filesystem::path& directory,
                              std::vector<Problem>& problems) {
  return Reader(Input::application_file, {}, {}, problems, directory).read_root(root);
}

Reading read_elements(const Document& document, const HostConfig& host, std::vector<Problem>& problems) {
  return Reader(Input::document, host, {}, problems).read_elements(document);
}

}  // namespace shoal::config
