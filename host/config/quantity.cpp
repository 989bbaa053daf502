#include "host/config/quantity.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <span>

#include "shoal/detail/units.hpp"

namespace shoal::config {
namespace {

using Units = std::span<const detail::Unit>;

Units units_from(std::string_view smallest, Units units) {
  return {std::ranges::find(units, smallest, &detail::Unit::name), units.end()};
}

bool measures_time(const Key& key) { return !units_from(key.unit, detail::time_units).empty(); }

Units units_of(const Key& key) {
  return units_from(key.unit, measures_time(key) ? Units{detail::time_units} : Units{detail::size_units});
}

}  // namespace

bool is_quantity(const Key& key) { return !units_of(key).empty(); }

std::string range_of(const Key& key) {
  if (is_quantity(key)) return write_quantity(key, key.min) + " to " + write_quantity(key, key.max);
  return fmt::format("{} to {}{}{}", key.min, key.max, key.unit.empty() ? "" : " ", key.unit);
}

std::string_view quantity_name(const Key& key) { return measures_time(key) ? "a duration" : "a size"; }

Result<std::uint64_t> read_quantity(const Key& key, std::string_view text) {
  const Units units = units_of(key);
  const auto number = text == "0" ? std::optional<std::uint64_t>{0} : detail::parse_quantity(text, units);
  if (!number) {
    std::string names;
    for (const detail::Unit& unit : units) names.append(names.empty() ? "" : ", ").append(unit.name);
    return error(ErrorCode::bad_config,
                 "must be {} such as \"{}\", not '{}': write an integer and a unit ({})", quantity_name(key),
                 measures_time(key) ? fmt::format("1000{}", key.unit) : "512MiB", text, names);
  }
  if (*number < key.min || *number > key.max)
    return error(ErrorCode::bad_config, "must be {}, not {}", range_of(key), text);
  return *number;
}

std::string write_quantity(const Key& key, std::uint64_t number) {
  if (number == 0) return measures_time(key) ? "0s" : "0MiB";
  const Units units = units_of(key);
  std::string text;
  for (const detail::Unit& unit : units) {
    const std::uint64_t factor = unit.factor / units.front().factor;
    if (number % factor == 0) text = fmt::format("{}{}", number / factor, unit.name);
  }
  return text;
}

}  // namespace shoal::config
