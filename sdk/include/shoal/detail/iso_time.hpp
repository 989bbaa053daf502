#pragma once
// Converts between ISO 8601 text and the ticks of a time point since 1970, in the Gregorian calendar and UTC.
// The date formulas are those of Howard Hinnant's "chrono-Compatible Low-Level Date Algorithms".

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

namespace shoal::detail {

inline constexpr std::int64_t ns_per_second = 1'000'000'000;
inline constexpr std::int64_t seconds_per_day = 86'400;

// The length of a tick. One member is 1, and `per_second` divides 10^9.
struct TickLength {
  std::int64_t seconds = 1;
  std::int64_t per_second = 1;
};

struct Instant {
  std::int64_t seconds = 0;  // since 1970
  std::int64_t ns = 0;       // from 0 to 999,999,999
};

// Requires: divisor > 0.
constexpr std::int64_t floor_divide(std::int64_t dividend, std::int64_t divisor) {
  return dividend / divisor - (dividend % divisor < 0 ? 1 : 0);
}

// Rounds down. Returns nullopt if the result does not fit.
inline std::optional<std::int64_t> ticks_of(Instant time, TickLength tick) {
  std::int64_t whole = floor_divide(time.seconds, tick.seconds);
  std::int64_t part = time.ns / (ns_per_second / tick.per_second);
  if (whole < 0) {  // the earliest time point is in a second whose start does not fit
    ++whole;
    part -= tick.per_second;
  }
  if (__builtin_mul_overflow(whole, tick.per_second, &whole) || __builtin_add_overflow(whole, part, &whole))
    return std::nullopt;
  return whole;
}

// Counts from 1970. The formula's years begin in March, so that the leap day is their last one.
constexpr std::int64_t days_of_date(std::int64_t year, std::int64_t month, std::int64_t day) {
  if (month <= 2) --year;
  const std::int64_t era = floor_divide(year, 400);
  const std::int64_t year_of_era = year - era * 400;
  const std::int64_t day_of_year = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1;
  return era * 146'097 + year_of_era * 365 + year_of_era / 4 - year_of_era / 100 + day_of_year - 719'468;
}

constexpr bool is_date(std::int64_t year, std::int64_t month, std::int64_t day) {
  return month > 0 && day > 0 && days_of_date(year, month, day) < days_of_date(year, month + 1, 1);
}

// Accepts `2013-01-31`, optionally followed by `T` or a space, `05:40`, `05:40:00` or `05:40:00.25`, and a
// zone: `Z`, `UTC`, `GMT`, `+01`, `+0100`, `+01:00` or `+00:09:21`. A time without a zone is in UTC. The
// zone may follow a space, and precede a name, as in `+01:00[Europe/Paris]` and `+0100 CET`. A name by itself
// is refused, because it leaves the instant open when clocks are set back.
class IsoTimeParser {
 public:
  // If `tick` is a day, midnight in any zone stands for that date.
  static std::optional<Instant> parse(std::string_view text, TickLength tick = {}) {
    IsoTimeParser parser(text);
    Instant time{.seconds = parser.date() * seconds_per_day};
    if (parser.take('T') || parser.take('t') || parser.take(' ')) {
      parser.add_time_of_day(time);
      const std::int64_t offset = parser.rest_.empty() ? 0 : parser.zone_offset();
      if (tick.seconds != seconds_per_day || time.seconds % seconds_per_day != 0 || time.ns != 0)
        time.seconds -= offset;
      if (!parser.rest_.empty()) parser.skip_zone_name();
    }
    if (!parser.is_valid_ || !parser.rest_.empty()) return std::nullopt;
    return time;
  }

 private:
  explicit IsoTimeParser(std::string_view text) : rest_(text) {}

  std::int64_t date() {
    const std::int64_t year = take('+') ? long_year() : take('-') ? -long_year() : digits<4>(9999);
    require(take('-'));
    const std::int64_t month = digits<2>(12);
    require(take('-'));
    const std::int64_t day = digits<2>(31);
    require(is_date(year, month, day));
    return days_of_date(year, month, day);
  }

  // After a sign, a year has up to nine digits, as in Java.
  std::int64_t long_year() {
    std::int64_t year = digits<4>(9999);
    for (int count = 4; count < 9 && is_at_digit(); ++count) year = year * 10 + digits<1>(9);
    return year;
  }

