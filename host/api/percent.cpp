#include "host/api/percent.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

#include "shoal/base/numbers.hpp"

namespace shoal::management {
namespace {

constexpr std::string_view hex_digits = "0123456789ABCDEF";

// The characters of RFC 3986 `pchar`, excluding percent escapes.
constexpr std::array<bool, 256> stands_in_segment = [] {
  std::array<bool, 256> table{};
  for (const char byte :
       std::string_view("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-._~!$&'()*+,;=:@")) {
    table[static_cast<unsigned char>(byte)] = true;
  }
  return table;
}();

std::string encode_also(std::string_view reserved, std::string_view bytes) {
  std::string text;
  text.reserve(bytes.size());
  for (const char byte : bytes) {
    const auto value = static_cast<unsigned char>(byte);
    if (stands_in_segment[value] && reserved.find(byte) == std::string_view::npos) {
      text.push_back(byte);
      continue;
    }
    text.push_back('%');
    text.push_back(hex_digits[value >> 4]);
    text.push_back(hex_digits[value & 15]);
  }
  return text;
}

}  // namespace

std::string percent_encode(std::string_view bytes) { return encode_also("", bytes); }

std::string query_encode(std::string_view bytes) { return encode_also("&+;=", bytes); }

std::optional<std::string> percent_decode(std::string_view text) {
  std::string bytes;
  bytes.reserve(text.size());
  for (std::size_t index = 0; index < text.size(); ++index) {
    if (text[index] != '%') {
      bytes.push_back(text[index]);
      continue;
    }
    if (text.size() - index < 3) return std::nullopt;
    const auto byte = parse_number<std::uint8_t>(text.substr(index + 1, 2), 16);
    if (!byte) return std::nullopt;
    bytes.push_back(static_cast<char>(*byte));
    index += 2;
  }
  return bytes;
}

std::string percent_decode_leniently(std::string_view text) {
  return percent_decode(text).value_or(std::string(text));
}

std::optional<std::string> query_decode(std::string_view text) {
  std::string spaced(text);
  std::ranges::replace(spaced, '+', ' ');
  return percent_decode(spaced);
}

}  // namespace shoal::management
