#include "host/config/layers.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <optional>
#include <utility>

#include "host/config/schema.hpp"
#include "host/config/toml_text.hpp"
#include "shoal/base/numbers.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::config {
namespace {

constexpr std::string_view variable_prefix = "SHOAL_";
constexpr std::string_view variable_separator = "__";

char lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

std::string lowered(std::string_view text) {
  std::string result{text};
  std::ranges::transform(result, result.begin(), lower);
  return result;
}

Value read_value(std::string_view text, const Origin& origin) {
  Value value = read_toml_value(text).value_or(Value{std::string{text}, {}, {}, {}});
  set_origin(value, origin);
  value.written = text;
  return value;
}

void flatten_into(Table& flat, const std::string& prefix, Value&& value) {
  auto* table = std::get_if<Table>(&value.data);
  if (table == nullptr) {
    flat.insert_or_assign(prefix, std::move(value));
    return;
  }
  for (auto& [key, member] : *table) {
    flatten_into(flat, prefix.empty() ? key : prefix + "." + key, std::move(member));
  }
}

std::string overlay(Value& below, Value&& above);

// Merges `0 = …, 1 = …` into the elements of a list. An index equal to the list's size appends an element.
std::string overlay_elements(List& below, Table&& above) {
  for (auto& [key, member] : above) {
    const auto index = parse_number<std::size_t>(key);
    if (!index) return "is a list: select an element by its zero-based index";
    if (*index > below.size()) {
      return fmt::format("has {} elements: there is no element {}", below.size(), key);
    }
    if (*index == below.size()) {
      below.push_back(std::move(member));
    } else if (std::string problem = overlay(below[*index], std::move(member)); !problem.empty()) {
      return problem;
    }
  }
  return "";
}

// Tables are merged key by key, and any other value replaces the lower layer's value. Returns an error
// message, or an empty string on success.
std::string overlay(Value& below, Value&& above) {
  auto* members = std::get_if<Table>(&above.data);
  if (auto* list = std::get_if<List>(&below.data); list != nullptr && members != nullptr) {
    return overlay_elements(*list, std::move(*members));
  }
  auto* table = std::get_if<Table>(&below.data);
  if (table == nullptr || members == nullptr) {
    below = std::move(above);
    return "";
  }
  for (auto& [key, member] : *members) {
    const auto [place, added] = table->try_emplace(key, Value{});
    if (added) {
      place->second = std::move(member);
    } else if (std::string problem = overlay(place->second, std::move(member)); !problem.empty()) {
      return problem;
    }
  }
  return "";
}

// Creates the schema's lists that no layer has defined yet, so that `sources.0.name` has a list to merge
// into.
void add_missing_lists(Value& root, const Table& above) {
  auto& table = std::get<Table>(root.data);
  for (const Section& section : sections()) {
    if (section.kind == SectionKind::list && above.contains(section.name)) {
      table.try_emplace(std::string{section.name}, Value{List{}, {}, {}, {}});
    }
  }
}

// TOML must be UTF-8. Overrides must be UTF-8 too, because the merged configuration is printed as TOML.
constexpr std::string_view not_utf8 = "is not valid UTF-8";

Problem too_many_parts(const Origin& origin) {
  return {origin, fmt::format("the key has more than {} parts: flatten it", toml_depth_max)};
}

void overlay_root(Value& root, Value&& above, const Origin& origin, std::vector<Problem>& problems) {
  flatten_text_maps(above);
  const auto& members = std::get<Table>(above.data);
  const std::string section = members.begin()->first;
  add_missing_lists(root, members);
  const std::string problem = overlay(root, std::move(above));
  if (!problem.empty()) problems.push_back({origin, "'" + section + "' " + problem});
}

// Returns the existing key that equals `name` ignoring case, or else `name` in lower case.
std::string existing_key(const Value* place, std::string_view name) {
  const std::string wanted = lowered(name);
  if (const auto* table = place == nullptr ? nullptr : std::get_if<Table>(&place->data)) {
    for (const auto& [key, member] : *table) {
      if (lowered(key) == wanted) return key;
    }
  }
  return wanted;
}

const Value* child(const Value* place, const std::string& key) {
  if (place == nullptr) return nullptr;
  if (const auto* table = std::get_if<Table>(&place->data)) {
    const auto found = table->find(key);
    return found == table->end() ? nullptr : &found->second;
  }
  const auto* list = std::get_if<List>(&place->data);
  const auto index = parse_number<std::size_t>(key);
  return list != nullptr && index && *index < list->size() ? &(*list)[*index] : nullptr;
}

// Returns the key path that an environment variable sets, or an empty path if it is not a configuration
// variable.
std::vector<std::string> keys_of_variable(const Value& root, std::string_view variable) {
  if (!variable.starts_with(variable_prefix)) return {};
  variable.remove_prefix(variable_prefix.size());
  const bool nested = variable.find(variable_separator) != std::string_view::npos;
  if (!nested && find_section(lowered(variable)) == nullptr) return {};
  std::vector<std::string> keys;
  const Value* place = &root;
  while (true) {
    const std::size_t end = variable.find(variable_separator);
    keys.push_back(existing_key(place, variable.substr(0, end)));
    if (end == std::string_view::npos) return keys;
    place = child(place, keys.back());
    variable.remove_prefix(end + variable_separator.size());
  }
}

}  // namespace

