#include "host/config/timestamp.hpp"

#include <cstddef>

#include "shoal/detail/iso_time.hpp"

namespace shoal::config {
namespace {

constexpr std::size_t seconds_at = std::string_view("2026-03-01T00:00").size();
constexpr std::size_t fraction_at = std::string_view("2026-03-01T00:00:00").size();
constexpr std::size_t offset_bytes = std::string_view("+01:00").size();

// IsoTimeParser also accepts shorter forms, a decimal comma, leap seconds, signed years and zones' names.
// Requires: it accepts `text`.
bool is_full_form(std::string_view text) {
  if (text.size() <= fraction_at || text.find_first_of(" [", seconds_at) != std::string_view::npos)
    return false;
  if (text.starts_with('+') || text.starts_with('-')) return false;
  const bool has_seconds = text[seconds_at] == ':' && !text.substr(seconds_at).starts_with(":60");
  const char sign = text[text.size() - offset_bytes];
  const bool has_zone = text.ends_with('Z') || text.ends_with('z') || sign == '+' || sign == '-';
  return has_seconds && text[fraction_at] != ',' && has_zone;
}

// Looks at the text, because IsoTimeParser drops the digits after the nanoseconds.
bool is_between_milliseconds(std::string_view text) {
  const std::string_view rest = text.substr(fraction_at);
  const std::string_view fraction = rest.substr(0, rest.find_first_of("Zz+-"));
  return fraction.find_first_not_of('0', std::string_view(".000").size()) != std::string_view::npos;
}

}  // namespace

std::optional<std::int64_t> read_timestamp(std::string_view text) {
  const auto time = shoal::detail::IsoTimeParser::parse(text);
  if (!time || !is_full_form(text)) return std::nullopt;
  const std::int64_t time_ms =
      time->seconds * 1'000 + time->ns / 1'000'000 + (is_between_milliseconds(text) ? 1 : 0);
  return time_ms < 0 ? std::nullopt : std::optional{time_ms};
}

}  // namespace shoal::config
