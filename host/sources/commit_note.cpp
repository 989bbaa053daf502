#include "host/sources/commit_note.hpp"

#include <algorithm>
#include <charconv>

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

template <typename Number>
bool read_number(std::string_view word, Number& number, int base) {
  const auto [end, failed] = std::from_chars(word.data(), word.data() + word.size(), number, base);
  return failed == std::errc() && end == word.data() + word.size();
}

}  // namespace

std::string text_of(const CommitNote& note) {
  std::string text(written_by);
  text += " " + hex_of(note.run) + " ";
  text += note.has_ended ? ended : reads;
  return text + " " + std::to_string(note.process) + " " + note.machine + " " + note.node;
}

std::optional<CommitNote> read_commit_note(std::string_view text) {
  CommitNote note;
  if (next_word(text) != written_by || !read_number(next_word(text), note.run, hexadecimal)) {
    return std::nullopt;
  }
  const std::string_view state = next_word(text);
  if (state != reads && state != ended) return std::nullopt;
  note.has_ended = state == ended;
  if (!read_number(next_word(text), note.process, 10)) return std::nullopt;
  note.machine = next_word(text);
  note.node = text;  // a name may have spaces
  return note;
}

}  // namespace shoal::sources
