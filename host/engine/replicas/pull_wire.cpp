#include "host/engine/replicas/pull_wire.hpp"

#include "journal/fields.hpp"
#include "shoal/abi/entity.h"

namespace shoal::engine {

namespace {

// `put` is called twice: to measure the fields, and to write them.
template <class Put>
std::string encode_pull_fields(const Put& put) {
  journal::FieldSize size;
  put(size);
  std::string bytes(size.bytes(), '\0');
  journal::FieldWriter writer(bytes.data());
  put(writer);
  return bytes;
}

// Both bodies begin with a cursor and a flag.
template <class Sink>
void put_pull_head(Sink& sink, const FeedCursor& cursor, std::uint64_t flag) {
  sink.put(cursor.epoch);
  sink.put(cursor.number);
  journal::put_text(sink, cursor.scanned.value_or(""));
  sink.put(flag);
}

bool take_pull_head(journal::FieldReader& reader, FeedCursor& cursor) {
  cursor.epoch = reader.number();
  cursor.number = reader.number();
  const std::string_view scanned = reader.text();
  const std::uint64_t flag = reader.number();
  if (scanned.size() > SHOAL_ENTITY_ID_BYTES_MAX || flag > 1) reader.fail();
  if (reader.ok() && !scanned.empty()) cursor.scanned = scanned;
  return flag == 1;
}

}  // namespace

std::string encode_pull(const Pull& pull) {
  return encode_pull_fields([&](auto& sink) { put_pull_head(sink, pull.cursor, pull.has_replica ? 1 : 0); });
}

std::optional<Pull> decode_pull(std::string_view bytes) {
  journal::FieldReader reader(bytes);
  Pull pull;
  pull.has_replica = take_pull_head(reader, pull.cursor);
  if (!reader.ok() || !reader.at_end()) return std::nullopt;
  return pull;
}

std::string encode_pull_answer(const PullAnswer& answer) {
  return encode_pull_fields([&](auto& sink) {
    put_pull_head(sink, answer.cursor, answer.starts_scan ? 1 : 0);
    for (const FeedChange& change : answer.changes) {
      sink.put(static_cast<std::uint64_t>(change.state));
      journal::put_text(sink, change.id);
      if (change.state == FeedState::present) journal::put_text(sink, change.json);
    }
  });
}

std::optional<PullAnswer> decode_pull_answer(std::string_view bytes) {
  journal::FieldReader reader(bytes);
  PullAnswer answer;
  answer.starts_scan = take_pull_head(reader, answer.cursor);
  while (reader.ok() && !reader.at_end()) {
    FeedChange& change = answer.changes.emplace_back();
    change.state = FeedState{reader.number_of<std::uint8_t>()};
    change.id = reader.text();
    if (change.state == FeedState::present) change.json = reader.text();
    if (change.state > FeedState::unreadable || change.id.empty() ||
        change.id.size() > SHOAL_ENTITY_ID_BYTES_MAX || change.json.size() > replica_state_bytes_max)
      return std::nullopt;
  }
  if (!reader.ok()) return std::nullopt;
  return answer;
}

}  // namespace shoal::engine
