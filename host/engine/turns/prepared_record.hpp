#pragma once
// A Kafka record always keeps its original key and value. RecordPreparer may add another entity id, body or
// message to it, and these functions return the ones that are in effect. [any-thread]

#include <cstddef>
#include <cstdint>

#include "host/engine/messages/entity_ref.hpp"
#include "shoal/abi/entity.h"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

inline shoal_bytes entity_id_of(const shoal_record& record) {
  return is_null(record.entity_id) ? record.key : record.entity_id;
}

inline shoal_bytes message_body_of(const shoal_record& record) {
  return is_null(record.body) ? record.value : record.body;
}

inline MessageNumber message_of(const shoal_record& record, MessageNumber of_source) {
  return record.message == 0 ? of_source : MessageNumber{record.message};
}

// A timed source sets `timing`, to UNTIMED if the record is late, together with `event_time_ms`.
inline std::int64_t event_time_of(const shoal_record& record) {
  return record.timing == SHOAL_TIMING_NONE ? record.timestamp_ms : record.event_time_ms;
}

// What a copy of the record is charged against memory limits.
inline std::size_t payload_bytes(const shoal_record& record) {
  return record.key.size + record.value.size + record.entity_id.size + record.body.size;
}

}  // namespace shoal::engine
