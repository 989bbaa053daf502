#include "host/kafka/handle_config.hpp"

#include <cstdio>
#include <cstdlib>
#include <sstream>

#include "host/kafka/client_config.hpp"
#include "host/kafka/log_bridge.hpp"
#include "host/kafka/read_ahead.hpp"
#include "journal/kafka/fetch_queue.hpp"
#include "journal/kafka/kafka_config.hpp"
#include "journal/kafka/kafka_credentials.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::kafka {

namespace {

journal::KafkaKeys keys_of(std::span<const Setting> settings) {
  journal::KafkaKeys keys;
  for (const Setting& setting : settings) keys.emplace_back(setting.key, setting.value);
  return keys;
}

std::string trimmed(const std::string& text) {
  const auto first = text.find_first_not_of(' ');
  if (first == std::string::npos) return {};
  return text.substr(first, text.find_last_not_of(' ') - first + 1);
}

}  // namespace

// librdkafka exposes the scope of a property only in its printed table: "property | C/P | range | …".
KeyScopes::KeyScopes() {
  char* text = nullptr;
  std::size_t text_size = 0;
  std::FILE* stream = open_memstream(&text, &text_size);
  SHOAL_ASSERT(stream != nullptr);
  rd_kafka_conf_properties_show(stream);
  std::fclose(stream);
  std::istringstream lines(std::string(text, text_size));
  std::free(text);
  for (std::string line; std::getline(lines, line);) {
    const auto name_end = line.find('|');
    if (name_end == std::string::npos) continue;
    const auto scope_end = line.find('|', name_end + 1);
    if (scope_end == std::string::npos) continue;
    const std::string scope = trimmed(line.substr(name_end + 1, scope_end - name_end - 1));
    const KeyScope value = scope == "C"   ? KeyScope::consumer
                           : scope == "P" ? KeyScope::producer
                                          : KeyScope::both;
    if (value != KeyScope::both || scope == "*") scopes_.emplace(trimmed(line.substr(0, name_end)), value);
  }
}

KeyScope KeyScopes::scope_of(const std::string& key) const {
  const auto found = scopes_.find(key);
  return found == scopes_.end() ? KeyScope::unknown : found->second;
}

Result<ConfHandle> make_conf(ClientKind kind, const config::Kafka& kafka, std::span<const Setting> defaults,
                             std::span<const Setting> fixed) {
  SHOAL_TRYV(check_client_keys(kafka.client));
  const KeysByKind keys = keys_by_kind(kafka.client);
  const journal::KafkaKeys& configured = kind == ClientKind::consumer ? keys.consumer : keys.producer;
  SHOAL_TRY(conf, journal::make_kafka_conf(kafka.bootstrap_servers,
                                           {keys_of(defaults), configured, keys_of(fixed)}));
  rd_kafka_conf_set_log_cb(conf.get(), log_line);
  return conf;
}

Result<ClientHandle> make_client(ClientKind kind, const config::Kafka& kafka, ConfHandle conf) {
  const auto type = kind == ClientKind::consumer ? RD_KAFKA_CONSUMER : RD_KAFKA_PRODUCER;
  if (kafka.credentials) return kafka.credentials->make_client(type, std::move(conf));
  return journal::make_kafka_client(type, std::move(conf));
}

Result<ClientHandle> make_partition_reader(const config::Kafka& kafka, const std::string& client_id,
                                           std::size_t queue_bytes, journal::KafkaConnections& connections) {
  std::vector<Setting> defaults{{"client.id", client_id}, {"fetch.wait.max.ms", "10"}};
  for (const auto& [key, value] : journal::fetch_queue_settings(queue_bytes, journal::FetchedRecords::any))
    defaults.push_back({key, value});
  const std::vector<Setting> fixed{{"enable.partition.eof", "true"},
                                   {"enable.auto.commit", "false"},
                                   {"auto.offset.reset", "earliest"},
                                   {"allow.auto.create.topics", "false"}};
  SHOAL_TRY(conf, make_conf(ClientKind::consumer, kafka, defaults, fixed));
  connections.listen(conf.get());
  SHOAL_TRY(client, make_client(ClientKind::consumer, kafka, std::move(conf)));
  // Otherwise librdkafka's limits would count neither keys and headers, nor its own overhead.
  take_whole_batches(client.get());
  return client;
}

}  // namespace shoal::kafka
