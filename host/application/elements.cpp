#include "host/application/elements.hpp"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "host/config/former_defaults.hpp"
#include "host/config/schema.hpp"
#include "host/config/toml_text.hpp"

namespace shoal::application {
namespace {

using config::Document;
using Element = Document::Element;
using Kind = Document::Kind;

Difference difference_of(const Element* from, const Element* to) {
  const Element& any = to != nullptr ? *to : *from;
  const Element none{any.kind, any.name};
  Difference difference{from != nullptr ? *from : none, to != nullptr ? *to : none, from == nullptr,
                        to == nullptr};
  std::vector<std::pair<std::string, std::string>> entries;
  std::ranges::set_symmetric_difference(difference.from.keys, difference.to.keys,
                                        std::back_inserter(entries));
  for (const auto& [key, value] : entries) {
    if (difference.keys.empty() || difference.keys.back() != key) difference.keys.push_back(key);
  }
  return difference;
}

}  // namespace

std::string value_of(const Element& element, const std::string& key) {
  if (const auto found = element.keys.find(key); found != element.keys.end()) return found->second;
  if (const auto* former = config::find_former_default(config::section_of(element.kind), key))
    return std::string(former->value);
  const config::Key* const known = config::find_key(config::section_of(element.kind), key);
  if (known == nullptr) return "";
  if (known->default_rule == config::Default::type_of_source) {
    if (!element.keys.contains("offsets_name")) return value_of(element, "type");
    return '"' + text_of(element, "type") + "." + text_of(element, "offsets_name") + '"';
  }
  if (known->default_rule == config::Default::start_of_source)
    return element.keys.contains("offsets") ? R"("earliest")" : R"("committed")";
  const auto literal = config::read_toml_value(known->literal);
  return literal ? config::write_toml(*literal) : "";
}

std::string text_of(const Element& element, const std::string& key) {
  std::string text = value_of(element, key);
  const auto value = config::read_toml_value(text);
  const auto* const string = value ? std::get_if<std::string>(&value->data) : nullptr;
  return string != nullptr ? *string : text;
}

std::string type_of(const Element& element) {
  if (element.kind == Kind::source) return text_of(element, "type");
  return element.kind == Kind::type ? element.name : "";
}

bool has_durability(const Element& type) { return type.keys.contains("durability"); }

bool is_durable(const Element& type) { return value_of(type, "durability") != R"("none")"; }

std::set<std::string> upstream_of(const Element& type) {
  std::set<std::string> names;
  const auto value = config::read_toml_value(value_of(type, "upstream"));
  const auto* const list = value ? std::get_if<config::List>(&value->data) : nullptr;
  if (list == nullptr) return names;
  for (const config::Value& entry : *list) {
    if (const auto* const name = std::get_if<std::string>(&entry.data)) names.insert(*name);
  }
  return names;
}

bool is_timed(const Document& document, const std::string& type) {
  return std::ranges::any_of(document.elements, [&](const Element& element) {
    return type_of(element) == type && (element.keys.contains("time") || element.keys.contains("upstream"));
  });
}

bool has_source(const Document& document, const std::string& type) {
  return std::ranges::any_of(document.elements, [&](const Element& element) {
    return element.kind == Kind::source && type_of(element) == type;
  });
}

std::vector<Difference> compare(const Document& from, const Document& to) {
  std::vector<Difference> found;
  for (const Element& element : to.elements) {
    const Element* const before = from.find(element.kind, element.name);
    if (before == nullptr || *before != element) found.push_back(difference_of(before, &element));
  }
  for (const Element& element : from.elements) {
    if (to.find(element.kind, element.name) == nullptr) found.push_back(difference_of(&element, nullptr));
  }
  std::ranges::stable_sort(found, {}, &Difference::kind);
  return found;
}

management::ApplicationChange change_of(const Difference& difference) {
  std::string_view kind = config::section_of(difference.kind());
  kind.remove_suffix(1);
  const char* const action = difference.is_added ? "add" : difference.is_removed ? "remove" : "change";
  management::ApplicationChange change{action, std::string{kind}, difference.name()};
  std::set<std::string> keys(difference.keys.begin(), difference.keys.end());
  // The defaults of these keys follow other keys.
  if (difference.kind() == Kind::source && !difference.is_added && !difference.is_removed)
    keys.insert({"group", "start"});
  for (const std::string& key : keys) {
    management::ApplicationChange::Key one{key, value_of(difference.from, key), value_of(difference.to, key)};
    if (one.from != one.to) change.keys.push_back(std::move(one));
  }
  return change;
}

}  // namespace shoal::application
