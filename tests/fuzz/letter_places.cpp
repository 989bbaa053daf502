// The places and cursors of dead letters, their error patterns, and a member's reply with retained letters.
#include "host/features/dead_letters/letter_places.hpp"

#include <string>

#include "host/api/letter_causes.hpp"
#include "host/features/dead_letters/retained_wire.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  if (const auto place = control::LetterPlace::parse(input)) {
    const auto again = control::LetterPlace::parse(place.value().text());
    require(again && again.value() == place.value(), "a place survives its text");
    const auto ranges = ranges_of({place.value()}, control::Gaps::exclude);
    require(control::LetterRanges::parse(ranges.front().text()).has_value(), "a place has a valid range");
  }
  if (const auto ranges = control::LetterRanges::parse(input)) {
    const auto again = control::LetterRanges::parse(ranges.value().text());
    require(again && again.value().text() == ranges.value().text(), "ranges survive their text");
  }
  if (const auto letters = control::decode_retained(input)) {
    std::string again;
    for (const auto& [offset, letter] : letters.value()) control::put_retained(again, offset, letter);
    require(again.size() < input.size() || again == input, "retained letters have one encoding");
  }
  const std::string pattern = management::cause_of({"", input.substr(0, 3), "", "", input}).error;
  require(pattern.find_first_of("0123456789") == std::string::npos, "a pattern has no numbers");
}

}  // namespace shoal::fuzz
