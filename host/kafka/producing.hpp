#pragma once
// These functions are what the idempotent and the transactional producer share: settings, sending a record,
// and the meaning of its errors. Only this folder uses them.

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "host/kafka/handle_config.hpp"
#include "host/kafka/handles.hpp"
#include "shoal/abi/entity.h"

namespace shoal::kafka {

std::vector<Setting> shared_producer_defaults(const std::string& client_id);
// Whether `[kafka.client]` chooses a compression codec, which may be "none".
bool chooses_codec(const config::Kafka& kafka);
// Returns the configuration of a topic whose records are compressed although no codec is chosen.
TopicConfHandle compressing(rd_kafka_t* client);

struct Outgoing {
  rd_kafka_topic_t* topic;
  std::int32_t partition;
  shoal_bytes key;
  shoal_bytes value;
  std::int64_t timestamp_ms;  // 0: now
  void* opaque;               // returned with the delivery report
};

// Returns null if there are no headers.
HeadersHandle copy_headers(std::span<const shoal_header> headers);
rd_kafka_resp_err_t produce(rd_kafka_t* client, const Outgoing& record, HeadersHandle headers);

// Whether a retry of the record would fail, too.
bool is_permanent(rd_kafka_resp_err_t code);
bool is_size(rd_kafka_resp_err_t code);
// These return static text, for an error of a delivery report and of `produce`, respectively.
const char* reason_of(rd_kafka_resp_err_t code);
const char* reason_of_unqueued(rd_kafka_resp_err_t code);
// Whether a report of success cannot be trusted.
bool is_presumed_written(const rd_kafka_message_t& message);

}  // namespace shoal::kafka
