#include "host/kafka/producing.hpp"

#include <string_view>

#include "journal/kafka/missing_acl.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::kafka {

namespace {

// This is above the default limit of a topic (1,048,588 bytes), so that the broker rejects a large record,
// not the client. It is only slightly above, because librdkafka may allocate this much for each request.
constexpr std::size_t record_bytes_max = 1'100'000;

}  // namespace

std::vector<Setting> shared_producer_defaults(const std::string& client_id) {
  return {
      {"client.id", client_id},
      {"message.max.bytes", std::to_string(record_bytes_max)},
  };
}

HeadersHandle copy_headers(std::span<const shoal_header> headers) {
  HeadersHandle copied;
  if (!headers.empty()) {
    copied.reset(rd_kafka_headers_new(headers.size()));
    for (const shoal_header& header : headers) {
      const std::string_view name = to_view(header.name);
      rd_kafka_header_add(copied.get(), name.data(), static_cast<ssize_t>(name.size()), header.value.data,
                          static_cast<ssize_t>(header.value.size));
    }
  }
  return copied;
}

// librdkafka copies the key and the value. It takes ownership of the headers only if it accepts the record.
rd_kafka_resp_err_t produce(rd_kafka_t* client, const Outgoing& record, HeadersHandle headers) {
  const auto code = rd_kafka_producev(
      client, RD_KAFKA_VTYPE_RKT, record.topic, RD_KAFKA_VTYPE_PARTITION, record.partition,
      RD_KAFKA_VTYPE_MSGFLAGS, static_cast<int>(RD_KAFKA_MSG_F_COPY), RD_KAFKA_VTYPE_KEY, record.key.data,
      static_cast<std::size_t>(record.key.size), RD_KAFKA_VTYPE_VALUE, record.value.data,
      static_cast<std::size_t>(record.value.size), RD_KAFKA_VTYPE_TIMESTAMP, record.timestamp_ms,
      RD_KAFKA_VTYPE_OPAQUE, record.opaque, headers ? RD_KAFKA_VTYPE_HEADERS : RD_KAFKA_VTYPE_END,
      headers.get(), RD_KAFKA_VTYPE_END);
  if (code == RD_KAFKA_RESP_ERR_NO_ERROR) static_cast<void>(headers.release());
  return code;
}

bool is_permanent(rd_kafka_resp_err_t code) {
  switch (code) {
    case RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE:
    case RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE:
    case RD_KAFKA_RESP_ERR_INVALID_MSG:
    case RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP:
    case RD_KAFKA_RESP_ERR_INVALID_RECORD:
    case RD_KAFKA_RESP_ERR_POLICY_VIOLATION:
    case RD_KAFKA_RESP_ERR_UNSUPPORTED_FOR_MESSAGE_FORMAT:
    case RD_KAFKA_RESP_ERR__INVALID_ARG:
      return true;
    default:
      return false;
  }
}

bool is_size(rd_kafka_resp_err_t code) {
  return code == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE || code == RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE;
}

// librdkafka does not split a batch that a broker rejects as too large, so all records of the batch fail.
const char* reason_of(rd_kafka_resp_err_t code) {
  if (code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED) {
    static const std::string unauthorized = rd_kafka_err2str(code) + journal::missing_acl(code, "Write");
    return unauthorized.c_str();
  }
  if (code == RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP) {
    return "Broker: Invalid timestamp: an emit has its turn's event time by default, which may be far from "
           "the broker's time; "
           "raise the topic's message.timestamp.before.max.ms or message.timestamp.after.max.ms (before "
           "Kafka 3.6, message.timestamp.difference.max.ms)";
  }
  if (code != RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE) return rd_kafka_err2str(code);
  return "Broker: Message size too large: the record, or the batch it was in, is larger than the topic's "
         "max.message.bytes; raise that, or for small records set batch.size in [kafka.client] below it";
}

bool chooses_codec(const config::Kafka& kafka) {
  return kafka.client.contains("compression.codec") || kafka.client.contains("compression.type");
}

// All clients can read gzip without extra packages, and level 1 is cheap. A librdkafka built without gzip
// sends records uncompressed.
TopicConfHandle compressing(rd_kafka_t* client) {
  TopicConfHandle conf(rd_kafka_default_topic_conf_dup(client));
  char text[512] = "";
  static_cast<void>(rd_kafka_topic_conf_set(conf.get(), "compression.codec", "gzip", text, sizeof(text)));
  static_cast<void>(rd_kafka_topic_conf_set(conf.get(), "compression.level", "1", text, sizeof(text)));
  return conf;
}

// When a later batch succeeds, librdkafka assumes that a rejected earlier batch was written, and reports it
// without an offset. However, a broker that has no state for a producer in a partition accepts any batch, so
// the earlier batch may be missing (confluent-kafka-go#921).
bool is_presumed_written(const rd_kafka_message_t& message) {
  return message.err == RD_KAFKA_RESP_ERR_NO_ERROR && message.offset == RD_KAFKA_OFFSET_INVALID;
}

const char* reason_of_unqueued(rd_kafka_resp_err_t code) {
  if (!is_size(code)) return reason_of(code);
  return "the record is larger than message.max.bytes of [kafka.client]: raise that, and the topic's "
         "max.message.bytes";
}

}  // namespace shoal::kafka
