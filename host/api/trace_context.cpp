#include "host/api/trace_context.hpp"

#include <algorithm>
#include <cstddef>

namespace shoal::management {
namespace {

// A hexadecimal number in the header.
struct TraceField {
  std::size_t offset;
  std::size_t digits;
};
constexpr TraceField trace_version_field{0, 2};
constexpr TraceField trace_high_field{3, 16};
constexpr TraceField trace_low_field{19, 16};
constexpr TraceField trace_span_field{36, 16};
constexpr TraceField trace_flags_field{53, 2};
constexpr std::uint64_t trace_version_invalid = 0xff;
constexpr std::uint64_t trace_flags_known = 3;  // "sampled" and "random"; the others must be cleared

constexpr std::string_view trace_digits = "0123456789abcdef";
// The digits are random, so a table is much faster than branches. Other characters have the value -1.
constexpr auto trace_digit_values = [] {
  std::array<int, 256> values{};
  values.fill(-1);
  for (int value = 0; const char digit : trace_digits) values[static_cast<unsigned char>(digit)] = value++;
  return values;
}();

}  // namespace

TraceContext TraceContext::parse_fields(std::string_view header) {
  constexpr std::size_t size = sizeof(Text);
  header.remove_prefix(std::min(header.find_first_not_of(" \t"), header.size()));
  header = header.substr(0, header.find_last_not_of(" \t") + 1);
  if (header.size() < size) return {};
  for (const TraceField field : {trace_high_field, trace_span_field, trace_flags_field}) {
    if (header[field.offset - 1] != '-') return {};
  }
  bool is_hex = true;
  const auto read = [&](TraceField field) {
    std::uint64_t number = 0;
    for (const char digit : header.substr(field.offset, field.digits)) {
      const int value = trace_digit_values[static_cast<unsigned char>(digit)];
      is_hex &= value >= 0;
      number = number << 4U | static_cast<std::uint64_t>(value);
    }
    return number;
  };
  const std::uint64_t version = read(trace_version_field);
  const TraceContext context{read(trace_high_field), read(trace_low_field), read(trace_span_field),
                             static_cast<std::uint8_t>(read(trace_flags_field) & trace_flags_known)};
  const bool has_valid_end = header.size() == size || (version != 0 && header[size] == '-');
  const bool has_ids = context.is_set() && (context.trace_id_high | context.trace_id_low) != 0;
  return is_hex && version != trace_version_invalid && has_valid_end && has_ids ? context : TraceContext{};
}

std::string_view TraceContext::format(Text& buffer) const {
  if (!is_set()) return {};
  const auto write = [&buffer](TraceField field, std::uint64_t number) {
    for (std::size_t i = field.digits; i-- > 0; number >>= 4U)
      buffer[field.offset + i] = trace_digits[number & 0xfU];
  };
  buffer.fill('-');
  write(trace_version_field, 0);
  write(trace_high_field, trace_id_high);
  write(trace_low_field, trace_id_low);
  write(trace_span_field, span_id);
  write(trace_flags_field, flags);
  return {buffer.data(), buffer.size()};
}

}  // namespace shoal::management
