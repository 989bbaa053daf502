// The fields of a mark in the state store, under a valid checksum. A mark that is accepted survives a round
// trip.
#include <string>

#include "journal/store/store_codec.hpp"
#include "target.hpp"

namespace shoal::fuzz {

void run(std::string_view input) {
  using namespace journal;
  // A row's value is a checksum and arbitrary bytes.
  const auto mark = mark_of({}, row_value(mark_key({}), input));
  require(!mark || mark_of({}, mark_value({}, *mark)) == mark, "a mark reads back");
}

}  // namespace shoal::fuzz
