#include "host/command/output/json_line.hpp"

#include <cstddef>

#include "host/command/output/terminal_text.hpp"

namespace shoal::command {
namespace {

// Calls `visit` with the index of each byte that is not part of a string.
template <class Visit>
void for_each_unquoted(std::string_view json, Visit visit) {
  for (std::size_t at = 0; at < json.size(); ++at) {
    if (json[at] != '"') {
      visit(at);
      continue;
    }
    for (++at; at < json.size() && json[at] != '"'; ++at) at += json[at] == '\\' ? 1 : 0;
  }
}

}  // namespace

std::string on_one_line(std::string_view json) {
  std::string line;
  line.reserve(json.size());
  std::size_t copied = 0;
  for_each_unquoted(json, [&](std::size_t at) {
    if (json[at] != ' ' && json[at] != '\t' && json[at] != '\n' && json[at] != '\r') return;
    line.append(json, copied, at - copied);
    copied = at + 1;
  });
  return escaped(line.append(json, copied));
}

std::string indented_json(std::string_view json) {
  const auto opens = [](char c) { return c == '{' || c == '['; };
  const auto closes = [](char c) { return c == '}' || c == ']'; };
  const std::string line = on_one_line(json);
  std::string text;
  std::string margin = "\n";
  std::size_t copied = 0;
  const auto insert = [&](std::size_t at, std::string_view space) {
    text.append(line, copied, at - copied).append(space);
    copied = at;
  };
  for_each_unquoted(line, [&](std::size_t at) {
    if (line[at] == ':') insert(at + 1, " ");
    if (line[at] == ',') insert(at + 1, margin);
    if (opens(line[at]) && !closes(line[at + 1])) insert(at + 1, margin.append("  "));
    if (closes(line[at]) && !opens(line[at - 1])) insert(at, margin.erase(margin.size() - 2));
  });
  insert(line.size(), "\n");
  return text;
}

}  // namespace shoal::command