void flatten_text_maps(Value& root) {
  auto& table = std::get<Table>(root.data);
  for (const Key& key : keys()) {
    if (key.kind != Kind::text_map) continue;
    const auto section = table.find(key.section);
    if (section == table.end() || !std::holds_alternative<Table>(section->second.data)) continue;
    auto& members = std::get<Table>(section->second.data);
    const auto map = members.find(key.name);
    if (map == members.end() || !std::holds_alternative<Table>(map->second.data)) continue;
    Value nested = map->second;
    Table flat;
    flatten_into(flat, "", std::move(nested));
    map->second.data = std::move(flat);
  }
}

void overlay_environment(Value& root, const Environment& environment, std::vector<Problem>& problems) {
  // Variables are sorted by name, so that a section's variable is applied before the variables of its keys.
  Environment sorted = environment;
  std::ranges::sort(sorted);
  for (const auto& [variable, text] : sorted) {
    const std::vector<std::string> keys = keys_of_variable(root, variable);
    if (keys.empty()) continue;
    const Origin origin{Layer::environment, variable, 0, 0};
    if (!detail::is_utf8(variable) || !detail::is_utf8(text)) {
      problems.push_back({origin, std::string{not_utf8}});
      continue;
    }
    // print-config writes the variable's name into a comment, which a control character could break.
    if (std::ranges::any_of(variable, [](unsigned char letter) { return letter < ' ' || letter == 0x7f; })) {
      problems.push_back({origin, "the variable's name contains a control character: remove it"});
      continue;
    }
    if (keys.size() > toml_depth_max) {
      problems.push_back(too_many_parts(origin));
      continue;
    }
    Value value = read_value(text, origin);
    for (auto key = keys.rbegin(); key != keys.rend(); ++key) {
      Table table;
      table.emplace(*key, std::move(value));
      value = Value{std::move(table), origin, origin, {}};
    }
    overlay_root(root, std::move(value), origin, problems);
  }
}

void overlay_set(Value& root, std::string_view assignment, std::vector<Problem>& problems) {
  const std::size_t equals = assignment.find('=');
  const std::string_view key = assignment.substr(0, equals);
  const Origin origin{Layer::set, std::string{key}, 0, 0};
  if (!detail::is_utf8(assignment)) {
    problems.push_back({origin, std::string{not_utf8}});
    return;
  }
  std::optional<Value> above;
  if (equals != std::string_view::npos) {
    above = read_toml_key(key, read_value(assignment.substr(equals + 1), origin));
  }
  if (!above && std::cmp_greater_equal(std::ranges::count(key, '.'), toml_depth_max))
    return problems.push_back(too_many_parts(origin));
  if (!above) {
    problems.push_back({origin, "write it as key=value, such as --set node.lanes=2"});
    return;
  }
  set_origin(*above, origin);
  overlay_root(root, std::move(*above), origin, problems);
}

}  // namespace shoal::config
