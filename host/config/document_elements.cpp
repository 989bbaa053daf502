#include "host/config/document_elements.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <utility>

#include "host/config/document_text.hpp"
#include "host/config/schema.hpp"
#include "host/config/secrets.hpp"
#include "host/config/toml_text.hpp"
#include "shoal/detail/names.hpp"

namespace shoal::config {
namespace {

// A value that must stay on its host.
struct LocalValue {
  std::string key;  // dotted, and relative to the element
  Value* value = nullptr;
  bool is_secret = true;
};

// A boolean, such as `use_token`, and an empty string reveal nothing.
bool has_literal(const Value& value) {
  if (referenced_name(value) != nullptr) return false;
  if (const auto* list = std::get_if<List>(&value.data)) return std::ranges::any_of(*list, has_literal);
  if (const auto* table = std::get_if<Table>(&value.data))
    return std::ranges::any_of(*table, [](const auto& member) { return has_literal(member.second); });
  const auto* text = std::get_if<std::string>(&value.data);
  return text != nullptr ? !text->empty() : !std::holds_alternative<bool>(value.data);
}

void find_secrets(Table& table, const std::string& prefix, std::vector<LocalValue>& found);

// A list with a secret is local as a whole, so that no name depends on a position in it.
bool has_secret(Value& value, const std::string& key) {
  if (const auto* text = std::get_if<std::string>(&value.data)) return contains_password(*text);
  if (auto* list = std::get_if<List>(&value.data))
    return std::ranges::any_of(*list, [&](Value& element) { return has_secret(element, key); });
  std::vector<LocalValue> found;
  if (auto* table = std::get_if<Table>(&value.data)) find_secrets(*table, key, found);
  return !found.empty();
}

void find_secrets(Table& table, const std::string& prefix, std::vector<LocalValue>& found) {
  for (auto& [name, member] : table) {
    const std::string key = prefix + "." + write_toml_key(name);
    // The prefix matters for a credential whose name has several words, such as `api.key`.
    const bool is_credential = is_credential_key(prefix + "." + name) && has_literal(member);
    auto* const members = std::get_if<Table>(&member.data);
    if (is_credential || !secret_of_file_key(name).empty() ||
        (members == nullptr && has_secret(member, key))) {
      found.push_back({key, &member});
    } else if (members != nullptr) {
      find_secrets(*members, key, found);
    }
  }
}

std::vector<LocalValue> local_values(GivenElement& element) {
  std::vector<LocalValue> found;
  for (auto& [name, value] : element.keys) {
    const Key& key = *find_key(section_of(element.kind), name);
    if (key.holds_secrets) find_secrets(std::get<Table>(value.data), name, found);
    if (key.is_per_host && referenced_name(value) == nullptr) found.push_back({name, &value, false});
  }
  return found;
}

std::string file_name(const std::string& path) { return std::filesystem::path(path).filename().string(); }

// Returns "orders" for "/opt/orders-1.5.so".
std::string unversioned_name(const std::string& path) {
  const std::string name = file_name(path);
  std::size_t end = 0;
  while (end < name.size() && name[end] != '.' && !(name[end] == '-' && detail::is_digit(name[end + 1])))
    ++end;
  return name.substr(0, end);
}

// Hosts must agree on the names of values, although they may install a module in different directories, and
// have different versions of it during a rolling update. So the shortest unambiguous name is used.
std::string label_of(const GivenElement& element, const std::vector<GivenElement>& elements) {
  if (element.kind != Document::Kind::module) return element.name;
  for (const auto shorten : {unversioned_name, file_name}) {
    const auto is_alike = [&](const GivenElement& other) {
      return other.kind == element.kind && shorten(other.name) == shorten(element.name);
    };
    if (std::ranges::count_if(elements, is_alike) == 1) return shorten(element.name);
  }
  return element.name;
}

std::string path_of(const GivenElement& element, const std::vector<GivenElement>& elements,
                    const LocalValue& local) {
  return fmt::format("{}.{}.{}", section_of(element.kind), label_of(element, elements), local.key);
}

void add_members(const Table& table, const std::string& prefix, std::map<std::string, std::string>& keys) {
  for (const auto& [name, member] : table) {
    const std::string key = prefix + "." + write_toml_key(name);
    const auto* members = std::get_if<Table>(&member.data);
    if (members == nullptr || members->empty() || referenced_name(member) != nullptr) {
      keys.emplace(key, write_toml(member));
    } else {
      add_members(*members, key, keys);
    }
  }
}

}  // namespace

void move_secrets(std::vector<GivenElement>& elements, HostValues& values, std::vector<Problem>& problems) {
  for (GivenElement& element : elements) {
    for (const LocalValue& local : local_values(element)) {
      const std::string name = path_of(element, elements, local);
      // The reader has already reported missing values.
      replace_references(*local.value, name, values);
      if (!values.emplace(name, write_toml(*local.value)).second) {
        problems.push_back({local.value->key_origin,
                            fmt::format("'{}' is also the name of an entry of [values]: remove one", name)});
      }
      *local.value = reference_to(name);
    }
  }
}

void refuse_secrets(std::vector<GivenElement> elements, std::vector<Problem>& problems) {
  for (GivenElement& element : elements) {
    for (const LocalValue& local : local_values(element)) {
      const std::string_view secret = secret_of_file_key(local.key);
      problems.push_back(
          {local.value->key_origin,
           fmt::format(
               "'{}' {}: write {} = {{ host = \"NAME\" }}, and set NAME in [values] of each host's file",
               path_of(element, elements, local),
               local.is_secret ? "holds a secret, which the cluster would store and display"
                               : "must differ between hosts",
               secret.empty() ? local.key : secret)});
    }
  }
}

Document document_of(const std::vector<GivenElement>& elements, std::vector<Problem>& problems) {
  Document document;
  for (const GivenElement& given : elements) {
    if (given.kind == Document::Kind::type && given.keys.empty()) continue;
    Document::Element element{given.kind, given.name};
    for (const auto& [name, value] : given.keys) {
      if (find_key(section_of(given.kind), name)->kind == Kind::json_table) {
        add_members(std::get<Table>(value.data), name, element.keys);
      } else {
        element.keys.emplace(name, write_toml(value));
      }
    }
    document.elements.push_back(std::move(element));
  }
  if (const std::size_t size = to_toml(document).size(); size > document_bytes_max) {
    problems.push_back({Origin{}, fmt::format("the application has {} bytes, and the limit is {}: move large "
                                              "settings into files that the modules read",
                                              size, document_bytes_max)});
  }
  return document;
}

Document::Element& add_table(Document& document, const std::string& type) {
  const auto place = std::ranges::find_if(document.elements, [&type](const Document::Element& one) {
    return one.kind > Document::Kind::type || (one.kind == Document::Kind::type && one.name >= type);
  });
  if (document.find(Document::Kind::type, type) != nullptr) return *place;
  return *document.elements.insert(place, {Document::Kind::type, type});
}

void set_type_key(Document& document, const std::string& type, const std::string& key,
                  const std::string& value) {
  Document::Element& table = add_table(document, type);
  table.keys[key] = value;
  if (value.empty()) table.keys.erase(key);
  if (table.keys.empty())
    document.elements.erase(document.elements.begin() + (&table - document.elements.data()));
}

std::string to_toml(const Document::Element& element) {
  std::string text;
  if (element.kind == Document::Kind::source || element.kind == Document::Kind::sink)
    text = "name = " + write_toml(Value{element.name, {}, {}, {}}) + "\n";
  // The keys of nested tables come last.
  for (const bool is_nested : {false, true}) {
    for (const auto& [key, value] : element.keys) {
      if ((key.find('.') != std::string::npos) == is_nested) text += fmt::format("{} = {}\n", key, value);
    }
  }
  return text;
}

}  // namespace shoal::config
