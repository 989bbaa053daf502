#pragma once
// Sanitizes untrusted text for logs, terminals and JSON.

#include <cstddef>
#include <string>
#include <string_view>

#include "shoal/detail/utf8.hpp"

namespace shoal::detail {

// True if the UTF-8 sequence is a control character (U+0000..U+001F or U+007F..U+009F), which a terminal
// would interpret.
inline bool is_control(std::string_view sequence) {
  if (sequence.size() == 1) return sequence[0] < 0x20 || sequence[0] == 0x7F;
  return sequence[0] == '\xC2' && static_cast<unsigned char>(sequence[1]) < 0xA0;
}

// Replaces each control character and each invalid UTF-8 byte with `replacement(bytes)`.
template <class Replacement>
std::string replace_unprintable(std::string_view text, Replacement replacement) {
  std::string shown;
  shown.reserve(text.size());
  std::size_t copied = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] >= ' ' && text[at] <= '~') continue;
    const std::size_t length = utf8_sequence_bytes(text.substr(at));
    const std::string_view bytes = text.substr(at, length == 0 ? 1 : length);
    if (length == 0 || is_control(bytes)) {
      shown.append(text, copied, at - copied) += replacement(bytes);
      copied = at + bytes.size();
    }
    at += bytes.size() - 1;
  }
  shown.append(text, copied);
  return shown;
}

// Truncates `text` to at most `bytes_max` bytes of complete characters. Newlines and tabs become spaces.
// Other control characters and invalid UTF-8 are removed.
inline std::string printable(std::string_view text, std::size_t bytes_max) {
  return replace_unprintable(text.substr(0, bytes_max), [](std::string_view bytes) {
    return bytes == "\n" || bytes == "\t" ? " " : "";
  });
}

}  // namespace shoal::detail
