#include "host/management/api/json_text.hpp"

#include <nlohmann/json.hpp>
#include <set>

namespace shoal::management {
namespace {

constexpr std::string_view space = " \t\r\n";

// Counts brackets outside strings. Exact for valid JSON; invalid text is refused by the parser anyway.
bool is_too_deep(std::string_view text, std::size_t depth_max) {
  std::size_t depth = 0;
  bool in_string = false;
  for (std::size_t index = 0; index < text.size(); ++index) {
    const char symbol = text[index];
    if (in_string) {
      if (symbol == '\\') ++index;
      if (symbol == '"') in_string = false;
    } else if (symbol == '"') {
      in_string = true;
    } else if (symbol == '{' || symbol == '[') {
      if (++depth > depth_max) return true;
    } else if ((symbol == '}' || symbol == ']') && depth > 0) {
      --depth;
    }
  }
  return false;
}

// Iterates over text that is known to be valid JSON, and therefore performs no checks.
class ValidText {
 public:
  explicit ValidText(std::string_view text) : text_(text) { skip_space(); }

  char symbol() const { return text_[position_]; }

  void skip_symbol() {
    ++position_;
    skip_space();
  }

  std::string_view take_value() {
    const std::size_t begin = position_;
    std::size_t depth = 0;
    do {
      const char first = text_[position_];
      if (first == '"') {
        skip_string();
      } else {
        if (first == '{' || first == '[') ++depth;
        if (first == '}' || first == ']') --depth;
        ++position_;
      }
    } while (position_ < text_.size() && (depth > 0 || !ends_value(begin)));
    const std::string_view value = text_.substr(begin, position_ - begin);
    skip_space();
    return value;
  }

 private:
  // A string, an array or an object ends with its closing character. A number or a literal ends at the
  // following delimiter.
  bool ends_value(std::size_t begin) const {
    const char first = text_[begin];
    if (first == '"' || first == '{' || first == '[') return true;
    return std::string_view(",}] \t\r\n").find(text_[position_]) != std::string_view::npos;
  }

  void skip_string() {
    for (++position_; text_[position_] != '"'; ++position_) {
      if (text_[position_] == '\\') ++position_;
    }
    ++position_;
  }

  void skip_space() {
    while (position_ < text_.size() && space.find(text_[position_]) != std::string_view::npos) ++position_;
  }

  std::string_view text_;
  std::size_t position_ = 0;
};

}  // namespace

Result<void> check_json(std::string_view text, std::size_t depth_max) {
  if (is_too_deep(text, depth_max))
    return error(ErrorCode::invalid_argument, "the JSON is nested deeper than {} levels", depth_max);
  // The parser treats a NUL as the end of the input, whatever follows.
  if (text.find('\0') != std::string_view::npos || !nlohmann::json::accept(text)) {
    return error(ErrorCode::invalid_argument, "the text is not one JSON value in UTF-8");
  }
  return success();
}

Result<std::vector<JsonMember>> json_members(std::string_view text) {
  SHOAL_TRYV(check_json(text));
  const std::string_view json = trim_json(text);
  if (!json.starts_with('{')) return error(ErrorCode::invalid_argument, "the JSON value is not an object");
  return split_object(json);
}

std::string_view trim_json(std::string_view json) {
  json.remove_prefix(json.find_first_not_of(space));
  return json.substr(0, json.find_last_not_of(space) + 1);
}

Result<std::vector<JsonMember>> split_object(std::string_view json) {
  ValidText cursor(json);
  cursor.skip_symbol();
  std::vector<JsonMember> members;
  std::set<std::string> names;
  while (cursor.symbol() != '}') {
    if (cursor.symbol() == ',') cursor.skip_symbol();
    JsonMember member;
    member.name = json_string(cursor.take_value());
    cursor.skip_symbol();
    member.value = cursor.take_value();
    if (!names.insert(member.name).second)
      return error(ErrorCode::invalid_argument, "the field \"{}\" appears twice", member.name);
    members.push_back(std::move(member));
  }
  return members;
}

std::vector<std::string_view> split_array(std::string_view json) {
  ValidText cursor(json);
  cursor.skip_symbol();
  std::vector<std::string_view> elements;
  while (cursor.symbol() != ']') {
    if (cursor.symbol() == ',') cursor.skip_symbol();
    elements.push_back(cursor.take_value());
  }
  return elements;
}

std::string json_string(std::string_view json) {
  if (json.find('\\') == std::string_view::npos) return std::string(json.substr(1, json.size() - 2));
  return nlohmann::json::parse(json).get<std::string>();
}

std::string canonical_json(std::string_view json) { return nlohmann::json::parse(json).dump(); }

}  // namespace shoal::management
