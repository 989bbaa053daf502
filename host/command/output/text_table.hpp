#pragma once
// These functions format text as aligned columns.

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "host/command/output/terminal_text.hpp"

namespace shoal::command {

// Returns the prefix of a printable text that fits into `columns` code points.
std::string_view first_columns(std::string_view text, std::size_t columns);

// `to_table` formats rows of cells, of which the first row is the heading. Columns are as wide as their
// widest cell, in code points. Cells are made printable. Requires: every row has as many cells as the
// heading.
using Rows = std::vector<std::vector<std::string>>;

std::string to_table(Rows rows);
// Returns an empty line followed by the table, or an empty string if the table has only a heading.
std::string table_below(const Rows& rows);

// Formats a value as a printable cell. An empty value is shown as "-", and a list is joined with commas.
std::string cell(std::string_view text);
std::string cell(const std::vector<std::string>& list);

}  // namespace shoal::command
