#pragma once
// record_of presents a message of librdkafka as a record of the module ABI, without copying it. Only this
// folder uses it. [lane]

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

// Returns -1 if the record has no timestamp.
inline std::int64_t timestamp_of(const rd_kafka_message_t* message) {
  rd_kafka_timestamp_type_t type = RD_KAFKA_TIMESTAMP_NOT_AVAILABLE;
  const std::int64_t timestamp_ms = rd_kafka_message_timestamp(message, &type);
  return type == RD_KAFKA_TIMESTAMP_NOT_AVAILABLE ? -1 : timestamp_ms;
}

// The record is valid as long as the message and `group` are. `topic_size` is the length of the topic's name.
inline shoal_record record_of(rd_kafka_message_t* message, std::size_t topic_size, shoal_bytes group) {
  return {
      sizeof(shoal_record),
      message->partition,
      {reinterpret_cast<const std::uint8_t*>(rd_kafka_topic_name(message->rkt)), topic_size},
      message->offset,
      timestamp_of(message),
      {static_cast<const std::uint8_t*>(message->key), message->key_len},
      {static_cast<const std::uint8_t*>(message->payload), message->len},
      message,
      read_header,
      group,
      null_bytes,
      null_bytes,
      0,
      SHOAL_TIMING_NONE,
      0,
      0,
  };
}

}  // namespace shoal::kafka
