#include "host/kafka/record_cursor.hpp"

#include <librdkafka/rdkafka.h>

#include <algorithm>
#include <utility>

#include "host/kafka/consumed_record.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::kafka {

namespace {

constexpr std::int64_t header_count_max = 100'000;  // as in librdkafka
constexpr std::ptrdiff_t varint_bytes_max = 10;

// Reads the fields of records. After an error, it is at the end, and `is_sound` is false.
struct RecordFields {
  [[gnu::always_inline]] std::int64_t varint() {
    std::uint64_t value = 0;
    for (unsigned shift = 0; at != end && shift < 64; shift += 7) {
      value |= std::uint64_t{*at & 0x7FU} << shift;
      if (*at++ < 0x80) return static_cast<std::int64_t>(value >> 1U ^ (0 - (value & 1U)));
    }
    require(false);
    return 0;
  }
  [[gnu::always_inline]] shoal_bytes bytes() {
    const std::int64_t size = varint();
    if (size == -1 || !require(size >= 0 && size <= end - at)) return null_bytes;
    return {std::exchange(at, at + size), static_cast<std::uint64_t>(size)};
  }
  // Consumes a record, and returns its fields from the timestamp on. No record attribute is defined.
  [[gnu::always_inline]] RecordFields record() {
    const shoal_bytes body = bytes();
    if (!require(body.size > 0 && body.data[0] == 0)) return {at, at, false};
    return {body.data + 1, body.data + body.size};
  }
  [[gnu::always_inline]] bool require(bool condition) {
    if (!condition) [[unlikely]]
      *this = {end, end, false};
    return condition;
  }

  const std::uint8_t* at;
  const std::uint8_t* end;
  bool is_sound = true;
};

// Each record's position depends on the previous one, so the processor would wait for each cache line in
// turn.
[[gnu::always_inline]] inline void prefetch_ahead(const RecordFields& record, const std::uint8_t* end) {
  constexpr std::ptrdiff_t distance_bytes = 2048;
  constexpr std::ptrdiff_t bytes_max = 512;
  if (end - record.at < distance_bytes + bytes_max) return;
  for (std::ptrdiff_t at = 0; at < std::min(record.end - record.at, bytes_max); at += 64)
    __builtin_prefetch(record.at + distance_bytes + at);
}

// A record's `state` points to its length.
shoal_status read_batched_header(const shoal_record* record, std::uint32_t index, shoal_header* header) {
  const auto* start = static_cast<const std::uint8_t*>(record->state);
  RecordFields length{start, start + varint_bytes_max};
  const std::int64_t size = length.varint();
  RecordFields fields{length.at + 1, length.at + size};
  fields.varint();
  fields.varint();
  fields.bytes();
  fields.bytes();
  if (fields.varint() <= index) return SHOAL_STATUS_NOT_FOUND;
  for (std::uint32_t read = 0; read <= index; ++read) *header = {fields.bytes(), fields.bytes()};
  return SHOAL_STATUS_OK;
}

}  // namespace

bool RecordCursor::is_readable(const void* records, std::size_t size, std::int32_t last_offset_delta) {
  const auto* const start = static_cast<const std::uint8_t*>(records);
  std::int64_t offset_delta = -1;
  for (RecordFields rest{start, start + size}; rest.at != rest.end;) {
    RecordFields fields = rest.record();
    fields.varint();
    const std::int64_t previous = std::exchange(offset_delta, fields.varint());
    fields.require(offset_delta > previous && offset_delta <= last_offset_delta);
    fields.bytes();
    fields.bytes();
    std::int64_t headers = fields.varint();
    fields.require(headers >= 0 && headers <= header_count_max);
    for (; headers > 0 && fields.is_sound; --headers) {
      fields.require(fields.bytes().data != nullptr);
      fields.bytes();
    }
    if (!fields.is_sound || fields.at != fields.end) return false;
  }
  return true;
}

RecordCursor::RecordCursor(const Batch& batch)
    : at_(static_cast<const std::uint8_t*>(batch.records)), end_(at_ + batch.size), batch_(batch) {}

RecordCursor::RecordCursor(rd_kafka_message_t* message) {
  if (message->key != nullptr || message->key_len == 0) {
    single_ = message;
    return;
  }
  rd_kafka_timestamp_type_t type = RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
  const std::int64_t timestamp_ms = rd_kafka_message_timestamp(message, &type);
  const std::int64_t base_offset = message->offset - static_cast<std::int64_t>(message->key_len - 1);
  *this = RecordCursor(
      {message->payload, message->len, base_offset, timestamp_ms, type == RD_KAFKA_TIMESTAMP_CREATE_TIME});
}

void RecordCursor::read(shoal_record& record) {
  if (single_ != nullptr) return read_record(std::exchange(single_, nullptr), record);
  RecordFields rest{at_, end_};
  RecordFields fields = rest.record();
  prefetch_ahead(fields, end_);
  record.state = const_cast<std::uint8_t*>(std::exchange(at_, rest.at));
  record.header = read_batched_header;
  const auto delta_ms = static_cast<std::uint64_t>(fields.varint());
  record.timestamp_ms = static_cast<std::int64_t>(static_cast<std::uint64_t>(batch_.timestamp_ms) +
                                                  (batch_.has_create_times ? delta_ms : 0));
  record.offset = batch_.base_offset + fields.varint();
  record.key = fields.bytes();
  record.value = fields.bytes();
}

}  // namespace shoal::kafka
