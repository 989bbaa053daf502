#include "host/config/key_value.hpp"

#include <fmt/core.h>
#include <cmath>
#include <nlohmann/json.hpp>
#include <utility>

#include "host/config/quantity.hpp"
#include "host/config/suggestion.hpp"
#include "host/config/toml_text.hpp"

namespace shoal::config {
namespace {

Error wrong(std::string text) { return error(ErrorCode::bad_config, std::move(text)); }

Error wrong_kind(const char* wanted, const Value& value) {
  return wrong(fmt::format("must be {}, not {}", wanted, kind_name(value)));
}

bool is_container(const Value& value) {
  return std::holds_alternative<List>(value.data) || std::holds_alternative<Table>(value.data);
}

Result<std::string> without_nul(std::string text) {
  if (text.find('\0') != std::string::npos) return wrong("must not contain a NUL character");
  return text;
}

// Values from the environment and --set are unquoted, so they are taken as text even if they look like
// numbers.
Result<std::string> read_text(const Value& value) {
  if (const auto* text = std::get_if<std::string>(&value.data)) return without_nul(*text);
  if (!value.written.empty() && !is_container(value)) return without_nul(value.written);
  return wrong_kind("a quoted string", value);
}

Result<std::string> read_checked_text(const Key& key, const Value& value) {
  SHOAL_TRY(text, read_text(value));
  if (key.problem != nullptr) {
    if (const std::string_view problem = key.problem(text); !problem.empty()) {
      return wrong(fmt::format("{}, not '{}'", problem, text));
    }
  }
  if (key.choices.empty()) return text;
  std::string listed;
  for (const std::string_view choice : key.choices) {
    if (choice == text) return text;
    listed += (listed.empty() ? "" : ", ") + std::string{choice};
  }
  const std::string meant = nearest(text, {key.choices.begin(), key.choices.end()});
  return wrong(fmt::format("must be one of {}, not '{}'{}", listed, text,
                           meant.empty() ? "" : fmt::format(": did you mean '{}'?", meant)));
}

Result<std::uint64_t> read_integer(const Key& key, const Value& value) {
  const auto* number = std::get_if<std::int64_t>(&value.data);
  if (is_quantity(key)) {
    SHOAL_TRY(text, number != nullptr ? Result<std::string>(std::to_string(*number)) : read_text(value));
    return read_quantity(key, text);
  }
  if (number == nullptr) return wrong_kind("an integer", value);
  if (*number < 0 || static_cast<std::uint64_t>(*number) < key.min ||
      static_cast<std::uint64_t>(*number) > key.max) {
    return wrong(fmt::format("must be {}, not {}", range_of(key), *number));
  }
  return static_cast<std::uint64_t>(*number);
}

Result<Parsed> read_word(const Key& key, const std::string& word) {
  std::string allowed = "an integer";
  for (const std::string_view choice : key.choices) {
    if (choice == word) return Parsed{word};
    allowed += fmt::format(" or \"{}\"", choice);
  }
  return wrong(fmt::format("must be {}, not '{}'", allowed, word));
}

Result<std::filesystem::path> read_path(const Value& value, const std::filesystem::path& base) {
  SHOAL_TRY(text, read_text(value));
  if (text.empty()) return wrong("must not be an empty path");
  return (base / text).lexically_normal();
}

template <class T, class Read>
Result<std::vector<T>> read_list(const Value& value, const char* wanted, Read read) {
  const auto* list = std::get_if<List>(&value.data);
  if (list == nullptr) return wrong_kind(wanted, value);
  std::vector<T> elements;
  for (const Value& element : *list) {
    SHOAL_TRY(read_element, read(element));
    elements.push_back(std::move(read_element));
  }
  return elements;
}

// Resolves librdkafka's `….location` paths relative to the configuration file. librdkafka itself would
// resolve them relative to the working directory.
std::string located(std::string_view name, const std::string& text, const std::filesystem::path& base) {
  const bool is_path = name.ends_with(".location") && !text.empty() && text != "probe";
  return is_path ? (base / text).lexically_normal().string() : text;
}

Result<std::map<std::string, std::string>> read_text_map(const Key& key, const Value& value,
                                                         const std::filesystem::path& base) {
  const auto* table = std::get_if<Table>(&value.data);
  if (table == nullptr) return wrong_kind("a table", value);
  std::map<std::string, std::string> texts;
  for (const auto& [name, member] : *table) {
    if (is_container(member)) {
      return wrong(fmt::format("must contain only strings, numbers and booleans, but '{}' is {}", name,
                               kind_name(member)));
    }
    const bool as_written = std::holds_alternative<std::string>(member.data) || !member.written.empty();
    SHOAL_TRY(text, as_written ? read_text(member) : without_nul(write_toml(member)));
    texts.emplace(name, key.holds_secrets ? located(name, text, base) : text);
  }
  return texts;
}

Result<nlohmann::json> to_json(const Value& value) {
  if (const auto* number = std::get_if<double>(&value.data); number != nullptr && !std::isfinite(*number)) {
    return wrong(
        "must not contain inf or nan: modules receive the table as JSON, which cannot represent them");
  }
  if (const auto* list = std::get_if<List>(&value.data)) {
    nlohmann::json array = nlohmann::json::array();
    for (const Value& element : *list) {
      SHOAL_TRY(json, to_json(element));
      array.push_back(std::move(json));
    }
    return array;
  }
  if (const auto* table = std::get_if<Table>(&value.data)) {
    nlohmann::json object = nlohmann::json::object();
    for (const auto& [name, member] : *table) {
      SHOAL_TRY(json, to_json(member));
      object[name] = std::move(json);
    }
    return object;
  }
  if (const auto* text = std::get_if<std::string>(&value.data)) return nlohmann::json(*text);
  if (const auto* date = std::get_if<Date>(&value.data)) return nlohmann::json(date->text);
  if (const auto* truth = std::get_if<bool>(&value.data)) return nlohmann::json(*truth);
  if (const auto* number = std::get_if<std::int64_t>(&value.data)) return nlohmann::json(*number);
  return nlohmann::json(std::get<double>(value.data));
}

Result<ModuleTable> read_json_table(const Value& value) {
  if (!std::holds_alternative<Table>(value.data)) return wrong_kind("a table", value);
  SHOAL_TRY(json, to_json(value));
  return ModuleTable{json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
}

Result<Parsed> read_by_kind(const Key& key, const Value& value, const std::filesystem::path& base) {
  switch (key.kind) {
    case Kind::text: {
      SHOAL_TRY(text, read_checked_text(key, value));
      return Parsed{std::move(text)};
    }
    case Kind::integer: {
      if (const auto* word = std::get_if<std::string>(&value.data); word != nullptr && !key.choices.empty())
        return read_word(key, *word);
      SHOAL_TRY(number, read_integer(key, value));
      return Parsed{number};
    }
    case Kind::boolean: {
      const auto* truth = std::get_if<bool>(&value.data);
      if (truth == nullptr) return wrong_kind("true or false", value);
      return Parsed{*truth};
    }
    case Kind::text_list: {
      SHOAL_TRY(texts, read_list<std::string>(
                           value, "a list of strings such as [\"a\", \"b\"]",
                           [&](const Value& element) { return read_checked_text(key, element); }));
      return Parsed{std::move(texts)};
    }
    case Kind::integer_list: {
      SHOAL_TRY(numbers, read_list<std::uint32_t>(value, "a list of integers such as [0, 3]",
                                                  [&](const Value& element) -> Result<std::uint32_t> {
                                                    SHOAL_TRY(number, read_integer(key, element));
                                                    return static_cast<std::uint32_t>(number);
                                                  }));
      return Parsed{std::move(numbers)};
    }
    case Kind::path: {
      SHOAL_TRY(path, read_path(value, base));
      return Parsed{std::move(path)};
    }
    case Kind::path_list: {
      SHOAL_TRY(paths, read_list<std::filesystem::path>(
                           value, "a list of paths such as [\"a\", \"b\"]",
                           [&](const Value& element) { return read_path(element, base); }));
      return Parsed{std::move(paths)};
    }
    case Kind::text_map: {
      SHOAL_TRY(texts, read_text_map(key, value, base));
      return Parsed{std::move(texts)};
    }
    case Kind::json_table: {
      SHOAL_TRY(table, read_json_table(value));
      return Parsed{std::move(table)};
    }
    case Kind::host_value: {
      SHOAL_TRYV(to_json(value));
      return Parsed{write_toml(value)};
    }
  }
  return wrong("has no kind");
}

}  // namespace

Result<Parsed> read_key_value(const Key& key, const Value& value, const std::filesystem::path& base) {
  return read_by_kind(key, value, base);
}

std::map<std::string, std::string> json_members(const ModuleTable& table) {
  const auto object = nlohmann::json::parse(table.json, nullptr, false);
  std::map<std::string, std::string> members;
  for (const auto& member : object.items()) members.emplace(member.key(), member.value().dump());
  return members;
}

}  // namespace shoal::config
