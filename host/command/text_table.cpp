#include "host/command/text_table.hpp"

#include <algorithm>

#include "shoal/base/assert.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::command {
namespace {

constexpr std::size_t gap = 2;

bool begins_code_point(char byte) { return (static_cast<unsigned char>(byte) & 0xc0U) != 0x80U; }

std::size_t width_of(const std::string& shown) {
  return static_cast<std::size_t>(std::ranges::count_if(shown, begins_code_point));
}

}  // namespace

std::string printable(std::string_view text) {
  std::string shown;
  shown.reserve(text.size());
  while (!text.empty()) {
    const std::size_t length = detail::utf8_sequence_bytes(text);
    shown += length == 0 || detail::starts_with_control(text) ? "?" : text.substr(0, length);
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return shown;
}

std::string_view first_columns(std::string_view text, std::size_t columns) {
  std::size_t size = 0;
  for (; size < text.size(); ++size) {
    if (begins_code_point(text[size]) && columns-- == 0) break;
  }
  return text.substr(0, size);
}

std::string to_table(Rows rows) {
  std::vector<std::size_t> widths(rows.empty() ? 0 : rows.front().size());
  for (auto& row : rows) {
    SHOAL_ASSERT(row.size() == widths.size());
    for (std::size_t i = 0; i < row.size(); ++i) {
      row[i] = printable(row[i]);
      widths[i] = std::max(widths[i], width_of(row[i]));
    }
  }
  std::string text;
  for (const auto& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) {
      line += row[i];
      if (i + 1 < row.size()) line.append(widths[i] - width_of(row[i]) + gap, ' ');
    }
    text += line + "\n";
  }
  return text;
}

}  // namespace shoal::command
