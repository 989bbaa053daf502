#pragma once
// JsonText feeds characters to the JSON parser, and can hide the values of unknown fields from it. A hidden
// value only has to match the grammar of RFC 8259, so an unpaired surrogate or a number that overflows a
// double is not an error there.

#include <cstddef>
#include <cstdint>
#include <iterator>
#include <string_view>
#include <utility>

#include "shoal/detail/utf8.hpp"

namespace shoal::detail {

// Skips JSON tokens, checking only their syntax. Each function returns the rest of `text` after the token, or
// a view with a null data pointer if the token is malformed.
struct JsonGrammar {
  static constexpr std::string_view none{};

  static std::string_view space(std::string_view text) {
    while (!text.empty() && (text[0] == ' ' || text[0] == '\n' || text[0] == '\t' || text[0] == '\r'))
      text.remove_prefix(1);
    return text;
  }

  static std::string_view sign(std::string_view text, char wanted) {
    return text.starts_with(wanted) ? text.substr(1) : none;
  }

  static std::string_view string(std::string_view text) {
    text = sign(text, '"');
    while (!text.empty() && text[0] != '"') {
      const auto byte = static_cast<unsigned char>(text[0]);
      const std::size_t length = byte < 0x20    ? 0
                                 : byte == '\\' ? escape_bytes(text)
                                                : utf8_sequence_bytes(text);
      if (length == 0) return none;
      text.remove_prefix(length);
    }
    return sign(text, '"');
  }

  static std::string_view number(std::string_view text) {
    if (text.starts_with('-')) text.remove_prefix(1);
    text = text.starts_with('0') ? text.substr(1) : digits(text);
    if (text.starts_with('.')) text = digits(text.substr(1));
    if (!text.starts_with('e') && !text.starts_with('E')) return text;
    text.remove_prefix(1);
    if (text.starts_with('+') || text.starts_with('-')) text.remove_prefix(1);
    return digits(text);
  }

  // `levels` is the maximum nesting depth, at most 32.
  static std::string_view value(std::string_view text, unsigned levels) {
    std::uint32_t objects = 0;  // one bit per level, set for an object
    unsigned depth = 0;
    do {
      text = space(text);
      const bool is_object = text.starts_with('{');
      if (is_object || text.starts_with('[')) {
        if (depth++ == levels) return none;
        objects = objects << 1 | (is_object ? 1U : 0U);
        text = space(text.substr(1));
        if (!text.starts_with(is_object ? '}' : ']')) {
          if (is_object) text = key(text);
          continue;
        }
      } else {
        text = scalar(text);
      }
      while (depth > 0) {
        const bool in_object = (objects & 1) != 0;
        text = space(text);
        if (text.starts_with(',')) {
          text = in_object ? key(text.substr(1)) : text.substr(1);
          break;
        }
        text = sign(text, in_object ? '}' : ']');
        if (text.data() == nullptr) return none;
        objects >>= 1;
        --depth;
      }
    } while (depth > 0 && text.data() != nullptr);
    return text;
  }

 private:
  static std::size_t escape_bytes(std::string_view text) {
    constexpr std::string_view hex = "0123456789abcdefABCDEF";
    if (text.size() < 2) return 0;
    if (text[1] != 'u') return std::string_view("\"\\/bfnrt").find(text[1]) == std::string_view::npos ? 0 : 2;
    return text.size() >= 6 && text.substr(2, 4).find_first_not_of(hex) == std::string_view::npos ? 6 : 0;
  }

  static std::string_view digits(std::string_view text) {
    const std::string_view before = text;
    while (!text.empty() && text[0] >= '0' && text[0] <= '9') text.remove_prefix(1);
    return text.size() == before.size() ? none : text;
  }

  static std::string_view scalar(std::string_view text) {
    if (text.starts_with('"')) return string(text);
    for (const std::string_view word : {"true", "false", "null"}) {
      if (text.starts_with(word)) return text.substr(word.size());
    }
    return number(text);
  }

  static std::string_view key(std::string_view text) { return sign(space(string(space(text))), ':'); }
};

class JsonText {
 public:
  // The parser uses only the most recently created copy. JsonText reads its position from that copy, so
  // advancing costs no more than with a plain pointer.
  class Iterator {
   public:
    using iterator_category = std::input_iterator_tag;
    using value_type = char;
    using difference_type = std::ptrdiff_t;
    using pointer = const char*;
    using reference = const char&;

    Iterator() = default;  // the end iterator
    Iterator(JsonText& text, std::string_view rest)
        : at_(rest.data()), end_(rest.data() + rest.size()), text_(&text) {
      text.reader_ = this;
    }
    Iterator(const Iterator& other) : at_(other.at_), end_(other.end_), text_(other.text_) {
      if (text_ != nullptr) text_->reader_ = this;
    }
    Iterator& operator=(const Iterator&) = delete;
    ~Iterator() {
      if (text_ != nullptr && text_->reader_ == this) text_->leave();
    }

    reference operator*() const { return *at_; }
    Iterator& operator++() {
      ++at_;
      return *this;
    }
    void operator++(int) { ++at_; }
    // Requires: the right operand is the end iterator. The parser makes no other comparison.
    friend bool operator==(const Iterator& one, const Iterator&) { return one.has_ended(); }

   private:
    friend class JsonText;

    bool has_ended() const { return at_ == end_ && !text_->resume(); }

    const char* at_ = nullptr;
    const char* end_ = nullptr;
    JsonText* text_ = nullptr;
  };

  // Requires: `text` outlives this object.
  explicit JsonText(std::string_view text) : text_(text) {}
  JsonText(const JsonText&) = delete;
  JsonText& operator=(const JsonText&) = delete;

  Iterator begin() { return {*this, text_}; }
  static Iterator end() { return {}; }

  // The number of characters consumed so far.
  std::size_t offset() const {
    if (resume_at_ != nullptr) return static_cast<std::size_t>(resume_at_ - text_.data());
    return reader_ == nullptr ? offset_ : static_cast<std::size_t>(reader_->at_ - text_.data());
  }

  // Makes the parser read null instead of the next value, and returns the text of that value. If the value is
  // malformed or nested deeper than `levels`, returns an empty view and lets the parser reject it.
  // Requires: the parser has just read the closing quote of a key.
  std::string_view skip_value(unsigned levels) {
    constexpr std::string_view instead = ":null";
    if (reader_ == nullptr) return {};
    const std::string_view value = JsonGrammar::sign(JsonGrammar::space(text_.substr(offset())), ':');
    const std::string_view rest = JsonGrammar::value(value, levels);
    if (rest.data() == nullptr) return {};
    resume_at_ = rest.data();
    reader_->at_ = instead.data();
    reader_->end_ = instead.data() + instead.size();
    return JsonGrammar::space(value.substr(0, value.size() - rest.size()));
  }

 private:
  // Continues after the skipped value. Returns false at the end of the text.
  [[gnu::noinline, gnu::cold]] bool resume() {
    if (resume_at_ == nullptr) return false;
    reader_->at_ = std::exchange(resume_at_, nullptr);
    reader_->end_ = text_.data() + text_.size();
    return reader_->at_ != reader_->end_;
  }
  void leave() {
    offset_ = offset();
    reader_ = nullptr;
  }

  std::string_view text_;
  Iterator* reader_ = nullptr;
  const char* resume_at_ = nullptr;  // the end of the skipped value, while the parser reads its substitute
  std::size_t offset_ = 0;           // the final offset, once the parser has finished
};

}  // namespace shoal::detail
