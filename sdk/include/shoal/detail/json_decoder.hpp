#pragma once
// The decoder of shoal::json. It makes a single pass over the text, and needs no padding after it.

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>
#include <vector>

#include "shoal/buffer.hpp"
#include "shoal/detail/byte_order_mark.hpp"
#include "shoal/detail/json_grammar.hpp"
#include "shoal/detail/json_number.hpp"
#include "shoal/detail/json_writer.hpp"
#include "shoal/detail/known_keys.hpp"
#include "shoal/detail/read_cursor.hpp"
#include "shoal/detail/value_reader.hpp"

namespace shoal::detail {

// A parser for ValueReader. Its errors never quote the input.
class JsonParser : public ReadCursor {
 public:
  static constexpr bool predicts_keys = true;

  explicit JsonParser(std::string_view text) : ReadCursor(text) {
    if (text.starts_with(byte_order_mark)) at_ += byte_order_mark.size();
  }

  [[gnu::always_inline]] Token next() {
    const char* const at = grammar().space(at_);
    if (at == end_) malformed(at, "");
    if (*at == '"') return {.kind = Token::Kind::text, .text = string(at)};
    if (*at <= '9') return number(at);
    if (*at == '{' || *at == '[') {
      at_ = at + 1;
      return {.kind = *at == '{' ? Token::Kind::object : Token::Kind::array};
    }
    finish_token(at, grammar().scalar(at));
    return {.kind = *at == 'n' ? Token::Kind::null : Token::Kind::boolean, .number = *at == 't' ? 1U : 0U};
  }

  [[gnu::always_inline]] bool has_element(std::uint64_t, std::uint64_t index) {
    return has_child(index, ']', "expected ',' or ']'");
  }
  [[gnu::always_inline]] bool has_member(std::uint64_t, std::uint64_t index) {
    return has_child(index, '}', "expected ',' or '}'");
  }

  [[gnu::always_inline]] std::string_view key() {
    const char* at = grammar().space(at_);
    if (!grammar().is_at(at, '"')) malformed(at, "expected a key");
    const std::string_view name = string(at);
    at = grammar().space(at_);
    if (!grammar().is_at(at, ':')) malformed(at, "expected ':'");
    at_ = at + 1;
    return name;
  }

  // Most of a typical record consists of unknown members with short keys and short values. This loop skips
  // them without further bounds checks, and leaves all other cases, including errors, to the general code.
  [[gnu::always_inline]] std::string_view key_among(std::uint64_t filter) {
    constexpr std::ptrdiff_t member_bytes_max = 2 * block_bytes + 8;
    for (const char* at = at_; end_ - at >= member_bytes_max;) {
      if (*at != '"') [[unlikely]] {
        if (!starts_with(at, " \"")) break;
        ++at;
      }
      const std::string_view name(at + 1, special_in_block(at + 1));
      at += name.size() + 1;
      if (!starts_with(at, "\":") || name.empty()) break;
      at += 2;
      const char* const after = (filter & filter_bit(name)) == 0 ? short_value(at) : nullptr;
      if (after == nullptr || *after != ',') {
        at_ = at;
        return name;
      }
      at_ = at = after + 1;
    }
    return key();
  }

  // Consumes the known key that comes next, and advances `place` beyond it. It may first skip whole members
  // that have known keys and no field. Returns null at any other key, and at the end of the object.
  [[gnu::always_inline]] const KnownKeys::Key* next_known_key(KnownKeys::Link*& place) {
    const char* at = at_;
    KnownKeys::Key* key = place->get();
    while (key != nullptr) {
      if (end_ - at < key->size || !same_text(key->text(), {at, key->size})) {
        key = key->alternative.get();
        continue;
      }
      at += key->size;
      place = &key->next;
      if (key->field != field_count_max) break;
      const char* const after = grammar().scalar(grammar().space(at));
      if (after == nullptr) break;
      at = after;
      key = place->get();
    }
    at_ = at;
    return key;
  }

  // The next key's name, and its text as KnownKeys has it. The text is empty if the key is malformed or has
  // an escape, or if the object ends.
  struct KeyText {
    std::string_view name;
    std::string_view text;
  };
  KeyText peek_key(bool is_first) const {
    const char* quote = grammar().space(at_);
    if (!is_first && !grammar().is_at(quote, ',')) return {};
    if (!is_first) quote = grammar().space(quote + 1);
    const char* const after = grammar().string(quote);
    if (after == nullptr) return {};
    const std::string_view name(quote + 1, after - 1);
    const char* const colon = grammar().space(after);
    if (!grammar().is_at(colon, ':') || name.find('\\') != std::string_view::npos) return {};
    return {name, {at_, colon + 1}};
  }

  [[gnu::always_inline]] std::string_view skip() {
    const char* const at = grammar().space(at_);
    if (at != end_ && (*at == '{' || *at == '[')) {
      const JsonGrammar::Value value = grammar().value(at, levels_left());
      at_ = value.end != nullptr ? value.end : value.fault;
      if (value.is_too_deep) fail_too_deep();
      if (value.end == nullptr) malformed(at_, "a malformed array or object");
    } else {
      finish_token(at, grammar().scalar(at));
    }
    return {at, at_};
  }

