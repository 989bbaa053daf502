#pragma once
// JSON strings are Unicode, but a std::string may hold any bytes. A description therefore shows a byte XX
// that is not part of valid UTF-8 as the private-use character U+EFXX, as MirBSD's OPTU-8 does. A real
// character from U+EF80 to U+EFFF is shown as its three bytes, so the mapping is reversible.

#include <cstddef>
#include <string>
#include <string_view>

namespace shoal::detail {

// Requires: `text` starts with a valid UTF-8 sequence, or in the middle of one.
constexpr bool starts_with_byte_escape(std::string_view text) {
  return text.starts_with("\xEE\xBE") || text.starts_with("\xEE\xBF");
}

// Requires: `text` is valid UTF-8.
[[gnu::noinline]] inline void unescape_bytes(std::string& text) {
  std::size_t size = 0;
  for (std::size_t at = 0; at < text.size(); ++size) {
    const bool is_escape = starts_with_byte_escape(std::string_view(text).substr(at));
    text[size] = is_escape ? static_cast<char>((text[at + 1] & 3) << 6 | (text[at + 2] & 63)) : text[at];
    at += is_escape ? 3U : 1U;
  }
  text.resize(size);
}

}  // namespace shoal::detail
