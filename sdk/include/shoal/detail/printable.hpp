#pragma once
// Makes a module's text fit for a log, a terminal and JSON.

#include <cstddef>
#include <string>
#include <string_view>

#include "shoal/detail/utf8.hpp"

namespace shoal::detail {

// The whole characters among the first `bytes_max` bytes. Line ends and tabs become spaces. Other control
// characters, and bytes that are not UTF-8, are left out.
inline std::string printable(std::string_view text, std::size_t bytes_max) {
  text = text.substr(0, bytes_max);
  std::string kept;
  kept.reserve(text.size());
  while (!text.empty()) {
    const std::size_t length = utf8_sequence_bytes(text);
    const auto first = static_cast<unsigned char>(text[0]);
    if (length == 1) {
      if (first == '\n' || first == '\t') kept += ' ';
      if (first >= 0x20 && first != 0x7F) kept += text[0];
    } else if (length > 1 && (first != 0xC2 || static_cast<unsigned char>(text[1]) >= 0xA0)) {
      kept += text.substr(0, length);
    }
    text.remove_prefix(length == 0 ? 1 : length);
  }
  return kept;
}

}  // namespace shoal::detail
