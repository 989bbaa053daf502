#include "host/sources/commit_note.hpp"

#include <algorithm>
#include <charconv>

#include "shoal/base/numbers.hpp"

namespace shoal::sources {

namespace {

constexpr std::string_view written_by = "shoal";
constexpr std::string_view reads = "reads";
constexpr std::string_view ended = "ended";
constexpr int hexadecimal = 16;

std::string hex_of(std::uint64_t number) {
  char digits[hexadecimal];
  const auto [end, failed] = std::to_chars(digits, digits + sizeof(digits), number, hexadecimal);
  return {digits, end};
}

// Removes the first word from `text` and returns it.
std::string_view next_word(std::string_view& text) {
  const std::size_t end = std::min(text.find(' '), text.size());
  const std::string_view word = text.substr(0, end);
  text.remove_prefix(std::min(end + 1, text.size()));
  return word;
}

}  // namespace

std::string text_of(const CommitNote& note) {
  std::string text(written_by);
  text += " " + hex_of(note.run) + " ";
  text += note.has_ended ? ended : reads;
  return text + " " + std::to_string(note.process) + " " + note.machine + " " + note.node;
}

std::optional<CommitNote> read_commit_note(std::string_view text) {
  if (next_word(text) != written_by) return std::nullopt;
  const auto run = parse_number<std::uint64_t>(next_word(text), hexadecimal);
  const std::string_view state = next_word(text);
  const auto process = parse_number<std::uint32_t>(next_word(text));
  if (!run || (state != reads && state != ended) || !process) return std::nullopt;
  CommitNote note;
  note.run = *run;
  note.has_ended = state == ended;
  note.process = *process;
  note.machine = next_word(text);
  note.node = text;  // a name may have spaces
  return note;
}

}  // namespace shoal::sources
