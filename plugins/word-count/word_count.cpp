// Counts words in two stages: a `line` entity splits each record into words, and sends an `add` to the `word`
// entity of each.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "shoal/json.hpp"
#include "shoal/shoal.hpp"

namespace {

struct Add {
  std::int64_t count = 1;
  SHOAL_FIELDS(Add, count)
};

struct Get {};

// Non-ASCII bytes are treated as letters, so that UTF-8 sequences are not split.
bool is_letter(char symbol) {
  return static_cast<unsigned char>(symbol) >= 0x80 || (symbol >= 'a' && symbol <= 'z') ||
         (symbol >= 'A' && symbol <= 'Z') || (symbol >= '0' && symbol <= '9');
}

char to_lower(char symbol) {
  return symbol >= 'A' && symbol <= 'Z' ? static_cast<char>(symbol - 'A' + 'a') : symbol;
}

struct Word;

struct Line {
  std::int64_t lines = 0;
  SHOAL_FIELDS(Line, lines)

  void on(shoal::Context& ctx, const shoal::Raw& text) {
    ++lines;
    const auto end = text.data.end();
    for (auto first = std::find_if(text.data.begin(), end, is_letter); first != end;) {
      const auto last = std::find_if_not(first, end, is_letter);
      std::string word(first, last);
      std::ranges::transform(word, word.begin(), to_lower);
      ctx.tell<Word>(word, Add{});
      first = std::find_if(last, end, is_letter);
    }
  }
};

struct Word {
  std::int64_t count = 0;
  SHOAL_FIELDS(Word, count)

  void on(shoal::Context& ctx, const Add& add) {
    count += add.count;
    ctx.emit("counts", ctx.id(), *this);
  }

  void on(shoal::Context& ctx, const Get&) const { ctx.reply(*this); }
};

}  // namespace

SHOAL_MODULE("word-count", "1.0.0",
             shoal::entity<Line>("line").state(shoal::json).on<shoal::Raw, void>("text", shoal::raw),
             shoal::entity<Word>("word").on<Add, void>("add", shoal::json).on<Get, Word>("get", shoal::json))
