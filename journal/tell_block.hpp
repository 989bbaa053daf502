#pragma once
// A tell block holds consecutive reliable tells from one shard to another. The sender encodes each tell once,
// and both logs and retransmits it from those bytes. FORMAT.md specifies the format.

#include <cstdint>
#include <optional>
#include <string_view>

#include "journal/event_time.hpp"
#include "journal/fields.hpp"
#include "journal/ids.hpp"

namespace shoal::journal {

// The struct does not own its texts.
struct StoredTell {
  std::string_view id;       // the id of the receiving entity
  std::string_view message;  // the name of the message
  std::optional<std::string_view> body;
  std::string_view sender_id{};
  std::string_view traceparent{};
  std::string_view request_id{};
  std::int64_t event_time_ms = -1;
  Behind behind{};
  friend bool operator==(const StoredTell&, const StoredTell&) = default;
};

struct TellBlock {
  std::string_view type;  // with `shard`, identifies the receiving shard
  ShardId shard{};
  std::int64_t began_ms = 0;  // when the sender began numbering its tells to that shard
  std::uint64_t first = 0;    // the number of the first tell
  std::uint32_t count = 0;    // at least 1
  std::string_view tells;     // `count` results of put_tell
  friend bool operator==(const TellBlock&, const TellBlock&) = default;
};

template <class Sink>
void put_tell(Sink& sink, const StoredTell& tell) {
  put_text(sink, tell.id);
  put_text(sink, tell.message);
  sink.put(tell.body ? tell.body->size() + 1 : 0);
  if (tell.body) sink.put_bytes(*tell.body);
  put_text(sink, tell.sender_id);
  put_text(sink, tell.traceparent);
  put_text(sink, tell.request_id);
  put_event_time(sink, tell.event_time_ms, tell.behind);
}

inline StoredTell read_tell(FieldReader& reader) {
  StoredTell tell;
  tell.id = reader.text();
  tell.message = reader.text();
  if (const std::uint64_t size_and_one = reader.number(); size_and_one != 0)
    tell.body = reader.bytes(size_and_one - 1);
  tell.sender_id = reader.text();
  tell.traceparent = reader.text();
  tell.request_id = reader.text();
  tell.event_time_ms = read_event_time(reader, tell.behind);
  return tell;
}

// Calls `visit(const StoredTell&, std::uint64_t number)` for each tell. Requires: the block is well formed,
// as any block from a RecordDecoder is.
template <class Visit>
void for_each_tell(const TellBlock& block, Visit&& visit) {
  FieldReader reader(block.tells);
  for (std::uint32_t index = 0; index < block.count; ++index) visit(read_tell(reader), block.first + index);
}

template <class Sink>
void put_tell_block(Sink& sink, const TellBlock& block) {
  put_text(sink, block.type);
  sink.put(block.shard.value);
  put_signed(sink, block.began_ms);
  sink.put(block.first);
  sink.put(block.count);
  put_text(sink, block.tells);
}

// Makes the reader fail if the block is malformed.
inline TellBlock read_tell_block(FieldReader& reader) {
  TellBlock block;
  block.type = reader.text();
  block.shard = ShardId{reader.number_of<std::uint32_t>()};
  block.began_ms = reader.signed_number();
  block.first = reader.number();
  block.count = reader.number_of<std::uint32_t>();
  block.tells = reader.text();
  FieldReader tells(block.tells);
  for (std::uint32_t left = block.count; left > 0 && tells.ok(); --left) read_tell(tells);
  // Source positions store the numbers as signed offsets.
  const bool are_numbers_valid = block.count > 0 && block.first <= std::uint64_t{INT64_MAX} - block.count;
  if (!are_numbers_valid || !tells.ok() || !tells.at_end()) reader.fail();
  return block;
}

}  // namespace shoal::journal