  AnyValue keep() { return any_of_json(skip()); }

  void finish() const {
    const char* const at = grammar().space(at_);
    if (at != end_) malformed(at, "trailing bytes after the value");
  }

 private:
  [[gnu::always_inline]] JsonGrammar grammar() const { return JsonGrammar(end_); }

  template <std::size_t size>
  [[gnu::always_inline]] static bool starts_with(const char* at, const char (&text)[size]) {
    return std::memcmp(at, text, size - 1) == 0;
  }

  // Returns the end of a plain string of at most one block, a short integer or null; otherwise a null
  // pointer. Requires: block_bytes + 3 bytes are left.
  [[gnu::always_inline]] static const char* short_value(const char* at) {
    while (true) {
      if ((*at >= '1' && *at <= '9') || (*at == '-' && at[1] >= '1' && at[1] <= '9')) {
        const std::uint64_t mask = non_digits(load_word(at + 1));
        return mask == 0 ? nullptr : at + 1 + first_match(mask);
      }
      if (*at == '"') {
        at += 1 + special_in_block(at + 1);
        return *at == '"' ? at + 1 : nullptr;
      }
      if (*at == '0') return at + 1;
      if (*at != ' ' || at[1] == ' ') return starts_with(at, "null") ? at + 4 : nullptr;
      ++at;
    }
  }

  [[gnu::always_inline]] bool has_child(std::uint64_t index, char closing, const char* expectation) {
    const char* const at = grammar().space(at_);
    if (index > 0 && grammar().is_at(at, ',')) [[likely]] {
      at_ = at + 1;
      return true;
    }
    if (grammar().is_at(at, closing)) {
      at_ = at + 1;
      return false;
    }
    if (index > 0) malformed(at, expectation);
    return true;
  }

  [[gnu::always_inline]] std::string_view string(const char* quote) {
    const char* const special = find_special(quote + 1, end_);
    if (!grammar().is_at(special, '"')) [[unlikely]]
      return special_string(quote, special);
    at_ = special + 1;
    return {quote + 1, special};
  }

  [[gnu::noinline]] std::string_view special_string(const char* quote, const char* special) {
    finish_token(quote, grammar().rest_of_string(special));
    const std::string_view content(quote + 1, at_ - 1);
    if (content.find('\\') == std::string_view::npos) return content;
    unescaped_.clear();
    if (!append_unescaped(content, unescaped_)) malformed(quote, "a string has an unpaired surrogate");
    return unescaped_.view();
  }

  // Handles the usual integers itself, without branching on their signs.
  [[gnu::always_inline]] Token number(const char* at) {
    const bool is_negative = *at == '-';
    const char* const first = at + (is_negative ? 1 : 0);
    std::uint64_t whole = 0;
    const char* const after = take_digits(first, end_, whole);
    const auto count = after - first;
    if (count == 0 || count >= safe_digits_max || (*first == '0' && after - at > 1) ||
        grammar().continues_number(after))
      return other_number(at);
    at_ = after;
    return {.kind = is_negative ? Token::Kind::negative : Token::Kind::natural,
            .number = is_negative ? 0 - whole : whole};
  }

  [[gnu::noinline]] Token other_number(const char* at) {
    finish_token(at, grammar().number(at));
    const Token token = token_of_number({at, at_});
    if (std::isinf(token.real)) malformed(at, "the number is too large");
    return token;
  }

  // `after` is JsonGrammar's result for the token at `at`.
  [[gnu::always_inline]] void finish_token(const char* at, const char* after) {
    if (after == nullptr) malformed_token(at);
    at_ = after;
  }

  [[noreturn, gnu::cold, gnu::noinline]] void malformed_token(const char* at) const {
    if (grammar().is_at(at, '"'))
      malformed(at, "a string has invalid UTF-8, an invalid escape, a control character or no closing quote");
    malformed(at, "expected a value");
  }

  [[noreturn, gnu::cold, gnu::noinline]] void malformed(const char* at, const char* reason) const {
    fail_at(at, "not JSON: ", at == end_ ? "unexpected end of input" : reason);
  }

  Buffer unescaped_;
};

template <class Library>
void decode_json(std::string_view text, const ValueSlot& value, const ReadOptions& options) {
  ValueReader<JsonParser>(text, options).read_all(value);
}

// Decodes an edited description of `former`, whose value may be null.
template <class Library>
[[gnu::cold]] void decode_edited_json(std::string_view text, const ValueSlot& value,
                                      const ValueView& former) {
  std::vector<ShownAny> shown;
  Buffer description;
  JsonWriter writer(description, Unwritable::escape);
  writer.observe(&shown, [](void* list, std::string_view json, const AnyValue& any) {
    static_cast<std::vector<ShownAny>*>(list)->push_back({std::string(json), any});
  });
  try {
    if (former.value != nullptr) former.write(former.value, writer);
  } catch (const EncodeError&) {
    shown.clear();  // the operator may be repairing just that
  }
  std::stable_sort(shown.begin(), shown.end(), [](const auto& a, const auto& b) { return a.json < b.json; });
  decode_json<Library>(text, value, {.input = Input::settings, .is_description = true, .shown = shown});
}

}  // namespace shoal::detail
