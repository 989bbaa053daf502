#include "host/kafka/record_cursor.hpp"

#include <librdkafka/rdkafka.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "host/kafka/consumed_record.hpp"
#include "journal/fields.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::kafka {

namespace {

using journal::FieldReader;

constexpr std::int64_t header_count_max = 100'000;  // as in librdkafka
constexpr std::size_t length_bytes_max = 5;         // of a record's length; every record is longer

[[gnu::always_inline]] inline shoal_bytes take_nullable(FieldReader& fields) {
  const std::int64_t size = fields.signed_number();
  return size == -1 ? null_bytes : to_bytes(fields.bytes(static_cast<std::uint64_t>(size)));
}

// Consumes a record, and returns its fields from the timestamp on. No record attribute is defined.
[[gnu::always_inline]] inline FieldReader take_record(FieldReader& records) {
  FieldReader fields(records.bytes(static_cast<std::uint64_t>(records.signed_number())));
  if (fields.number() != 0) fields.fail();
  return fields;
}

// Each record's position depends on the previous one, so the processor would wait for each cache line in
// turn.
[[gnu::always_inline]] inline void prefetch_ahead(std::size_t record_bytes, std::string_view rest) {
  constexpr std::size_t distance_bytes = 2048;
  constexpr std::size_t bytes_max = 512;
  if (rest.size() < distance_bytes + bytes_max) return;
  for (std::size_t at = 0; at < std::min(record_bytes, bytes_max); at += 64)
    __builtin_prefetch(&rest[distance_bytes + at]);
}

// Where a thread has stopped in a record with many headers. The ABI passes only an index, so a loop over them
// would otherwise take quadratic time. The address alone does not identify a record, as buffers are reused.
struct HeaderPlace {
  using Record = std::tuple<const void*, const void*, std::int32_t, std::int64_t, std::int64_t>;

  Record record{};
  std::uint32_t index = 0;  // of the next header
  std::size_t skipped_bytes = 0;
};
constexpr std::uint32_t remembered_header_min = 8;

// A record's `state` points to its length.
shoal_status read_batched_header(const shoal_record* record, std::uint32_t index, shoal_header* header) {
  FieldReader length({static_cast<const char*>(record->state), length_bytes_max});
  const auto size = static_cast<std::size_t>(length.signed_number());
  FieldReader fields({length.rest().data() + 1, size - 1});
  fields.number();
  fields.number();
  take_nullable(fields);
  take_nullable(fields);
  if (fields.signed_number() <= index) return SHOAL_STATUS_NOT_FOUND;
  const auto read_from = [&](std::uint32_t first) {
    for (std::uint32_t read = first; read <= index; ++read)
      *header = {take_nullable(fields), take_nullable(fields)};
    return SHOAL_STATUS_OK;
  };
  if (index < remembered_header_min) return read_from(0);
  thread_local HeaderPlace place;
  const HeaderPlace::Record identity{record->state, record->topic.data, record->partition, record->offset,
                                     record->timestamp_ms};
  if (place.record != identity || place.index != index) place = {identity};
  const std::size_t all_bytes = fields.rest().size();
  fields.bytes(place.skipped_bytes);
  const shoal_status status = read_from(place.index);
  place = {identity, index + 1, all_bytes - fields.rest().size()};
  return status;
}

}  // namespace

bool RecordCursor::is_readable(const void* records, std::size_t size, std::int32_t last_offset_delta) {
  std::int64_t offset_delta = -1;
  for (FieldReader rest({static_cast<const char*>(records), size}); !rest.at_end();) {
    FieldReader fields = take_record(rest);
    fields.number();
    const std::int64_t previous = std::exchange(offset_delta, fields.signed_number());
    if (offset_delta <= previous || offset_delta > last_offset_delta) return false;
    take_nullable(fields);
    take_nullable(fields);
    std::int64_t headers = fields.signed_number();
    if (headers < 0 || headers > header_count_max) return false;
    for (; headers > 0 && fields.ok(); --headers) {
      fields.bytes(static_cast<std::uint64_t>(fields.signed_number()));
      take_nullable(fields);
    }
    if (!fields.ok() || !fields.at_end()) return false;
  }
  return true;
}

RecordCursor::RecordCursor(const Batch& batch)
    : rest_(static_cast<const char*>(batch.records), batch.size), batch_(batch) {}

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
  record.state = const_cast<char*>(rest_.data());
  FieldReader rest(rest_);
  FieldReader fields = take_record(rest);
  rest_ = rest.rest();
  prefetch_ahead(fields.rest().size(), rest_);
  record.header = read_batched_header;
  const auto delta_ms = static_cast<std::uint64_t>(fields.signed_number());
  record.timestamp_ms = static_cast<std::int64_t>(static_cast<std::uint64_t>(batch_.timestamp_ms) +
                                                  (batch_.has_create_times ? delta_ms : 0));
  record.offset = batch_.base_offset + fields.signed_number();
  record.key = take_nullable(fields);
  record.value = take_nullable(fields);
}

}  // namespace shoal::kafka
