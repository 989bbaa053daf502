#pragma once
// The ways of writing a time or a duration other than an ISO 8601 time: seconds with decimals, Java's arrays
// and durations as text. sdk/spellings.json has examples, which the Python SDK reads in the same way.

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <iterator>
#include <optional>
#include <string_view>

#include "shoal/detail/iso_time.hpp"
#include "shoal/detail/json_number.hpp"
#include "shoal/detail/read_cursor.hpp"

namespace shoal::detail {

// Unix times in seconds: these are in 1973 and 2286.
inline constexpr double usual_seconds_min = 1e8;
inline constexpr double usual_seconds_max = 1e10;

// Jackson writes the seconds of an Instant or a Duration with exactly nine decimals.
inline bool has_nine_decimals(const Token& real) {
  if (real.text.empty()) return false;
  const DecimalParts parts(real.text);
  return parts.fraction.size() == 9 && parts.exponent == 0;
}

// Whether a real in the place of a time counts seconds. Producers such as pandas also write an integer count
// of ticks as a real, such as 1772600767250.0, so the magnitude decides if there is no fraction.
inline bool counts_seconds(const Token& real, TickLength tick) {
  const double magnitude = std::fabs(real.real);
  if (!is_exact_integer(real) || has_nine_decimals(real)) return true;
  return magnitude < usual_seconds_max && (tick.seconds == 1 || magnitude >= usual_seconds_min);
}

constexpr Instant negated(Instant time) {
  return time.ns == 0 ? Instant{-time.seconds, 0} : Instant{-time.seconds - 1, ns_per_second - time.ns};
}

// Reads the digits, because a double lacks nanosecond precision. Returns nullopt from the year 10000 on,
// where the number must have another unit.
inline std::optional<Instant> instant_of_seconds(const Token& real) {
  if (!(std::fabs(real.real) <= days_of_date(10'000, 1, 1) * seconds_per_day)) return std::nullopt;
  char shortest[32];
  const char* const end = std::to_chars(shortest, std::end(shortest), std::fabs(real.real)).ptr;
  const DecimalParts parts(real.text.empty() ? std::string_view(shortest, end) : real.text);
  const auto digit = [&parts](std::int64_t after_point) {
    const auto at = static_cast<std::size_t>(std::ssize(parts.whole) + parts.exponent + after_point);
    if (at < parts.whole.size()) return parts.whole[at] - '0';
    return at - parts.whole.size() < parts.fraction.size() ? parts.fraction[at - parts.whole.size()] - '0'
                                                           : 0;
  };
  Instant time;
  for (std::int64_t place = -12; place < 0; ++place) time.seconds = time.seconds * 10 + digit(place);
  for (std::int64_t place = 0; place < 9; ++place) time.ns = time.ns * 10 + digit(place);
  return real.real < 0 ? negated(time) : time;
}

// Year, month, day, hour, minute, second and nanosecond, as Jackson writes a LocalDateTime.
using TimeParts = std::array<std::int64_t, 7>;
inline constexpr TimeParts time_parts_max{9999, 12, 31, 23, 59, 59, ns_per_second - 1};

// Requires: each part is between 0 and its maximum.
inline std::optional<Instant> instant_of_parts(const TimeParts& parts) {
  const auto [year, month, day, hour, minute, second, ns] = parts;
  if (!is_date(year, month, day)) return std::nullopt;
  return Instant{days_of_date(year, month, day) * seconds_per_day + hour * 3600 + minute * 60 + second, ns};
}

// Accepts an ISO 8601 duration such as `PT1M30.5S` or `-P2D`, and the time since midnight, such as `05:40` or
// `05:40:00.25`, which SQL extends to `-838:59:59`. Months and years have no fixed length, and are refused.
class DurationParser {
 public:
  static std::optional<Instant> parse(std::string_view text) {
    DurationParser parser(text);
    const bool is_negative = parser.take('-');
    if (!(parser.take('P') ? parser.iso_parts() : parser.clock_parts()) || !parser.rest_.empty())
      return std::nullopt;
    return is_negative ? negated(parser.span_) : parser.span_;
  }

 private:
  explicit DurationParser(std::string_view text) : rest_(text) {}

  bool iso_parts() {
    const bool has_days = add(seconds_per_day, "D");
    if (!take('T')) return has_days;
    const bool has_hours = add(3600, "H");
    const bool has_minutes = add(60, "M");
    return add(1, "S") || has_minutes || has_hours;
  }

  bool clock_parts() {
    const auto add_sixtieths = [this](std::int64_t unit_seconds) {
      return std::min(rest_.find_first_of(":."), rest_.size()) == 2 && rest_[0] < '6' &&
             add(unit_seconds, "");
    };
    return add(3600, ":") && add_sixtieths(60) && (!take(':') || add_sixtieths(1));
  }

  // Consumes a number and its suffix, or nothing. Only seconds may have decimals.
  bool add(std::int64_t unit_seconds, std::string_view suffix) {
    constexpr std::string_view digits = "0123456789";
    std::size_t size = std::min(rest_.find_first_not_of(digits), rest_.size());
    if (size > 0 && unit_seconds == 1 && rest_.substr(size).starts_with('.'))
      size = std::min(rest_.find_first_not_of(digits, size + 1), rest_.size());
    const std::string_view number = rest_.substr(0, size);
    if (size == 0 || number.ends_with('.') || !rest_.substr(size).starts_with(suffix)) return false;
    const std::optional<Instant> part = instant_of_seconds({.real = magnitude_of(number), .text = number});
    if (!part) return false;
    span_ = {span_.seconds + part->seconds * unit_seconds, part->ns};
    rest_.remove_prefix(size + suffix.size());
    return true;
  }

  bool take(char wanted) {
    if (!rest_.starts_with(wanted)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  std::string_view rest_;
  Instant span_;
};

}  // namespace shoal::detail
