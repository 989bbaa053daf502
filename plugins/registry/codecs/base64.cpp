#include "base64.hpp"

#include <cstdint>

namespace shoal::registry::codecs {

constexpr std::string_view base64_digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

void append_base64(std::string_view bytes, Buffer& out) {
  char* to = out.prepare((bytes.size() + 2) / 3 * 4);
  for (std::size_t at = 0; at < bytes.size(); at += 3) {
    const std::string_view group = bytes.substr(at, 3);
    std::uint32_t bits = 0;
    for (std::size_t i = 0; i < group.size(); ++i)
      bits |= std::uint32_t{static_cast<unsigned char>(group[i])} << (16 - 8 * i);
    for (std::size_t i = 0; i < 4; ++i)
      *to++ = i <= group.size() ? base64_digits[bits >> (18 - 6 * i) & 63] : '=';
  }
  out.commit(to);
}

bool parse_base64(std::string_view text, std::string& bytes) {
  bytes.clear();
  if (text.size() % 4 != 0) return false;
  text.remove_suffix(text.ends_with("==") ? 2 : text.ends_with('=') ? 1 : 0);
  std::size_t bits = 0;
  unsigned bit_count = 0;
  for (const char character : text) {
    const std::size_t digit = base64_digits.find(character);
    if (digit == std::string_view::npos) return false;
    bits = bits << 6 | digit;
    bit_count += 6;
    if (bit_count < 8) continue;
    bit_count -= 8;
    bytes += static_cast<char>(bits >> bit_count);
  }
  return true;
}

}  // namespace shoal::registry::codecs
