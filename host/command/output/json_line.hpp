#pragma once
// These functions change the layout of JSON text, without building its document.

#include <string>
#include <string_view>

namespace shoal::command {

// Removes the whitespace between values, and escapes control characters. Numbers and strings keep their
// values. Requires: `json` is valid JSON.
std::string on_one_line(std::string_view json);
// Likewise, but gives each member and element its own line, which ends with a line break.
std::string indented_json(std::string_view json);

}  // namespace shoal::command
