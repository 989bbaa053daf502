#pragma once
// These functions present a message of librdkafka as a record of the module ABI, without copying it. Only
// this folder uses them. [lane]

#include <librdkafka/rdkafka.h>

#include <cstddef>
#include <cstdint>

#include "shoal/abi/entity.h"
#include "shoal/base/bytes.hpp"

namespace shoal::kafka {

// Header number `index` of a record; librdkafka parses the headers at the first call.
inline shoal_status read_header(const shoal_record* record, std::uint32_t index, shoal_header* header) {
  const auto* message = static_cast<const rd_kafka_message_t*>(record->state);
  rd_kafka_headers_t* headers = nullptr;
  const auto found = rd_kafka_message_headers(message, &headers);
  if (found == RD_KAFKA_RESP_ERR__NOENT) return SHOAL_STATUS_NOT_FOUND;
  if (found != RD_KAFKA_RESP_ERR_NO_ERROR) return SHOAL_STATUS_UNDECODABLE;
  const char* name = nullptr;
  const void* value = nullptr;
  std::size_t value_size = 0;
  if (rd_kafka_header_get_all(headers, index, &name, &value, &value_size) != RD_KAFKA_RESP_ERR_NO_ERROR) {
    return SHOAL_STATUS_NOT_FOUND;
  }
  header->name = to_bytes(name);
  header->value = {static_cast<const std::uint8_t*>(value), value_size};
  return SHOAL_STATUS_OK;
}

// Sets the fields that differ between the records of a partition. A missing timestamp becomes -1.
inline void read_record(rd_kafka_message_t* message, shoal_record& record) {
  rd_kafka_timestamp_type_t type = RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
  const std::int64_t timestamp_ms = rd_kafka_message_timestamp(message, &type);
  record.offset = message->offset;
  record.timestamp_ms = type == RD_KAFKA_TIMESTAMP_NOT_AVAILABLE ? -1 : timestamp_ms;
  record.key = {static_cast<const std::uint8_t*>(message->key), message->key_len};
  record.value = {static_cast<const std::uint8_t*>(message->payload), message->len};
  record.state = message;
  record.header = read_header;
}

// Returns the fields that the records of the message's partition share. They are valid as long as any of its
// messages and `group` are.
inline shoal_record shared_fields_of(const rd_kafka_message_t* message, shoal_bytes group) {
  shoal_record record{};
  record.size = sizeof(shoal_record);
  record.partition = message->partition;
  record.topic = to_bytes(rd_kafka_topic_name(message->rkt));
  record.group = group;
  return record;
}

}  // namespace shoal::kafka
