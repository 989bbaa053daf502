// A bookmark of either log, as it is and as the fields of a well-formed one: whatever is accepted survives
// being encoded again, and a resumed chain can take further messages.
#include <algorithm>
#include <array>
#include <cstring>

#include "journal/bookmark.hpp"
#include "journal/file/read_cursor.hpp"
#include "journal/kafka/kafka_chain.hpp"
#include "target.hpp"

namespace shoal::fuzz {

namespace {

void check_bookmark(std::string_view bytes) {
  using namespace journal;
  if (const auto cursor = decode_cursor({}, {}, bytes))
    require(encode_cursor({}, {}, *cursor) == bytes, "a cursor comes back");
  auto chain = KafkaChain::resume({}, {}, bytes);
  if (!chain) return;
  require(chain->anchor().value >= 0, "an anchor can be fetched");
  require(KafkaChain::resume({}, {}, chain->bookmark()).has_value(), "a chain comes back");
  KafkaHead head;
  head.epoch = chain->owner()->epoch;
  if (chain->anchor().value < INT64_MAX - 1) static_cast<void>(chain->take(*chain->next_offset(), head, {}));
}

}  // namespace

void run(std::string_view input) {
  using journal::BookmarkFormat;
  check_bookmark(input);
  std::array<std::uint64_t, 32> numbers{};
  const auto fields = std::span(numbers).first(std::min(numbers.size(), input.size() / sizeof numbers[0]));
  if (!fields.empty()) std::memcpy(fields.data(), input.data(), fields.size_bytes());
  for (const BookmarkFormat format : {BookmarkFormat::file, BookmarkFormat::kafka})
    check_bookmark(journal::encode_bookmark(format, {}, {}, fields));
}

}  // namespace shoal::fuzz
