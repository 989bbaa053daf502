#pragma once
// TraceContext is the content of a `traceparent` header, as https://www.w3.org/TR/trace-context/ defines it.

#include <array>
#include <cstdint>
#include <string_view>

namespace shoal::management {

struct TraceContext {
  using Text = std::array<char, 55>;

  // Returns an unset context if the header is malformed, because the standard says to ignore such a header.
  // Of a later version, it reads the fields that version 00 has.
  static TraceContext parse(std::string_view header) {
    return header.empty() ? TraceContext{} : parse_fields(header);
  }
  // Returns the header in version 00 as a view of `buffer`, or an empty view if the context is unset.
  std::string_view format(Text& buffer) const;

  bool is_set() const { return span_id != 0; }
  bool is_sampled() const { return (flags & 1U) != 0; }
  bool operator==(const TraceContext&) const = default;

  std::uint64_t trace_id_high = 0;
  std::uint64_t trace_id_low = 0;
  std::uint64_t span_id = 0;
  std::uint8_t flags = 0;

 private:
  static TraceContext parse_fields(std::string_view header);
};

}  // namespace shoal::management
