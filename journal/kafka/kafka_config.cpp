#include "journal/kafka/kafka_config.hpp"

#include <syslog.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cstring>
#include <string_view>

#include "journal/kafka/kafka_throttles.hpp"
#include "journal/kafka/repeated_failures.hpp"

namespace shoal::journal {
namespace {

bool holds_secret(std::string_view key) {
  constexpr std::array parts{"pass", "secret", "pem", "jaas", "sasl.oauthbearer", "sasl.username"};
  return std::ranges::any_of(parts, [key](const char* part) { return key.find(part) != key.npos; });
}

// OpenSSL's errors name neither a missing file nor a wrong password.
std::string advice_for(const rd_kafka_conf_t* conf) {
  std::string files;
  for (const char* key :
       {"ssl.ca.location", "ssl.certificate.location", "ssl.key.location", "ssl.keystore.location"}) {
    std::array<char, PATH_MAX> path{};
    std::size_t size = path.size();
    if (rd_kafka_conf_get(conf, key, path.data(), &size) != RD_KAFKA_CONF_OK) continue;
    if (std::string_view(path.data()) == "probe" || std::string_view(path.data()) == "/") continue;
    if (::access(path.data(), R_OK) != 0)
      return fmt::format(", whose {} {} cannot be read: {}", key, path.data(), std::strerror(errno));
    files += fmt::format("{}{}", files.empty() ? "" : ", ", path.data());
  }
  return files.empty() ? "" : fmt::format(", its files ({}), or the password of an encrypted key", files);
}

// librdkafka names a client CLIENT_ID#KIND-NUMBER.
void on_throttle(rd_kafka_t* client, const char* broker, std::int32_t, int delay_ms, void*) {
  if (delay_ms <= 0) return;
  const std::string_view name = rd_kafka_name(client);
  kafka_throttles().add({std::string(name.substr(0, name.rfind('#'))), broker,
                         std::chrono::milliseconds(delay_ms), KafkaThrottles::Clock::now()});
}

}  // namespace

KafkaThrottles& kafka_throttles() {
  static auto* const throttles = new KafkaThrottles;  // clients may still run while the process exits
  return *throttles;
}

Result<void> set_kafka_key(rd_kafka_conf_t* conf, const std::string& key, const std::string& value) {
  KafkaErrorText text{};
  if (rd_kafka_conf_set(conf, key.c_str(), value.c_str(), text.data(), text.size()) == RD_KAFKA_CONF_OK)
    return success();
  // The explanation may quote the value, so that of a secret is obtained for a placeholder.
  const KafkaConfHandle scratch(rd_kafka_conf_new());
  const bool is_explained =
      !holds_secret(key) ||
      rd_kafka_conf_set(scratch.get(), key.c_str(), "********", text.data(), text.size()) != RD_KAFKA_CONF_OK;
  return error(ErrorCode::bad_config, "kafka.client: key \"{}\": {}; see librdkafka's CONFIGURATION.md", key,
               is_explained ? text.data() : "librdkafka refuses its value");
}

Result<KafkaConfHandle> make_kafka_conf(const std::string& bootstrap_servers,
                                        const KafkaProperties& properties) {
  constexpr int version_min = 0x020a0000;
  if (rd_kafka_version() < version_min) {
    return error(ErrorCode::bad_config,
                 "kafka: this process has loaded librdkafka {}: install librdkafka 2.10 or later, "
                 "and check LD_LIBRARY_PATH",
                 rd_kafka_version_str());
  }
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
  rd_kafka_conf_set_throttle_cb(conf.get(), on_throttle);
  return conf;
}

Result<KafkaHandle> make_kafka_client(rd_kafka_type_t type, KafkaConfHandle conf) {
  KafkaErrorText text{};
  KafkaHandle client(rd_kafka_new(type, conf.get(), text.data(), text.size()));
  if (!client) {
    return error(ErrorCode::bad_config,
                 "kafka: librdkafka refuses the configuration: {}; correct [kafka.client]{}", text.data(),
                 advice_for(conf.get()));
  }
  static_cast<void>(conf.release());  // the client owns it from here
  return client;
}

KafkaLogLevel kafka_log_level(int level, std::string_view facility, std::string_view text) {
  // It is never destroyed, because librdkafka's threads may still log while the process exits.
  static auto* const failures = new RepeatedFailures;
  const bool is_failure = level < LOG_DEBUG && facility == "FAIL";
  // A connection that closes during a login cancels that request, which librdkafka reports as a second
  // failure of "authentication". The client itself may have closed it, and any other cause is already in the
  // log.
  const bool is_echo = text.find("Broker transport failure") != std::string_view::npos &&
                       text.find("in state DOWN") != std::string_view::npos;
  if (is_failure && (is_echo || failures->is_repeated(text, std::chrono::steady_clock::now())))
    return KafkaLogLevel::debug;
  if (level <= LOG_ERR) return KafkaLogLevel::error;
  if (level == LOG_WARNING) return KafkaLogLevel::warning;
  return level <= LOG_INFO ? KafkaLogLevel::info : KafkaLogLevel::debug;
}

}  // namespace shoal::journal
