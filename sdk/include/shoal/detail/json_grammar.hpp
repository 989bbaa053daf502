#pragma once
// JsonGrammar finds the ends of JSON tokens, and checks them against the grammar of RFC 8259 and for valid
// UTF-8. It does not interpret them, so an unpaired surrogate or a number that overflows a double is not an
// error here.

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "shoal/detail/utf8.hpp"
#include "shoal/detail/words.hpp"

namespace shoal::detail {

// Each function takes the start of a token, and returns the position after it, or null if it is malformed.
class JsonGrammar {
 public:
  explicit JsonGrammar(const char* end) : end_(end) {}

  [[gnu::always_inline]] bool is_at(const char* at, char wanted) const { return at != end_ && *at == wanted; }

  [[gnu::always_inline]] const char* space(const char* at) const {
    while (at != end_ && static_cast<unsigned char>(*at) <= ' ' &&
           (*at == ' ' || *at == '\n' || *at == '\t' || *at == '\r')) [[unlikely]]
      ++at;
    return at;
  }

  [[gnu::always_inline]] const char* string(const char* at) const {
    if (!is_at(at, '"')) return nullptr;
    at = find_special(at + 1, end_);
    if (is_at(at, '"')) [[likely]]
      return at + 1;
    return rest_of_string(at);
  }

  // Continues at any character inside a string.
  [[gnu::noinline]] const char* rest_of_string(const char* at) const {
    while (at != end_ && *at != '"') {
      const auto byte = static_cast<unsigned char>(*at);
      const std::string_view rest(at, end_);
      const std::size_t length = byte < 0x20    ? 0
                                 : byte == '\\' ? escape_bytes(rest)
                                                : utf8_sequence_bytes(rest);
      if (length == 0) return nullptr;
      at += length;
      if (at != end_ && static_cast<unsigned char>(*at) < 0x80) at = find_special(at, end_);
    }
    return at == end_ ? nullptr : at + 1;
  }

  [[gnu::always_inline]] const char* number(const char* at) const {
    if (at == end_) return nullptr;
    // The scan starts at the second byte in any case, so it need not wait for the test of the sign.
    const char* const first = at + (*at == '-' ? 1 : 0);
    at = find_byte<non_digits>(at + 1, end_);
    if (at == first || *first < '0' || *first > '9' || (*first == '0' && at != first + 1)) return nullptr;
    return continues_number(at) ? fraction_and_exponent(at) : at;
  }

  [[gnu::always_inline]] bool continues_number(const char* at) const {
    return at != end_ && (*at == '.' || (*at | 0x20) == 'e');
  }

  [[gnu::always_inline]] const char* word(const char* at, std::string_view wanted) const {
    return std::string_view(at, end_).starts_with(wanted) ? at + wanted.size() : nullptr;
  }

  [[gnu::always_inline]] const char* scalar(const char* at) const {
    if (at == end_) return nullptr;
    if (*at == '"') return string(at);
    if (*at <= '9') return number(at);
    return *at == 'n' ? word(at, "null") : *at == 't' ? word(at, "true") : word(at, "false");
  }

  // `end` is null if the value is malformed or too deep.
  struct Value {
    const char* end = nullptr;
    bool is_too_deep = false;
    const char* fault = nullptr;  // the first token that is malformed, misplaced or too deep
  };

