#include "host/features/dead_letters/letter_places.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <limits>

#include "shoal/base/numbers.hpp"

namespace shoal::control {
namespace {

// Consumes the separator and a number that is not negative.
template <std::signed_integral Number>
bool take_place_number(std::string_view& text, char separator, Number& number) {
  if (!text.starts_with(separator)) return false;
  const std::string_view digits = text.substr(1, text.find_first_of("/.", 1) - 1);
  text.remove_prefix(1 + digits.size());
  number = parse_number<Number>(digits).value_or(-1);
  return number >= 0;
}

std::string take_store_name(std::string_view& text) {
  std::string store(text.substr(0, text.find('/')));
  text.remove_prefix(store.size());
  return store;
}

}  // namespace

Result<LetterPlace> LetterPlace::parse(std::string_view text) {
  LetterPlace place{take_store_name(text)};
  if (take_place_number(text, '/', place.partition) && take_place_number(text, '/', place.offset) &&
      text.empty() && place.offset < std::numeric_limits<std::int64_t>::max())
    return place;
  return error(ErrorCode::invalid_argument, R"(a dead letter is named by its "place" in a scan's reply)");
}

std::string LetterPlace::text() const { return fmt::format("{}/{}/{}", store, partition, offset); }

Result<LetterRanges> LetterRanges::parse(std::string_view text) {
  LetterRanges read{take_store_name(text)};
  do {
    Range& range = read.ranges.emplace_back();
    if (!take_place_number(text, '/', range.partition) || !take_place_number(text, '.', range.begin) ||
        !take_place_number(text, '.', range.end) || range.begin >= range.end)
      return error(ErrorCode::invalid_argument, R"("cursor" must come from the "next" of an earlier reply)");
  } while (!text.empty());
  return read;
}

std::string LetterRanges::text() const {
  std::string text = store;
  for (const Range& range : ranges) text += fmt::format("/{}.{}.{}", range.partition, range.begin, range.end);
  return text;
}

std::vector<LetterRanges> ranges_of(std::vector<LetterPlace> places, Gaps gaps) {
  std::ranges::sort(places);
  std::vector<LetterRanges> stores;
  for (const LetterPlace& place : places) {
    if (stores.empty() || stores.back().store != place.store) stores.push_back({place.store});
    std::vector<LetterRanges::Range>& ranges = stores.back().ranges;
    if (ranges.empty() || ranges.back().partition != place.partition ||
        (gaps == Gaps::exclude && ranges.back().end < place.offset))
      ranges.push_back({place.partition, place.offset});
    ranges.back().end = place.offset + 1;
  }
  return stores;
}

}  // namespace shoal::control
