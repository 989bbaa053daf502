#pragma once
// ReadCursor is a decoder's position: a byte of the input, and the path of the value that is being read. A
// codec's parser derives from it, and presents the input to a ValueReader as a sequence of Tokens.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "shoal/detail/value_kinds.hpp"
#include "shoal/errors.hpp"

namespace shoal::detail {

// A scalar value, or the start of an array or object.
struct Token {
  enum class Kind : std::uint8_t {
    null,
    boolean,
    negative,  // an integer below zero
    natural,   // any other integer
    real,
    text,
    bytes,
    array,
    object,
    extension
  };

  Kind kind = Kind::null;
  // A boolean, an integer in two's complement, or the size of an array or object if the format declares it.
  std::uint64_t number = 0;
  double real = 0;
  // A string, or a JSON real as it is written, without its sign. It is valid until the parser's next call.
  std::string_view text = {};
};

constexpr std::string_view to_string(Token::Kind kind) {
  constexpr const char* names[] = {"null",     "a boolean",   "an integer", "an integer", "a number",
                                   "a string", "binary data", "an array",   "an object",  "an extension"};
  return names[static_cast<std::size_t>(kind)];
}

class ReadCursor {
 public:
  // An open array or object, and the child that is being read.
  struct Step {
    const std::string_view* name;  // null if the child has none, or if errors must not show it
    std::uint64_t ordinal;         // of a child without a name, counted from 1
    bool is_struct;
  };

  // Whether a message may have an array in place of a struct. A parser can redefine it.
  static constexpr bool has_positional_structs = false;
  // Whether the parser has `next_known_key` and `peek_key`, which use KnownKeys.
  static constexpr bool predicts_keys = false;

  // Requires: `input` outlives this object.
  explicit ReadCursor(std::string_view input)
      : at_(input.data()), end_(input.data() + input.size()), begin_(input.data()) {
    // Another thread has usually written the input, and a single pass would wait for each cache line in turn.
    for (std::size_t i = 64; i < input.size() && i < 512; i += 64) __builtin_prefetch(begin_ + i);
  }

  const char* position() const { return at_; }
  // Requires: `position` is an earlier result of `position()`.
  void rewind(const char* position) { at_ = position; }

  Step& enter() {
    if (depth_ == depth_max) fail_too_deep();
    return steps_[depth_++] = {nullptr, 0, false};
  }
  void leave() { --depth_; }
  std::span<const Step> steps() const { return {steps_, depth_}; }

  // Throws a DecodeError such as "field 'legs[2].dest': REASON (at byte 40 of 90)". `field` extends the path.
  [[noreturn, gnu::cold, gnu::noinline]] void fail(std::string_view reason,
                                                   std::string_view field = {}) const {
    throw DecodeError(error_text(reason, field));
  }

  // Like `fail`, for a value that is complete, but does not fit. Unwinding costs more than reading the rest
  // of a record, so this returns if `first_error` is not null, and stores the text there unless it has one.
  // It always throws inside a container, which wrong elements must not be able to fill.
  [[gnu::cold, gnu::noinline]] void misfit(std::string* first_error, std::string_view reason,
                                           std::string_view field = {}) const {
    const auto is_struct = [](const Step& step) { return step.is_struct; };
    if (first_error == nullptr || !std::all_of(steps_, steps_ + depth_, is_struct)) fail(reason, field);
    if (first_error->empty()) *first_error = error_text(reason, field);
  }

  // A misfit of the token that has just been read. It always throws for the start of an array or object.
  [[gnu::cold, gnu::noinline]] void mismatch(std::string_view expected, Token::Kind found,
                                             std::string* first_error = nullptr) const {
    const bool is_complete = found != Token::Kind::array && found != Token::Kind::object;
    misfit(is_complete ? first_error : nullptr,
           std::string("expected ").append(expected).append(", found ").append(to_string(found)));
  }

 protected:
  unsigned levels_left() const { return depth_max - depth_; }

  [[noreturn]] void fail_too_deep() const { fail("arrays and objects nest deeper than 32 levels"); }

  [[noreturn, gnu::cold, gnu::noinline]] void fail_at(const char* at, std::string_view prefix,
                                                      std::string_view reason) const {
    throw DecodeError(with_position(at, std::string(prefix).append(reason)));
  }

  const char* at_;
  const char* const end_;

 private:
  [[gnu::cold]] std::string error_text(std::string_view reason, std::string_view field) const {
    std::string path;
    for (const Step& step : steps()) {
      if (step.name != nullptr) {
        path.append(path.empty() ? "" : ".").append(*step.name);
      } else if (step.ordinal > 0) {
        path.append("[").append(std::to_string(step.ordinal - 1)).append("]");
      }
    }
    if (!field.empty()) path.append(path.empty() ? "" : ".").append(field);
    if (!path.empty()) path.insert(0, "field '").append("': ");
    return with_position(at_, std::move(path.append(reason)));
  }

  [[gnu::cold]] std::string with_position(const char* at, std::string text) const {
    text.append(" (at byte ").append(std::to_string(at - begin_));
    text.append(" of ").append(std::to_string(end_ - begin_)).append(")");
    return text;
  }

  const char* const begin_;
  unsigned depth_ = 0;
  Step steps_[depth_max];  // not initialized: that would cost as much as decoding a small message
};

}  // namespace shoal::detail
