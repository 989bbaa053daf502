#include "journal/kafka/kafka_config.hpp"

#include <syslog.h>

#include <algorithm>
#include <array>
#include <string_view>

namespace shoal::journal {
namespace {

bool holds_secret(std::string_view key) {
  constexpr std::array parts{"password", "secret", "pem", "sasl.oauthbearer", "sasl.username"};
  return std::ranges::any_of(parts, [key](const char* part) { return key.find(part) != key.npos; });
}

}  // namespace

Result<void> set_kafka_key(rd_kafka_conf_t* conf, const std::string& key, const std::string& value) {
  KafkaErrorText text{};
  if (rd_kafka_conf_set(conf, key.c_str(), value.c_str(), text.data(), text.size()) == RD_KAFKA_CONF_OK)
    return success();
  return error(ErrorCode::bad_config, "kafka.client: key \"{}\": {}; see librdkafka's CONFIGURATION.md", key,
               holds_secret(key) ? "librdkafka refuses its value" : text.data());
}

Result<KafkaConfHandle> make_kafka_conf(const std::string& bootstrap_servers,
                                        const KafkaProperties& properties) {
  // If a NAT or load balancer drops a connection silently, only the socket timeout ends the pending request.
  // librdkafka then reconnects and retries. Its own default is 60 s.
  const KafkaKeys connection{{"socket.timeout.ms", "8000"},
                             {"socket.keepalive.enable", "true"},
                             {"socket.nagle.disable", "true"},
                             {"reconnect.backoff.max.ms", "1000"}};
  KafkaConfHandle conf(rd_kafka_conf_new());
  for (const KafkaKeys* layer :
       {&connection, &properties.defaults, &properties.configured, &properties.fixed}) {
    for (const auto& [key, value] : *layer) SHOAL_TRYV(set_kafka_key(conf.get(), key, value));
  }
  SHOAL_TRYV(set_kafka_key(conf.get(), "bootstrap.servers", bootstrap_servers));
  return conf;
}

Result<KafkaHandle> make_kafka_client(rd_kafka_type_t type, KafkaConfHandle conf) {
  KafkaErrorText text{};
  KafkaHandle client(rd_kafka_new(type, conf.get(), text.data(), text.size()));
  if (!client) {
    return error(ErrorCode::bad_config,
                 "kafka: librdkafka refuses the configuration: {}; correct [kafka.client]", text.data());
  }
  static_cast<void>(conf.release());  // the client owns it from here
  return client;
}

KafkaLogLevel kafka_log_level(int level) {
  if (level <= LOG_ERR) return KafkaLogLevel::error;
  if (level == LOG_WARNING) return KafkaLogLevel::warning;
  return level <= LOG_INFO ? KafkaLogLevel::info : KafkaLogLevel::debug;
}

}  // namespace shoal::journal
