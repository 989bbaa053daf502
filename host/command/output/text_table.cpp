#include "host/command/output/text_table.hpp"

#include <algorithm>

#include "shoal/base/assert.hpp"
#include "shoal/detail/utf8.hpp"

namespace shoal::command {
namespace {

constexpr std::size_t gap = 2;

std::size_t width_of(const std::string& shown) {
  return static_cast<std::size_t>(std::ranges::count_if(shown, detail::begins_code_point));
}

}  // namespace

std::string_view first_columns(std::string_view text, std::size_t columns) {
  std::size_t size = 0;
  for (; size < text.size(); ++size) {
    if (detail::begins_code_point(text[size]) && columns-- == 0) break;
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

std::string table_below(const Rows& rows) { return rows.size() == 1 ? "" : "\n" + to_table(rows); }

std::string cell(std::string_view text) { return text.empty() ? "-" : printable(text); }

std::string cell(const std::vector<std::string>& list) {
  std::string text;
  for (const std::string& element : list) text.append(text.empty() ? "" : ",").append(element);
  return cell(text);
}

}  // namespace shoal::command
