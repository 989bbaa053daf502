#include "host/command/output/json_line.hpp"

#include "host/command/output/terminal_text.hpp"

namespace shoal::command {

std::string on_one_line(std::string_view json) {
  std::string line;
  line.reserve(json.size());
  bool in_text = false;
  bool is_escaped = false;
  for (const char c : json) {
    if (!in_text && (c == ' ' || c == '\t' || c == '\n' || c == '\r')) continue;
    line.push_back(c);
    if (c == '"' && !is_escaped) in_text = !in_text;
    is_escaped = in_text && c == '\\' && !is_escaped;
  }
  return escaped(line);
}

}  // namespace shoal::command
