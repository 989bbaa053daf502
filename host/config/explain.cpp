#include "host/config/explain.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <cctype>

#include "host/config/quantity.hpp"
#include "host/config/schema.hpp"
#include "host/config/suggestion.hpp"

namespace shoal::config {
namespace {

bool is_index(std::string_view word) {
  return !word.empty() &&
         std::all_of(word.begin(), word.end(), [](char letter) { return letter >= '0' && letter <= '9'; });
}

// Removes the text up to and including the first dot from `rest`, and returns it without the dot.
std::string_view take_word(std::string_view& rest) {
  const std::size_t end = std::min(rest.find('.'), rest.size());
  const std::string_view word = rest.substr(0, end);
  rest.remove_prefix(std::min(end + 1, rest.size()));
  return word;
}

// Converts a key to its pattern, which omits the index or name of the element.
std::string pattern_of(std::string_view written) {
  std::string_view rest = written;
  std::string_view first = take_word(rest);
  first = first.substr(0, first.find('['));
  const Section* section = find_section(first);
  if (section == nullptr || rest.empty()) return std::string{written};
  std::string pattern{first};
  if (section->kind == SectionKind::free) return pattern + ".NAME";
  if (section->kind == SectionKind::list) {
    pattern += "[]";
    std::string_view behind = rest;
    if (is_index(take_word(behind))) rest = behind;
  } else if (section->kind == SectionKind::named) {
    pattern += ".NAME";
    std::string_view behind = rest;
    take_word(behind);
    if (!behind.empty()) rest = behind;
  }
  return pattern + "." + std::string{rest};
}

bool holds_any_key(const Key& key) { return key.kind == Kind::text_map || key.kind == Kind::json_table; }

const Key* find_pattern(std::string_view wanted) {
  for (const Key& key : keys()) {
    const std::string known = pattern(key);
    if (wanted == known || (holds_any_key(key) && wanted.starts_with(known + "."))) return &key;
  }
  return nullptr;
}

std::string quoted_choices(const Key& key) {
  std::string listed;
  for (const std::string_view choice : key.choices)
    listed.append(listed.empty() ? "\"" : ", \"").append(choice).append("\"");
  return listed;
}

std::string text_or_choices(const Key& key) {
  return key.choices.empty() ? "a string" : "one of " + quoted_choices(key);
}

// NAME and 0 stand for the name or the number of an element.
std::string variable_of(const Key& key) {
  std::string name = "SHOAL_" + std::string{key.section};
  const SectionKind kind = find_section(key.section)->kind;
  if (kind == SectionKind::named) name += "__NAME";
  if (kind == SectionKind::list) name += "__0";
  name.append("__").append(key.name);
  std::transform(name.begin(), name.end(), name.begin(),
                 [](unsigned char letter) { return static_cast<char>(std::toupper(letter)); });
  return name;
}

}  // namespace

std::string describe_values(const Key& key) {
  switch (key.kind) {
    case Kind::text:
      return text_or_choices(key);
    case Kind::integer:
      return fmt::format("{}, {}{}", is_quantity(key) ? quantity_name(key) : "an integer", range_of(key),
                         key.choices.empty() ? "" : ", or " + quoted_choices(key));
    case Kind::boolean:
      return "true or false";
    case Kind::text_list:
      return fmt::format("a list, each {}", text_or_choices(key));
    case Kind::integer_list:
      return fmt::format("a list of integers, each {}", range_of(key));
    case Kind::path:
      return "a path, absolute or relative to the configuration file";
    case Kind::path_list:
      return "a list of paths, absolute or relative to the configuration file";
    case Kind::text_map:
      return "a table of strings with arbitrary keys";
    case Kind::json_table:
      return "any table";
    case Kind::host_value:
      return "a string, number, boolean, date or list, `{ file = \"PATH\" }` or `{ env = \"VARIABLE\" }`";
  }
  return "";
}

std::string describe_default(const Key& key) {
  switch (key.default_rule) {
    case Default::literal:
      return std::string{key.literal};
    case Default::required:
      return "none, the key is required";
    case Default::absent:
      return "none";
    case Default::host_name:
      return "the machine's host name";
    case Default::hardware_threads:
      return "the number of hardware threads";
    case Default::type_of_source:
      return "the source's `type`, followed by a dot and its `offsets_name` if it has one";
    case Default::start_of_source:
      return "\"committed\" if the consumer group stores the offsets, otherwise \"earliest\"";
  }
  return "";
}

std::string_view describe_change(const Key& key) {
  if (!is_application(key)) return is_reloadable(key) ? "reloaded on SIGHUP" : "a change requires a restart";
  switch (key.effect) {
    case Effect::reopen:
      return "a change reopens the type";
    case Effect::generation:
      return "a change starts a new generation of the module, without a pause";
    case Effect::live:
      return "a change takes effect without a pause";
  }
  return "";
}

std::vector<std::string> key_patterns() {
  std::vector<std::string> patterns;
  for (const Key& key : keys()) patterns.push_back(pattern(key));
  return patterns;
}

Result<std::string> explain(std::string_view written) {
  const std::string wanted = pattern_of(written);
  const Key* key = find_pattern(wanted);
  if (key == nullptr) {
    const std::string meant = nearest(wanted, key_patterns());
    return error(
        ErrorCode::bad_config, "unknown key '{}': {}", written,
        meant.empty() ? "`shoal print-config` shows every key" : fmt::format("did you mean '{}'?", meant));
  }
  std::string text = pattern(*key) + ": " + std::string{key->doc} + "\n";
  text += fmt::format("  value: {}\n", describe_values(*key));
  text += fmt::format("  default: {}\n", describe_default(*key));
  text += fmt::format("  environment: {}\n", variable_of(*key));
  text += fmt::format("  {}\n", describe_change(*key));
  return text;
}

}  // namespace shoal::config
