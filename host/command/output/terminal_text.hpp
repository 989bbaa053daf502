#pragma once
// These functions make text safe to print, so that an id, a state or an error cannot control the terminal.

#include <string>
#include <string_view>

namespace shoal::command {

// Replaces control characters and invalid UTF-8 with '?'.
std::string printable(std::string_view text);

// Writes control characters as \u escapes, and invalid UTF-8 as \ufffd. In the strings of JSON and TOML, the
// escapes keep the value.
std::string escaped(std::string_view text);
// Like `escaped`, but keeps line feeds.
std::string escaped_lines(std::string_view text);

}  // namespace shoal::command
