#include "host/engine/turns/stored_record.hpp"

#include "journal/event_time.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

template <class Sink>
void put_nullable_bytes(Sink& sink, shoal_bytes bytes) {
  if (is_null(bytes)) return sink.put(0);
  sink.put(bytes.size + 1);
  sink.put_bytes(to_view(bytes));
}

shoal_bytes take_nullable_bytes(journal::FieldReader& fields) {
  const std::uint64_t size = fields.number();
  return size == 0 ? null_bytes : to_bytes(fields.bytes(size - 1));
}

template <class Sink>
void put_record_fields(Sink& sink, const shoal_record& record) {
  journal::put_signed(sink, record.partition);
  journal::put_signed(sink, record.offset);
  journal::put_signed(sink, record.timestamp_ms);
  for (const shoal_bytes bytes :
       {record.topic, record.group, record.key, record.value, record.entity_id, record.body})
    put_nullable_bytes(sink, bytes);
  sink.put(record.message);
  sink.put(record.timing);
  if (record.timing != SHOAL_TIMING_NONE)
    journal::put_event_time(sink, record.event_time_ms, journal::Behind(record.behind));
  shoal_header header{};
  for (std::uint32_t i = 0; record.header(&record, i, &header) == SHOAL_STATUS_OK; ++i) {
    put_nullable_bytes(sink, header.name);
    put_nullable_bytes(sink, header.value);
  }
}

}  // namespace

void put_stored_record(std::string& bytes, const shoal_record& record) {
  const std::size_t at = bytes.size();
  bytes.resize(at + stored_record_bytes(record));
  journal::FieldWriter fields(bytes.data() + at);
  put_record_fields(fields, record);
}

std::size_t stored_record_bytes(const shoal_record& record) {
  journal::FieldSize size;
  put_record_fields(size, record);
  return size.bytes();
}

StoredRecord::StoredRecord(std::string_view bytes) {
  journal::FieldReader fields(bytes);
  abi_.size = sizeof abi_;
  abi_.partition = static_cast<std::int32_t>(fields.signed_number());
  abi_.offset = fields.signed_number();
  abi_.timestamp_ms = fields.signed_number();
  for (shoal_bytes* field : {&abi_.topic, &abi_.group, &abi_.key, &abi_.value, &abi_.entity_id, &abi_.body})
    *field = take_nullable_bytes(fields);
  abi_.message = static_cast<std::uint32_t>(fields.number());
  abi_.timing = static_cast<shoal_timing>(fields.number());
  journal::Behind behind;
  if (abi_.timing != SHOAL_TIMING_NONE) abi_.event_time_ms = journal::read_event_time(fields, behind);
  abi_.behind = behind.bits();
  abi_.state = this;
  abi_.header = header_of;
  is_valid_ = fields.ok();
  headers_ = fields.rest();
  next_header_ = fields;
}

shoal_status StoredRecord::header_of(const shoal_record* record, std::uint32_t index, shoal_header* header) {
  auto& stored = *static_cast<StoredRecord*>(record->state);
  if (index < stored.next_index_) {
    stored.next_header_ = journal::FieldReader(stored.headers_);
    stored.next_index_ = 0;
  }
  journal::FieldReader& fields = stored.next_header_;
  while (!fields.at_end()) {
    const shoal_header next{take_nullable_bytes(fields), take_nullable_bytes(fields)};
    if (stored.next_index_++ != index || !fields.ok()) continue;
    *header = next;
    return SHOAL_STATUS_OK;
  }
  return SHOAL_STATUS_NOT_FOUND;
}

}  // namespace shoal::engine
