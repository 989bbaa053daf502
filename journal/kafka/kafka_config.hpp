#pragma once
// These functions configure and create librdkafka's clients. Every Kafka client of a host is made here, those
// of host/kafka included. [any-thread]

#include <librdkafka/rdkafka.h>

#include <string>
#include <string_view>

#include "journal/kafka/kafka_handles.hpp"
#include "journal/kafka/kafka_options.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

// A client's properties. Each layer overrides those above it.
struct KafkaProperties {
  KafkaKeys defaults;
  KafkaKeys configured;  // from [kafka.client]
  KafkaKeys fixed;       // those on which correctness depends
};

// Sets one property. The error is bad_config with librdkafka's message, but never contains a secret's value.
Result<void> set_kafka_key(rd_kafka_conf_t* conf, const std::string& key, const std::string& value);

// Applies the connection timeouts that all clients share, and then `properties`. Fails like `set_kafka_key`.
Result<KafkaConfHandle> make_kafka_conf(const std::string& bootstrap_servers,
                                        const KafkaProperties& properties);

// Creates the client and starts its threads. Fails with bad_config if librdkafka rejects the combination of
// properties.
Result<KafkaHandle> make_kafka_client(rd_kafka_type_t type, KafkaConfHandle conf);

// Converts the syslog level of one of librdkafka's log lines. A connection failure that any client of this
// process has recently logged gets the level `debug`. [any-thread]
KafkaLogLevel kafka_log_level(int level, std::string_view facility, std::string_view text);

}  // namespace shoal::journal
