#pragma once
// The units of durations and sizes in settings, which the host and the bundled modules share.

#include <array>
#include <charconv>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

namespace shoal::detail {

struct Unit {
  std::string_view name;
  std::uint64_t factor;
};

// Each factor is a multiple of the previous one.
inline constexpr std::array<Unit, 6> time_units = {{{"us", 1},
                                                    {"ms", 1'000},
                                                    {"s", 1'000'000},
                                                    {"m", 60'000'000},
                                                    {"h", 3'600'000'000},
                                                    {"d", 86'400'000'000}}};
inline constexpr std::array<Unit, 5> size_units = {
    {{"B", 1}, {"KiB", 1ULL << 10}, {"MiB", 1ULL << 20}, {"GiB", 1ULL << 30}, {"TiB", 1ULL << 40}}};

// Parses an integer that is directly followed by one of the units, and returns it in the first unit. A result
// that would overflow is UINT64_MAX.
inline std::optional<std::uint64_t> parse_quantity(std::string_view text, std::span<const Unit> units) {
  std::uint64_t number = UINT64_MAX;  // from_chars leaves it unchanged on overflow
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (code == std::errc::invalid_argument) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  for (const Unit& unit : units) {
    const std::uint64_t factor = unit.factor / units.front().factor;
    if (unit.name == text) return number > UINT64_MAX / factor ? UINT64_MAX : number * factor;
  }
  return std::nullopt;
}

inline std::optional<std::uint64_t> parse_duration_ms(std::string_view text) {
  return parse_quantity(text, std::span<const Unit>{time_units}.subspan(1));
}

// Returns 0 unless the text is a duration of 1ms to 1d.
inline std::uint32_t parse_timeout_ms(std::string_view text) {
  const std::uint64_t timeout_ms = parse_duration_ms(text).value_or(0);
  return timeout_ms > 86'400'000 ? 0 : static_cast<std::uint32_t>(timeout_ms);
}

}  // namespace shoal::detail