  // A leap second counts as the second after it.
  void add_time_of_day(Instant& time) {
    time.seconds += digits<2>(23) * 3600;
    require(take(':'));
    time.seconds += digits<2>(59) * 60;
    if (!take(':')) return;
    time.seconds += digits<2>(60);
    if (!take('.') && !take(',')) return;
    require(is_at_digit());
    for (std::int64_t unit = ns_per_second / 10; is_at_digit(); unit /= 10) time.ns += digits<1>(9) * unit;
  }

  std::int64_t zone_offset() {
    take(' ');
    if (take('Z') || take('z')) return 0;
    if (rest_ == "UTC" || rest_ == "GMT") {
      rest_ = {};
      return 0;
    }
    const std::int64_t sign = take('+') ? 1 : take('-') ? -1 : 0;
    require(sign != 0);
    const std::int64_t hours = digits<2>(23);
    const std::int64_t minutes = take(':') || is_at_digit() ? digits<2>(59) : 0;
    return sign * (hours * 3600 + minutes * 60 + (take(':') ? digits<2>(59) : 0));
  }

  // Go writes the offset again if the zone has no abbreviation.
  void skip_zone_name() {
    constexpr std::string_view abbreviation = "ABCDEFGHIJKLMNOPQRSTUVWXYZ+-0123456789";
    require(take(' ') ? rest_.size() >= 3 && rest_.find_first_not_of(abbreviation) == std::string_view::npos
                      : take('[') && rest_.size() > 1 && rest_.ends_with(']'));
    rest_ = {};
  }

  template <int count>
  std::int64_t digits(std::int64_t max) {
    std::int64_t value = 0;
    int found = 0;
    for (; found < count && is_at_digit(); ++found, rest_.remove_prefix(1))
      value = value * 10 + (rest_[0] - '0');
    require(found == count && value <= max);
    return value;
  }

  bool is_at_digit() const { return !rest_.empty() && rest_[0] >= '0' && rest_[0] <= '9'; }
  bool take(char wanted) {
    if (!rest_.starts_with(wanted)) return false;
    rest_.remove_prefix(1);
    return true;
  }
  void require(bool condition) { is_valid_ = is_valid_ && condition; }

  std::string_view rest_;
  bool is_valid_ = true;
};

// Text such as `2013-01-31T05:40:00Z`, with 3, 6 or 9 decimals if the time needs them.
class IsoTimeText {
 public:
  IsoTimeText(std::int64_t ticks, TickLength tick) {
    std::int64_t seconds = 0;
    if (__builtin_mul_overflow(floor_divide(ticks, tick.per_second), tick.seconds, &seconds)) return;
    const std::int64_t days = floor_divide(seconds, seconds_per_day);
    if (days < days_of_date(0, 1, 1) || days >= days_of_date(10'000, 1, 1)) return;
    put_date(days);
    seconds -= days * seconds_per_day;
    put<2>('T', seconds / 3600);
    put<2>(':', seconds / 60 % 60);
    put<2>(':', seconds % 60);
    const std::int64_t part = (ticks % tick.per_second + tick.per_second) % tick.per_second;
    if (part != 0) {
      put<9>('.', part * (ns_per_second / tick.per_second));
      while (view().ends_with("000")) size_ -= 3;
    }
    text_[size_++] = 'Z';
  }

  // Empty if the year is not between 0 and 9999.
  std::string_view view() const { return {text_, size_}; }

 private:
  void put_date(std::int64_t days) {
    const std::int64_t era = floor_divide(days + 719'468, 146'097);
    const std::int64_t day_of_era = days + 719'468 - era * 146'097;
    const std::int64_t year_of_era =
        (day_of_era - day_of_era / 1460 + day_of_era / 36'524 - day_of_era / 146'096) / 365;
    const std::int64_t day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
    const std::int64_t since_march = (5 * day_of_year + 2) / 153;
    put_digits<4>(era * 400 + year_of_era + (since_march < 10 ? 0 : 1));
    put<2>('-', since_march < 10 ? since_march + 3 : since_march - 9);
    put<2>('-', day_of_year - (153 * since_march + 2) / 5 + 1);
  }

  template <std::size_t count>
  void put(char separator, std::int64_t value) {
    text_[size_++] = separator;
    put_digits<count>(value);
  }
  template <std::size_t count>
  void put_digits(std::int64_t value) {
    for (std::size_t i = count; i-- > 0; value /= 10) text_[size_ + i] = static_cast<char>('0' + value % 10);
    size_ += count;
  }

  char text_[32] = {};
  std::size_t size_ = 0;
};

}  // namespace shoal::detail
