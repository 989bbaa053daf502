#include "host/api/letter_causes.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <string>
#include <utility>

namespace shoal::management {
namespace {

constexpr std::size_t cause_text_bytes_max = 256;
// Shorter than the text, so that the length of a number does not decide where a long pattern ends.
constexpr std::size_t error_pattern_bytes_max = 160;

bool marks_variable_word(char one) { return (one >= '0' && one <= '9') || one == '@'; }

bool is_part_of_word(char one) {
  return marks_variable_word(one) || (one >= 'a' && one <= 'z') || (one >= 'A' && one <= 'Z') || one == '-' ||
         one == '_' || one == '.' || static_cast<unsigned char>(one) >= 0x80;
}

bool starts_with_entity_id(std::string_view text, std::string_view id) {
  if (id.empty() || !text.starts_with(id)) return false;
  text.remove_prefix(id.size());
  if (text.starts_with('.')) text.remove_prefix(1);
  return text.empty() || !is_part_of_word(text.front());
}

std::string error_pattern(std::string_view text, std::string_view id) {
  std::string pattern;
  while (!text.empty() && pattern.size() < error_pattern_bytes_max) {
    auto size = static_cast<std::size_t>(std::ranges::find_if_not(text, is_part_of_word) - text.begin());
    if (size > 1 && text[size - 1] == '.') --size;
    const bool is_id = starts_with_entity_id(text, id);
    const std::string_view word = text.substr(0, is_id ? id.size() : std::max<std::size_t>(size, 1));
    pattern += is_id || std::ranges::any_of(word, marks_variable_word) ? "*" : word;
    text.remove_prefix(word.size());
  }
  return pattern;
}

}  // namespace

LetterCause cause_of(const LetterFailure& failure) {
  const auto bounded = [](std::string_view text) {
    return std::string(text.substr(0, cause_text_bytes_max));
  };
  LetterCause cause{.type = bounded(failure.type),
                    .message = bounded(failure.message),
                    .reason = bounded(failure.reason),
                    .example_id = std::string(failure.id.substr(0, SHOAL_ENTITY_ID_BYTES_MAX)),
                    .example_error = bounded(failure.error),
                    .obstacle = std::string(failure.obstacle)};
  cause.error = error_pattern(cause.example_error, failure.id);
  std::uint64_t hash = 0xcbf29ce484222325;  // FNV-1a
  for (const std::string* text :
       {&cause.type, &cause.message, &cause.reason, &cause.error, &cause.obstacle}) {
    for (const char one : std::string_view(text->c_str(), text->size() + 1))
      hash = (hash ^ static_cast<unsigned char>(one)) * 0x100000001b3;
  }
  cause.cause = fmt::format("{:010x}", hash >> 24);
  return cause;
}

bool matches(const LetterFilter& filter, const LetterFailure& failure, std::int64_t time_ms) {
  const auto fits = [](std::string_view wanted, std::string_view found) {
    return wanted.empty() || wanted == found;
  };
  return fits(filter.type, failure.type) && fits(filter.id, failure.id) &&
         fits(filter.reason, failure.reason) &&
         (!filter.since_ms || std::cmp_greater_equal(time_ms, *filter.since_ms)) &&
         (!filter.until_ms || std::cmp_less(time_ms, *filter.until_ms));
}

void describe(Fields& fields, CauseCount& cause) {
  describe(fields, static_cast<LetterCause&>(cause));
  fields.add("count", cause.count);
  fields.add("first_ms", cause.first_ms);
  fields.add("last_ms", cause.last_ms);
}

void describe(Fields& fields, LetterSummary& summary) {
  fields.add("pending", summary.pending);
  fields.add("causes", summary.causes);
  fields.add("lost", summary.lost);
}

}  // namespace shoal::management
