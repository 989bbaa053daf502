#include "host/kafka/topic_admin.hpp"

#include <span>
#include <utility>
#include <vector>

#include "host/kafka/broker_error.hpp"
#include "host/kafka/handle_config.hpp"
#include "journal/kafka/kafka_requests.hpp"

namespace shoal::kafka {

struct TopicAdmin::State {
  journal::KafkaDeadline deadline() const { return journal::KafkaDeadline(timeout); }

  std::chrono::milliseconds timeout;
  journal::KafkaConnections connections;  // keeps connection errors out of the log
  ClientHandle client{};
};

TopicAdmin::TopicAdmin(std::unique_ptr<State> state) : state_(std::move(state)) {}
TopicAdmin::~TopicAdmin() = default;

Result<std::unique_ptr<TopicAdmin>> TopicAdmin::create(const config::Kafka& kafka,
                                                       const std::string& client_id,
                                                       std::chrono::milliseconds timeout) {
  std::unique_ptr<State> state(new State{timeout, journal::KafkaConnections(kafka.bootstrap_servers)});
  const std::vector<Setting> defaults{{"client.id", client_id}};
  const std::vector<Setting> fixed{{"allow.auto.create.topics", "false"}};
  SHOAL_TRY(conf, make_conf(ClientKind::consumer, kafka, defaults, fixed));
  state->connections.listen(conf.get());
  SHOAL_TRY(client, make_client(ClientKind::consumer, kafka, std::move(conf)));
  state->client = std::move(client);
  return std::unique_ptr<TopicAdmin>(new TopicAdmin(std::move(state)));
}

Result<journal::KafkaLayout> TopicAdmin::layout() {
  auto found = journal::fetch_layout(state_->client.get(), state_->deadline());
  if (!found) return broker_error(found.error().code, "listing the topics");
  return std::move(found).value();
}

Result<journal::DescribedTopic> TopicAdmin::describe(const std::string& topic) {
  const journal::KafkaDeadline deadline = state_->deadline();
  if (!journal::find_controller(state_->client.get(), deadline))
    return error(ErrorCode::unreachable, "topic {}: the brokers have no controller", topic);
  auto found = journal::describe_topic(state_->client.get(), topic, deadline);
  if (found) return std::move(found).value();
  return broker_error(found.error().code, "the settings of topic " + topic + " cannot be read",
                      found.error().detail, "DescribeConfigs");
}

Result<void> TopicAdmin::alter(const std::string& topic, const journal::DescribedTopic& described,
                               std::map<std::string, std::string> changes) {
  changes.insert(described.own.begin(), described.own.end());
  const auto altered = journal::alter_topic(state_->client.get(), topic, changes, state_->deadline());
  if (altered) return success();
  return broker_error(altered.error().code, "the settings of topic " + topic + " cannot be changed",
                      altered.error().detail, "AlterConfigs");
}

Result<void> TopicAdmin::delete_records(const std::string& topic,
                                        const std::map<Partition, Offset>& offsets) {
  const journal::KafkaListHandle list(rd_kafka_topic_partition_list_new(static_cast<int>(offsets.size())));
  for (const auto& [partition, offset] : offsets)
    rd_kafka_topic_partition_list_add(list.get(), topic.c_str(), partition.value)->offset = offset.value;
  const journal::KafkaDeleteHandle request(rd_kafka_DeleteRecords_new(list.get()));
  rd_kafka_DeleteRecords_t* requests[] = {request.get()};
  const journal::KafkaQueueHandle results(rd_kafka_queue_new(state_->client.get()));
  rd_kafka_DeleteRecords(state_->client.get(), requests, 1, nullptr, results.get());
  const auto event = journal::await_admin_result(results.get(), state_->deadline());
  const std::string what = "the records of topic " + topic + " cannot be deleted";
  if (!event) return broker_error(event.error().code, what, event.error().detail, "Delete");
  const rd_kafka_topic_partition_list_t* outcomes =
      rd_kafka_DeleteRecords_result_offsets(rd_kafka_event_DeleteRecords_result(event.value().get()));
  for (const auto& outcome : std::span(outcomes->elems, static_cast<std::size_t>(outcomes->cnt))) {
    if (outcome.err != RD_KAFKA_RESP_ERR_NO_ERROR) return broker_error(outcome.err, what, {}, "Delete");
  }
  return success();
}

}  // namespace shoal::kafka
