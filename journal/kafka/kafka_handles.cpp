#include "journal/kafka/kafka_handles.hpp"

#include <fmt/core.h>

#include <array>

#include "journal/kafka/connection_defaults.hpp"
#include "journal/kafka/fetch_queue.hpp"

namespace shoal::journal {
namespace {

constexpr int syslog_error = 3;
constexpr int syslog_warning = 4;
constexpr int syslog_info = 6;

void log_of_kafka(const rd_kafka_t* client, int level, const char* facility, const char* text) {
  const auto* options = static_cast<const KafkaClientOptions*>(rd_kafka_opaque(client));
  const KafkaLogLevel severity = level <= syslog_error     ? KafkaLogLevel::error
                                 : level <= syslog_warning ? KafkaLogLevel::warning
                                 : level <= syslog_info    ? KafkaLogLevel::info
                                                           : KafkaLogLevel::debug;
  options->log(severity, fmt::format("journal: kafka {}: {}", facility, text));
}

using Keys = std::vector<std::pair<const char*, std::string>>;

Result<void> set(rd_kafka_conf_t* conf, const std::string& key, const std::string& value) {
  std::array<char, 512> text{};
  if (rd_kafka_conf_set(conf, key.c_str(), value.c_str(), text.data(), text.size()) == RD_KAFKA_CONF_OK)
    return success();
  // librdkafka's error text is omitted, because it may contain the value, which may be a secret.
  return error(ErrorCode::bad_config,
               "journal: librdkafka rejects the key \"{}\" or its value: correct [kafka.client]", key);
}

Result<KafkaHandle> make(rd_kafka_type_t type, const KafkaClientOptions& options, const Keys& defaults,
                         const KafkaKeys& given, const Keys& fixed) {
  KafkaConfHandle conf(rd_kafka_conf_new());
  for (const auto& [key, value] : kafka_connection_defaults) SHOAL_TRYV(set(conf.get(), key, value));
  for (const auto& [key, value] : defaults) SHOAL_TRYV(set(conf.get(), key, value));
  for (const auto& [key, value] : given) SHOAL_TRYV(set(conf.get(), key, value));
  for (const auto& [key, value] : fixed) SHOAL_TRYV(set(conf.get(), key, value));
  SHOAL_TRYV(set(conf.get(), "bootstrap.servers", options.bootstrap_servers));
  rd_kafka_conf_set_opaque(conf.get(), const_cast<KafkaClientOptions*>(&options));
  rd_kafka_conf_set_log_cb(conf.get(), log_of_kafka);
  const int of_producer = RD_KAFKA_EVENT_DR | RD_KAFKA_EVENT_STATS;
  rd_kafka_conf_set_events(conf.get(), RD_KAFKA_EVENT_ERROR | (type == RD_KAFKA_PRODUCER ? of_producer : 0));
  std::array<char, 512> text{};
  KafkaHandle client(rd_kafka_new(type, conf.get(), text.data(), text.size()));
  if (!client) {
    return error(ErrorCode::bad_config,
                 "journal: librdkafka rejects the configuration: {}; correct [kafka.client]", text.data());
  }
  static_cast<void>(conf.release());  // the client owns it from here
  return client;
}

}  // namespace

Result<KafkaHandle> make_kafka_producer(const KafkaClientOptions& options) {
  return make(RD_KAFKA_PRODUCER, options,
              {{"client.id", options.client_id},
               // Each message is already a batch.
               {"linger.ms", "0"}},
              options.producer,
              {{"enable.idempotence", "true"},
               {"acks", "all"},
               {"allow.auto.create.topics", "false"},
               {"message.timeout.ms", std::to_string(options.message_timeout_ms)},
               {"message.max.bytes", "1114112"},  // the record limit plus a header
               {"queue.buffering.max.messages", "100000"},
               {"queue.buffering.max.kbytes", "65536"}});
}

Result<KafkaHandle> make_kafka_consumer(const KafkaClientOptions& options) {
  Keys fixed = fetch_queue_settings(options.fetch_queue_bytes, FetchedRecords::journal);
  fixed.insert(fixed.end(), {{"fetch.wait.max.ms", "10"},  // the delay in detecting the end of a partition
                             {"enable.auto.commit", "false"},
                             {"enable.partition.eof", "true"},
                             {"auto.offset.reset", "earliest"},  // the log detects the jump in offsets
                             {"allow.auto.create.topics", "false"},
                             {"isolation.level", "read_uncommitted"},
                             {"check.crcs", "true"}});
  return make(RD_KAFKA_CONSUMER, options,
              {{"client.id", options.client_id}, {"fetch.error.backoff.ms", "100"}}, options.consumer, fixed);
}

}  // namespace shoal::journal
