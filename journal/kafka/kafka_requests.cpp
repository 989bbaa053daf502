#include "journal/kafka/kafka_requests.hpp"

namespace shoal::journal {

KafkaResult<KafkaMetadataHandle> fetch_metadata(rd_kafka_t* client, MetadataScope scope,
                                                const std::string& topic, const KafkaDeadline& deadline) {
  KafkaTopicHandle one;
  if (scope == MetadataScope::one_topic) one.reset(rd_kafka_topic_new(client, topic.c_str(), nullptr));
  const rd_kafka_metadata_t* metadata = nullptr;
  const auto code = rd_kafka_metadata(client, scope == MetadataScope::all_topics ? 1 : 0, one.get(),
                                      &metadata, deadline.left_ms());
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return KafkaFailure{code};
  return KafkaMetadataHandle(metadata);
}

KafkaResult<FoundTopic> find_topic(rd_kafka_t* client, MetadataScope scope, const std::string& topic,
                                   const KafkaDeadline& deadline) {
  for (;;) {
    SHOAL_TRY(metadata, fetch_metadata(client, scope, topic, deadline));
    const auto all = topics_of(*metadata);
    const auto at = std::find_if(all.begin(), all.end(), [&](const auto& one) { return one.topic == topic; });
    if (at == all.end() || at->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
      return FoundTopic{.broker = metadata->orig_broker_name};
    if (at->err == RD_KAFKA_RESP_ERR_NO_ERROR && at->partition_cnt > 0) {
      return FoundTopic{static_cast<std::uint32_t>(at->partition_cnt),
                        static_cast<std::uint32_t>(at->partitions[0].replica_cnt),
                        metadata->orig_broker_name};
    }
    if (at->err != RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE || deadline.passed()) return KafkaFailure{at->err};
    back_off(client, deadline);
  }
}

KafkaResult<void> create_topic(rd_kafka_t* client, const NewKafkaTopic& topic,
                               const KafkaDeadline& deadline) {
  KafkaErrorText text{};
  const int replicas = topic.replicas == 0 ? -1 : static_cast<int>(topic.replicas);
  const KafkaNewTopicHandle wanted(rd_kafka_NewTopic_new(
      topic.name.c_str(), static_cast<int>(topic.partitions), replicas, text.data(), text.size()));
  if (!wanted) return KafkaFailure{RD_KAFKA_RESP_ERR__INVALID_ARG, text.data()};
  for (const auto& [name, value] : topic.settings)
    rd_kafka_NewTopic_set_config(wanted.get(), name.c_str(), value.c_str());
  const KafkaAdminOptionsHandle options(rd_kafka_AdminOptions_new(client, RD_KAFKA_ADMIN_OP_CREATETOPICS));
  rd_kafka_AdminOptions_set_request_timeout(options.get(), deadline.left_ms(), text.data(), text.size());
  const KafkaQueueHandle results(rd_kafka_queue_new(client));
  rd_kafka_NewTopic_t* request = wanted.get();
  rd_kafka_CreateTopics(client, &request, 1, options.get(), results.get());
  SHOAL_TRY(event, await_admin_result(results.get(), deadline));
  std::size_t count = 0;
  const auto* const* outcomes =
      rd_kafka_CreateTopics_result_topics(rd_kafka_event_CreateTopics_result(event.get()), &count);
  for (const rd_kafka_topic_result_t* outcome : std::span(outcomes, count)) {
    const auto code = rd_kafka_topic_result_error(outcome);
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR || code == RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS) continue;
    const char* reason = rd_kafka_topic_result_error_string(outcome);
    return KafkaFailure{code, reason == nullptr ? "" : reason};
  }
  return success();
}

KafkaResult<void> delete_topic(rd_kafka_t* client, const std::string& topic, const KafkaDeadline& deadline) {
  const std::unique_ptr<rd_kafka_DeleteTopic_t, KafkaHandleDeleter<rd_kafka_DeleteTopic_destroy>> wanted(
      rd_kafka_DeleteTopic_new(topic.c_str()));
  const KafkaQueueHandle results(rd_kafka_queue_new(client));
  rd_kafka_DeleteTopic_t* request = wanted.get();
  rd_kafka_DeleteTopics(client, &request, 1, nullptr, results.get());
  SHOAL_TRY(event, await_admin_result(results.get(), deadline));
  std::size_t count = 0;
  const auto* const* outcomes =
      rd_kafka_DeleteTopics_result_topics(rd_kafka_event_DeleteTopics_result(event.get()), &count);
  for (const rd_kafka_topic_result_t* outcome : std::span(outcomes, count)) {
    const auto code = rd_kafka_topic_result_error(outcome);
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR && code != RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
      return KafkaFailure{code};
  }
  return success();
}

KafkaResult<KafkaEventHandle> await_admin_result(rd_kafka_queue_t* results, const KafkaDeadline& deadline) {
  KafkaEventHandle event(rd_kafka_queue_poll(results, deadline.left_ms()));
  if (!event) return KafkaFailure{RD_KAFKA_RESP_ERR__TIMED_OUT};
  const auto code = rd_kafka_event_error(event.get());
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return KafkaFailure{code, rd_kafka_event_error_string(event.get())};
  return event;
}

// Waits by polling a queue to which nothing is ever written.
void back_off(rd_kafka_t* client, const KafkaDeadline& deadline) {
  constexpr int interval_ms = 100;
  const KafkaQueueHandle silent(rd_kafka_queue_new(client));
  const KafkaEventHandle none(rd_kafka_queue_poll(silent.get(), std::min(deadline.left_ms(), interval_ms)));
}

}  // namespace shoal::journal