  // `levels` is the maximum nesting depth, at most 32.
  [[gnu::noinline]] Value value(const char* at, unsigned levels) const {
    std::uint32_t objects = 0;  // one bit per level, set for an object
    unsigned depth = 0;
    const char* token = nullptr;  // the start of the latest scalar, key or colon
    do {
      at = space(at);
      const bool is_object = is_at(at, '{');
      if (is_object || is_at(at, '[')) {
        if (depth++ == levels) return {.is_too_deep = true, .fault = at};
        objects = objects << 1 | (is_object ? 1U : 0U);
        at = space(at + 1);
        if (!is_at(at, is_object ? '}' : ']')) {
          if (is_object) at = key(at, token);
          continue;
        }
      } else {
        token = at;
        at = scalar(at);
        if (at == nullptr) break;
      }
      for (; depth > 0; --depth, objects >>= 1) {
        const bool in_object = (objects & 1) != 0;
        at = space(at);
        if (is_at(at, ',')) {
          at = in_object ? key(at + 1, token) : at + 1;
          break;
        }
        if (!is_at(at, in_object ? '}' : ']')) return {.fault = at};
        ++at;
      }
    } while (depth > 0 && at != nullptr);
    return {.end = at, .fault = at == nullptr ? token : nullptr};
  }

 private:
  static std::size_t escape_bytes(std::string_view text) {
    constexpr std::string_view hex = "0123456789abcdefABCDEF";
    if (text.size() < 2) return 0;
    if (text[1] != 'u') return std::string_view("\"\\/bfnrt").find(text[1]) == std::string_view::npos ? 0 : 2;
    return text.size() >= 6 && text.substr(2, 4).find_first_not_of(hex) == std::string_view::npos ? 6 : 0;
  }

  const char* digits(const char* at) const {
    const char* const after = find_byte<non_digits>(at, end_);
    return after == at ? nullptr : after;
  }

  [[gnu::noinline]] const char* fraction_and_exponent(const char* at) const {
    if (is_at(at, '.')) at = digits(at + 1);
    if (at == nullptr || (!is_at(at, 'e') && !is_at(at, 'E'))) return at;
    ++at;
    return digits(is_at(at, '+') || is_at(at, '-') ? at + 1 : at);
  }

  const char* key(const char* at, const char*& token) const {
    token = space(at);
    at = string(token);
    if (at == nullptr) return nullptr;
    token = at = space(at);
    return is_at(at, ':') ? at + 1 : nullptr;
  }

  const char* end_;
};

// Consumes the escape sequence at the start of `text`, and returns its code point or an unpaired surrogate.
inline std::uint32_t take_json_escape(std::string_view& text) {
  if (text[1] != 'u') {
    const char plain = "\"\\/\b\f\n\r\t"[std::string_view("\"\\/bfnrt").find(text[1])];
    text.remove_prefix(2);
    return static_cast<unsigned char>(plain);
  }
  const auto next_unit = [&] {
    std::uint32_t unit = 0;
    if (text.starts_with("\\u")) std::from_chars(text.data() + 2, text.data() + 6, unit, 16);
    return unit;
  };
  const std::uint32_t high = next_unit();
  text.remove_prefix(6);
  if (high < 0xD800 || high > 0xDBFF) return high;
  const std::uint32_t low = next_unit();
  if (low < 0xDC00 || low > 0xDFFF) return high;
  text.remove_prefix(6);
  return 0x10000 + ((high - 0xD800) << 10) + (low - 0xDC00);
}

// Appends the text between the quotes of a string that JsonGrammar has accepted. Returns false if it has an
// unpaired surrogate, which becomes U+FFFD.
template <class Out>
bool append_unescaped(std::string_view text, Out& out) {
  constexpr std::uint32_t leads[] = {0x00, 0xC0, 0xE0, 0xF0};
  bool is_paired = true;
  while (true) {
    const std::size_t escape = text.find('\\');
    out.append(text.substr(0, escape));
    if (escape == std::string_view::npos) return is_paired;
    text.remove_prefix(escape);
    std::uint32_t code = take_json_escape(text);
    if (code >= 0xD800 && code <= 0xDFFF) {
      code = 0xFFFD;
      is_paired = false;
    }
    const unsigned following = code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
    char bytes[4] = {static_cast<char>(leads[following] | code >> (6 * following))};
    for (unsigned i = 1; i <= following; ++i)
      bytes[i] = static_cast<char>(0x80 | (code >> (6 * (following - i)) & 0x3F));
    out.append(std::string_view(bytes, following + 1));
  }
}

}  // namespace shoal::detail
