#pragma once
// JsonCursor is a pull parser for callers that know the structure of the JSON text. It depends only on the
// standard library. Its functions throw a DecodeError that names the field and the byte offset.

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

#include "shoal/detail/json_text.hpp"
#include "shoal/errors.hpp"

namespace shoal::detail {

class JsonCursor {
 public:
  // Requires: `text` outlives this object.
  explicit JsonCursor(std::string_view text) : text_(text), rest_(text) {}

  // Calls `field(std::string_view key)` for each member. The callback must read or skip the value.
  template <class Field>
  void object(Field&& field) {
    if (!take("{")) fail("expected an object");
    if (take("}")) return;
    do {
      const std::string key = string();
      if (!take(":")) fail("expected ':'");
      path_.push_back({.key = &key});
      field(std::string_view(key));
      path_.pop_back();
    } while (take(","));
    if (!take("}")) fail("expected ',' or '}'");
  }

  // Calls `element(std::size_t index)` for each element. The callback must read the value.
  template <class Element>
  void array(std::size_t count_max, Element&& element) {
    if (!take("[")) fail("expected an array");
    if (take("]")) return;
    std::size_t index = 0;
    do {
      if (index == count_max) fail("there are more than " + std::to_string(count_max));
      path_.push_back({.index = index});
      element(index++);
      path_.pop_back();
    } while (take(","));
    if (!take("]")) fail("expected ',' or ']'");
  }

  template <class Natural>
  void natural(Natural& value) {
    const std::string_view digits = token(JsonGrammar::number(JsonGrammar::space(rest_)));
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    if (error == std::errc{} && end == digits.data() + digits.size()) return;
    fail("expected an integer from 0 to " + std::to_string(std::numeric_limits<Natural>::max()));
  }

  bool boolean() {
    if (take("true")) return true;
    if (!take("false")) fail("expected true or false");
    return false;
  }

  std::string string() {
    std::string_view quoted = token(JsonGrammar::string(JsonGrammar::space(rest_)));
    if (quoted.empty()) fail("expected a string in UTF-8");
    quoted = quoted.substr(1, quoted.size() - 2);
    std::string text;
    while (true) {
      const std::size_t escape = quoted.find('\\');
      text += quoted.substr(0, escape);
      if (escape == std::string_view::npos) return text;
      quoted.remove_prefix(escape);
      append_utf8(text, unescape(quoted));
    }
  }

  // Consumes the next value if it is null.
  bool null() { return take("null"); }
  bool is_at_object() const { return JsonGrammar::space(rest_).starts_with('{'); }

  // Consumes any value, and returns its JSON text.
  std::string_view value() {
    const std::string_view text = token(JsonGrammar::value(rest_, 32));
    if (text.empty()) fail("expected a JSON value of at most 32 levels");
    return text;
  }
  void skip() { value(); }

  void end() {
    rest_ = JsonGrammar::space(rest_);
    if (!rest_.empty()) fail("expected the end of the text");
  }

  // The cursor is unusable afterwards.
  [[noreturn]] void fail(const std::string& reason) const {
    std::string path;
    for (const Step& step : path_) {
      path += step.key == nullptr ? '[' + std::to_string(step.index) + ']'
                                  : (path.empty() ? "" : ".") + *step.key;
    }
    throw DecodeError((path.empty() ? "" : "field '" + path + "': ") + reason + " (at byte " +
                      std::to_string(text_.size() - rest_.size()) + " of " + std::to_string(text_.size()) +
                      ")");
  }

 private:
  struct Step {
    const std::string* key = nullptr;  // null in an array
    std::size_t index = 0;
  };

  bool take(std::string_view word) {
    rest_ = JsonGrammar::space(rest_);
    if (!rest_.starts_with(word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }

  // Consumes and returns the text before `remainder`, a result of JsonGrammar. Returns an empty view if
  // JsonGrammar failed.
  std::string_view token(std::string_view remainder) {
    if (remainder.data() == nullptr) return "";
    const std::string_view token = JsonGrammar::space(rest_.substr(0, rest_.size() - remainder.size()));
    rest_ = remainder;
    return token;
  }

  // Requires: `text` starts with \uXXXX.
  static std::uint32_t utf16_unit(std::string_view text) {
    std::uint32_t unit = 0;
    std::from_chars(text.data() + 2, text.data() + 6, unit, 16);
    return unit;
  }

  // Consumes the escape sequence at the start of `text`. An unpaired surrogate becomes U+FFFD.
  static std::uint32_t unescape(std::string_view& text) {
    if (text[1] != 'u') {
      const char plain = "\"\\/\b\f\n\r\t"[std::string_view("\"\\/bfnrt").find(text[1])];
      text.remove_prefix(2);
      return static_cast<unsigned char>(plain);
    }
    const std::uint32_t unit = utf16_unit(text);
    text.remove_prefix(6);
    if (unit < 0xD800 || unit > 0xDFFF) return unit;
    const std::uint32_t low = text.starts_with("\\u") ? utf16_unit(text) : 0;
    if (unit > 0xDBFF || low < 0xDC00 || low > 0xDFFF) return 0xFFFD;
    text.remove_prefix(6);
    return 0x10000 + ((unit - 0xD800) << 10) + (low - 0xDC00);
  }

  static void append_utf8(std::string& text, std::uint32_t code) {
    constexpr std::uint32_t leads[] = {0x00, 0xC0, 0xE0, 0xF0};
    int following = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    text += static_cast<char>(leads[following] | code >> (6 * following));
    while (following-- > 0) text += static_cast<char>(0x80 | (code >> (6 * following) & 0x3F));
  }

  std::string_view text_;
  std::string_view rest_;
  std::vector<Step> path_;
};

}  // namespace shoal::detail
