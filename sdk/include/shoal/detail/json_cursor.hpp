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

#include "shoal/detail/json_grammar.hpp"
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
    const std::string_view digits = token(grammar().number(start()));
    const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
    if (error == std::errc{} && end == digits.data() + digits.size()) return;
    fail("expected an integer from 0 to " + std::to_string(std::numeric_limits<Natural>::max()));
  }

  bool boolean() {
    if (take("true")) return true;
    if (!take("false")) fail("expected true or false");
    return false;
  }

  // An unpaired surrogate becomes U+FFFD.
  std::string string() {
    const std::string_view quoted = token(grammar().string(start()));
    if (quoted.empty()) fail("expected a string in UTF-8");
    std::string text;
    append_unescaped(quoted.substr(1, quoted.size() - 2), text);
    return text;
  }

  // Consumes the next value if it is null.
  bool null() { return take("null"); }
  bool is_at_object() const { return grammar().is_at(start(), '{'); }

  // Consumes any value, and returns its JSON text.
  std::string_view value() {
    const JsonGrammar::Value value = grammar().value(start(), 32);
    if (value.end != nullptr) return token(value.end);
    skip_to(value.fault);
    fail("expected a JSON value of at most 32 levels");
  }
  void skip() { value(); }

  void end() {
    skip_to(start());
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
    skip_to(start());
    if (!rest_.starts_with(word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }

  JsonGrammar grammar() const { return JsonGrammar(rest_.data() + rest_.size()); }
  // The start of the next token.
  const char* start() const { return grammar().space(rest_.data()); }
  void skip_to(const char* at) { rest_.remove_prefix(static_cast<std::size_t>(at - rest_.data())); }

  // Consumes and returns the token that ends at `after`, a result of JsonGrammar. Returns an empty view if
  // JsonGrammar failed.
  std::string_view token(const char* after) {
    if (after == nullptr) return "";
    const std::string_view token(start(), after);
    skip_to(after);
    return token;
  }

  std::string_view text_;
  std::string_view rest_;
  std::vector<Step> path_;
};

}  // namespace shoal::detail
