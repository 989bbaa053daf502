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
    if (text[0] == '\n' || text[0] == '\t') kept += ' ';
    if (!starts_with_control(text)) kept += text.substr(0, length);
    text.remove_prefix(length == 0 ? 1 : length);
  }
  return kept;
}

}  // namespace shoal::detail
