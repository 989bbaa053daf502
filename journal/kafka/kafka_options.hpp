#pragma once
// KafkaClientOptions says how the Kafka journal reaches its brokers.

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

namespace shoal::journal {

class KafkaCredentials;

enum class KafkaLogLevel : std::uint8_t { debug, info, warning, error };

// librdkafka's own keys and values.
using KafkaKeys = std::vector<std::pair<std::string, std::string>>;

struct KafkaClientOptions {
  std::string bootstrap_servers;
  // The operator's settings. The settings that the log's safety depends on override these.
  KafkaKeys producer;
  KafkaKeys consumer;
  std::shared_ptr<KafkaCredentials> credentials;  // if set, they override those in the settings
  std::string client_id;
  // The name of an entity type's journal topic is this prefix followed by the type's name.
  std::string topic_prefix;
  // A write that is not acknowledged within this time fails, which ends this host's ownership of the shard's
  // log.
  std::uint32_t message_timeout_ms = 30'000;
  // The memory for each partition that is being fetched, including librdkafka's overhead.
  std::size_t fetch_queue_bytes = 32 * 1024 * 1024;
  std::function<void(KafkaLogLevel, const std::string&)> log;  // [any-thread]
};

}  // namespace shoal::journal
