#pragma once
// NumberReader converts one token to the number that a Target holds: an integer, a real, or the ticks of a
// time or a duration. It borrows the cursor, through which it throws DecodeErrors.

#include <cmath>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>

#include "shoal/detail/iso_time.hpp"
#include "shoal/detail/json_grammar.hpp"
#include "shoal/detail/json_number.hpp"
#include "shoal/detail/message_time.hpp"
#include "shoal/detail/msgpack_timestamp.hpp"
#include "shoal/detail/read_cursor.hpp"
#include "shoal/detail/time_spellings.hpp"
#include "shoal/detail/value_slots.hpp"

namespace shoal::detail {

// Integers are returned in two's complement, and are within the target's range.
class NumberReader {
 public:
  NumberReader(const ReadCursor& in, const ReadOptions& options) : in_(in), options_(options) {}

  [[gnu::always_inline]] std::uint64_t integer(const Token& token, const Target& target) const {
    if (!is_integer(token)) return other_integer(*this, token, target);
    if (token.kind == Token::Kind::negative ? static_cast<std::int64_t>(token.number) < target.min
                                            : token.number > target.max)
      in_.fail("the integer is out of the field's range");
    return token.number;
  }

  [[gnu::always_inline]] double real(const Token& token, const Target& target) const {
    const bool is_float = target.kind == Target::Kind::real32;
    if (is_integer(token)) {
      const auto integer = static_cast<std::int64_t>(token.number);
      const bool is_large = (integer < 0) != (token.kind == Token::Kind::negative);
      // Converting through a double would round twice.
      if (is_float) return is_large ? static_cast<float>(token.number) : static_cast<float>(integer);
      return is_large ? static_cast<double>(token.number) : static_cast<double>(integer);
    }
    return token.kind == Token::Kind::real && !is_float ? token.real : other_real(*this, token, target);
  }

  std::uint64_t time(const Token& token, const Target& target) const {
    if (token.kind == Token::Kind::text) {
      return ticks(IsoTimeParser::parse(token.text, target.tick), target,
                   "expected an ISO 8601 time, such as 2013-01-31T05:40:00Z; a zone's name needs an offset");
    }
    if (token.kind == Token::Kind::extension)
      return ticks(instant_of_timestamp(token.text), target, "the extension is not a valid timestamp");
    if (token.kind == Token::Kind::real && counts_seconds(token, target.tick))
      return ticks(instant_of_seconds(token), target,
                   "a time with decimals counts seconds, up to the year 9999");
    if (!is_integer(token) && token.kind != Token::Kind::real)
      return mismatch("an ISO 8601 time or a number", token);
    const std::uint64_t count = integer(token, target);
    if (target.tick.seconds == 1 && target.tick.per_second == 1'000 && options_.input != Input::stored &&
        is_unix_seconds(static_cast<std::int64_t>(count)))
      in_.fail("the time seems to be in seconds: send milliseconds or text, or make the field a sys_seconds");
    return count;
  }

  // Rounds down. `problem` is the error if there is no time.
  std::uint64_t ticks(std::optional<Instant> time, const Target& target, const char* problem) const {
    if (!time) in_.fail(problem);
    const std::optional<std::int64_t> count = ticks_of(*time, target.tick);
    if (!count) in_.fail("the time is out of the field's range");
    return integer(token_of(*count), target);
  }

 private:
  [[gnu::always_inline]] static bool is_integer(const Token& token) {
    return token.kind == Token::Kind::natural || token.kind == Token::Kind::negative;
  }

  // The result stands in for the value.
  unsigned mismatch(std::string_view expected, const Token& token) const {
    in_.mismatch(expected, token.kind, options_.first_error);
    return 0;
  }

  static Token token_of(std::int64_t number) {
    return {.kind = number < 0 ? Token::Kind::negative : Token::Kind::natural,
            .number = static_cast<std::uint64_t>(number)};
  }

  // These two take copies, so that their callers' values can stay in registers.
  [[gnu::noinline]] static std::uint64_t other_integer(NumberReader self, Token token, const Target& target) {
    const Token number = self.unquoted(token);
    if (target.is_duration && number.kind == Token::Kind::text) {
      return self.ticks(DurationParser::parse(token.text), target,
                        "expected an integer, or a duration such as PT1M30S or 00:01:30");
    }
    if (target.is_duration && token.kind == Token::Kind::real && has_nine_decimals(token))
      return self.ticks(instant_of_seconds(token), target, "the duration is too long");
    if (is_integer(number)) return self.integer(number, target);
    if (is_exact_integer(number))
      return self.integer(token_of(static_cast<std::int64_t>(number.real)), target);
    if (token.kind == Token::Kind::text && std::fabs(number.real) >= 0x1p63)
      self.in_.fail("the integer is out of the field's range");
    return self.mismatch("an integer", token);
  }

  [[gnu::noinline]] static double other_real(NumberReader self, Token token, const Target& target) {
    if (self.options_.is_description || self.options_.input == Input::message) {
      if (token.text == "NaN") return std::numeric_limits<double>::quiet_NaN();
      if (token.text == "Infinity") return std::numeric_limits<double>::infinity();
      if (token.text == "-Infinity") return -std::numeric_limits<double>::infinity();
    }
    const Token number = self.unquoted(token);
    if (is_integer(number)) return self.real(number, target);
    const bool may_be_span = target.is_duration && number.kind == Token::Kind::text;
    if (const std::optional<Instant> span = may_be_span ? DurationParser::parse(token.text) : std::nullopt) {
      const double ns = static_cast<double>(span->seconds) * 1e9 + static_cast<double>(span->ns);
      const std::int64_t part_ns = ns_per_second / target.tick.per_second;
      return ns / static_cast<double>(target.tick.seconds) / static_cast<double>(part_ns);
    }
    if (number.kind != Token::Kind::real) return self.mismatch("a number", token);
    const double result = target.kind == Target::Kind::real32 ? float_of(number) : number.real;
    if (std::isinf(result) && !std::isinf(token.real))
      self.in_.fail("the number is out of the field's range");
    return result;
  }

  // In a message, a string may hold a JSON number. That is how Protobuf's JSON writes 64 bits, and how
  // formats pass on a decimal.
  Token unquoted(const Token& token) const {
    if (token.kind != Token::Kind::text || options_.input != Input::message || token.text.empty())
      return token;
    const char* const end = token.text.data() + token.text.size();
    return JsonGrammar(end).number(token.text.data()) == end ? token_of_number(token.text) : token;
  }

  const ReadCursor& in_;
  const ReadOptions& options_;
};

}  // namespace shoal::detail
