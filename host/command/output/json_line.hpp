#pragma once
// on_one_line formats JSON on one line.

#include <string>
#include <string_view>

namespace shoal::command {

// Removes the whitespace between values, and escapes control characters. Numbers and strings keep their
// values. Requires: `json` is valid JSON.
std::string on_one_line(std::string_view json);

}  // namespace shoal::command
