#pragma once
// JsonCursor: reads a JSON text value by value, for a caller that knows what comes next. It needs the
// standard library only. Each function throws DecodeError, which names the field and the position.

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
  // Requires: `text` outlives it.
  explicit JsonCursor(std::string_view text) : text_(text), rest_(text) {}

  // Calls `field(std::string_view key)`, which reads the value or passes over it.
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

  // Calls `element(std::size_t index)`, which reads the value.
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
    fail("expected a whole number from 0 to " + std::to_string(std::numeric_limits<Natural>::max()));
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

  // Takes the null that comes next, if one does.
  bool null() { return take("null"); }
  bool is_at_object() const { return JsonGrammar::space(rest_).starts_with('{'); }

  void pass_over() {
    if (token(JsonGrammar::value(rest_, 32)).empty()) fail("expected a JSON value of at most 32 levels");
  }

  void end() {
    rest_ = JsonGrammar::space(rest_);
    if (!rest_.empty()) fail("expected the end of the text");
  }

  // The cursor is of no use afterwards.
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

  // Takes what JsonGrammar has passed over. Empty where that has failed.
  std::string_view token(std::string_view behind) {
    if (behind.data() == nullptr) return "";
    const std::string_view token = JsonGrammar::space(rest_.substr(0, rest_.size() - behind.size()));
    rest_ = behind;
    return token;
  }

  // Requires: `text` starts with \uXXXX.
  static std::uint32_t utf16_unit(std::string_view text) {
    std::uint32_t unit = 0;
    std::from_chars(text.data() + 2, text.data() + 6, unit, 16);
    return unit;
  }

  // Takes the escape that `text` starts with. Half of a surrogate pair becomes U+FFFD.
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
