#pragma once
// These functions format numbers and bytes in hexadecimal, for file names and tools.

#include <array>
#include <cstdint>
#include <cstdio>
#include <span>
#include <string>

namespace shoal::journal {

// The result is in lower case, and zero-padded to at least `digits` digits.
inline std::string hex(std::uint64_t number, int digits) {
  std::array<char, 24> text;
  const int size =
      std::snprintf(text.data(), text.size(), "%0*llx", digits, static_cast<unsigned long long>(number));
  return {text.data(), static_cast<std::size_t>(size)};
}

// The result has two digits per byte.
inline std::string hex(std::span<const std::uint8_t> bytes) {
  std::string text;
  for (const std::uint8_t byte : bytes) text += hex(byte, 2);
  return text;
}

}  // namespace shoal::journal
