#include "host/kafka/feed/feed_topic.hpp"

#include <fmt/core.h>
#include <string_view>
#include <vector>

#include "host/kafka/broker_error.hpp"
#include "host/kafka/handle_config.hpp"
#include "host/kafka/handles.hpp"
#include "journal/kafka/kafka_requests.hpp"

namespace shoal::kafka {
namespace {

Error no_such_topic(const config::Kafka& kafka, const std::string& topic) {
  return error(ErrorCode::not_found,
               "there is no topic \"{}\" at {}; nothing was sent. Create it: kafka-topics.sh "
               "--bootstrap-server {} --create --topic {} --partitions 8",
               topic, kafka.bootstrap_servers, kafka.bootstrap_servers, topic);
}

Error no_answer(const config::Kafka& kafka, rd_kafka_resp_err_t code) {
  if (error_code_of(code) != ErrorCode::unreachable) {
    return broker_error(code, fmt::format("asking {} for its topics", kafka.bootstrap_servers));
  }
  return error(ErrorCode::unreachable,
               "no Kafka broker responds at {}: check the address and that the broker is running ({})",
               kafka.bootstrap_servers, rd_kafka_err2str(code));
}

}  // namespace

Result<void> check_feed_topic(const config::Kafka& kafka, const std::string& topic,
                              std::chrono::milliseconds timeout) {
  const std::vector<Setting> defaults{{"client.id", "shoal-feed"}};
  const std::vector<Setting> fixed;
  SHOAL_TRY(conf, make_conf(ClientKind::consumer, kafka, defaults, fixed));
  SHOAL_TRY(client, make_client(ClientKind::consumer, kafka, std::move(conf)));
  const auto found = journal::find_topic(client.get(), journal::MetadataScope::all_topics, topic,
                                         journal::KafkaDeadline(timeout));
  if (!found) return no_answer(kafka, found.error().code);
  if (found.value().partitions == 0) return no_such_topic(kafka, topic);
  return success();
}

}  // namespace shoal::kafka
