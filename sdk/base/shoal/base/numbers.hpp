#pragma once
// parse_number converts text to an integer. It does not depend on the locale. [any-thread]

#include <charconv>
#include <concepts>
#include <optional>
#include <string_view>

namespace shoal {

// Returns nullopt unless all of `text` is a number that fits in `Number`. It accepts leading zeros, letters
// in either case and, for a signed type, a minus sign. It rejects a plus sign, white space and "0x".
// Requires: `base` is between 2 and 36.
template <std::integral Number>
std::optional<Number> parse_number(std::string_view text, int base = 10) {
  Number number = 0;
  const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  if (failure != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

}  // namespace shoal
