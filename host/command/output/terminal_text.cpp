#include "host/command/output/terminal_text.hpp"

#include <fmt/core.h>

#include "shoal/detail/printable.hpp"

namespace shoal::command {
namespace {

// The last byte of a control character is its code point.
std::string unicode_escape(std::string_view bytes) {
  if (detail::utf8_sequence_bytes(bytes) == 0) return "\\ufffd";
  return fmt::format("\\u{:04x}", static_cast<unsigned char>(bytes.back()));
}

}  // namespace

std::string printable(std::string_view text) {
  return detail::replace_unprintable(text, [](std::string_view) { return '?'; });
}

std::string escaped(std::string_view text) { return detail::replace_unprintable(text, unicode_escape); }

std::string escaped_lines(std::string_view text) {
  return detail::replace_unprintable(
      text, [](std::string_view bytes) { return bytes == "\n" ? "\n" : unicode_escape(bytes); });
}

}  // namespace shoal::command
