#pragma once
// These functions translate librdkafka's error for a partition, or for the whole client, into the event that
// the lane gets. Only this folder uses them.

#include <fmt/core.h>
#include <librdkafka/rdkafka.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "host/kafka/broker_error.hpp"
#include "host/kafka/partition_reader.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::kafka {

inline std::string name_of(const std::string& topic, Partition partition) {
  return fmt::format("topic {} partition {}", topic, partition.value);
}

// `offset` is the offset that was being fetched. The caller sets the event's slot.
inline ConsumerEvent partition_event(const std::string& name, rd_kafka_resp_err_t code,
                                     std::string_view detail, Offset offset) {
  ConsumerEvent event;
  if (code == RD_KAFKA_RESP_ERR__BAD_MSG) {
    event.kind = ConsumerEvent::Kind::damaged;
    event.message = detail;
  } else if (code == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET || code == RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE) {
    event.kind = ConsumerEvent::Kind::offset_out_of_range;
    event.offset = offset;
    event.message = fmt::format(
        "{}: offset {} is out of range (the records expired, or the topic was truncated or recreated); the "
        "partition is paused",
        name, offset.value);
  } else {
    event.kind = error_code_of(code) == ErrorCode::not_found ? ConsumerEvent::Kind::topic_gone
                                                             : ConsumerEvent::Kind::partition_failed;
    event.message = broker_error(code, name, detail).message;
  }
  return event;
}

// librdkafka reports a failed validation like an offset that is out of range, but without an offset.
inline bool is_truncation(const rd_kafka_message_t& error) {
  return error.err == RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET && error.offset == RD_KAFKA_OFFSET_INVALID;
}

// The event's offset is the first one that the leader's log does not share with the log that was read. Only
// librdkafka's `detail` has it. If a version words that differently, the operator gets the text itself.
inline ConsumerEvent truncation_event(const std::string& name, std::string_view detail) {
  constexpr std::string_view label = "broker end offset is ";
  std::optional<std::int64_t> first;
  if (const std::size_t at = detail.find(label); at != std::string_view::npos) {
    const std::string_view rest = detail.substr(at + label.size());
    first = parse_number<std::int64_t>(rest.substr(0, rest.find(' ')));
  }
  ConsumerEvent event;
  event.kind = first ? ConsumerEvent::Kind::offset_out_of_range : ConsumerEvent::Kind::partition_failed;
  event.offset = Offset{first.value_or(-1)};
  event.message =
      fmt::format("{}: the partition was truncated, and is paused until a seek: {}", name, detail);
  return event;
}

inline ConsumerEvent client_event(std::string_view client, rd_kafka_resp_err_t code,
                                  std::string_view detail) {
  ConsumerEvent event;
  const bool unreachable = error_code_of(code) == ErrorCode::unreachable;
  event.kind = unreachable ? ConsumerEvent::Kind::unreachable : ConsumerEvent::Kind::failed;
  event.message = broker_error(code, fmt::format("kafka client {}", client), detail).message;
  return event;
}

}  // namespace shoal::kafka
