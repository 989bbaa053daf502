#include "journal/kafka/kafka_requests.hpp"

#include <set>

#include "journal/kafka/kafka_connections.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::journal {
namespace {

// The time that librdkafka needs for an offset request is quadratic in the number of its partitions.
constexpr std::size_t offset_queries_at_once = 256;
// An attempt with less time would probably replace the cause of the failure with a timeout.
constexpr int attempt_ms_min = 200;

// These errors occur during a leader election, or while the client or a broker has stale metadata.
bool is_retriable(rd_kafka_resp_err_t code) {
  return code == RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE ||
         code == RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION ||
         code == RD_KAFKA_RESP_ERR_UNKNOWN_LEADER_EPOCH || code == RD_KAFKA_RESP_ERR_FENCED_LEADER_EPOCH ||
         code == RD_KAFKA_RESP_ERR_OFFSET_NOT_AVAILABLE || code == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART ||
         code == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
}

// librdkafka reports here what its cached metadata lacks. An entry that has failed still holds its query.
ListedOffset listed_offset(const OffsetQuery& query, const rd_kafka_topic_partition_t& entry) {
  if (entry.err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART) return {{}, RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION};
  if (entry.err != RD_KAFKA_RESP_ERR_NO_ERROR) return {{}, entry.err};
  if (entry.offset >= 0) return {Offset(entry.offset)};
  return {{}, query.time_ms < 0 ? RD_KAFKA_RESP_ERR_OFFSET_NOT_AVAILABLE : RD_KAFKA_RESP_ERR_NO_ERROR};
}

std::optional<KafkaFailure> failure_of(const rd_kafka_ConfigResource_t* resource) {
  const rd_kafka_resp_err_t code = rd_kafka_ConfigResource_error(resource);
  if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return std::nullopt;
  const char* detail = rd_kafka_ConfigResource_error_string(resource);
  return KafkaFailure{code, detail == nullptr ? "" : detail};
}

std::span<const rd_kafka_metadata_broker_t> brokers_of(const rd_kafka_metadata_t& metadata) {
  return {metadata.brokers, static_cast<std::size_t>(metadata.broker_cnt)};
}

KafkaResult<void> request_topic(rd_kafka_t* client, const NewKafkaTopic& topic,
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

KafkaResult<DescribedTopic> describe_resource(rd_kafka_t* client, rd_kafka_ResourceType_t kind,
                                              const std::string& resource_name,
                                              const KafkaDeadline& deadline) {
  const KafkaResourceHandle resource(rd_kafka_ConfigResource_new(kind, resource_name.c_str()));
  rd_kafka_ConfigResource_t* all[] = {resource.get()};
  const KafkaQueueHandle results(rd_kafka_queue_new(client));
  rd_kafka_DescribeConfigs(client, all, 1, nullptr, results.get());
  const auto event = await_admin_result(results.get(), deadline);
  if (!event) return event.error();
  std::size_t count = 0;
  const auto* result = rd_kafka_event_DescribeConfigs_result(event.value().get());
  const auto* resources = rd_kafka_DescribeConfigs_result_resources(result, &count);
  DescribedTopic found;
  for (std::size_t i = 0; i < count; ++i) {
    if (const auto failure = failure_of(resources[i])) return *failure;
    std::size_t entries = 0;
    const auto* configs = rd_kafka_ConfigResource_configs(resources[i], &entries);
    for (std::size_t k = 0; k < entries; ++k) {
      const char* value = rd_kafka_ConfigEntry_value(configs[k]);
      const std::string name = rd_kafka_ConfigEntry_name(configs[k]);
      found.all[name] = value == nullptr ? "" : value;
      if (rd_kafka_ConfigEntry_source(configs[k]) == RD_KAFKA_CONFIG_SOURCE_DYNAMIC_TOPIC_CONFIG)
        found.own[name] = found.all[name];
    }
  }
  return found;
}

// Reading them takes the ACL DescribeConfigs on the cluster, and some services do not offer it at all.
KafkaResult<BrokerDefaults> read_defaults(rd_kafka_t* client, const KafkaDeadline& deadline) {
  const std::int32_t controller = rd_kafka_controllerid(client, deadline.left_ms());
  if (controller < 0) return KafkaFailure{RD_KAFKA_RESP_ERR__TIMED_OUT};
  auto described = describe_resource(client, RD_KAFKA_RESOURCE_BROKER, std::to_string(controller), deadline);
  if (!described && is_without_answer(described.error().code)) return described.error();
  if (!described) return BrokerDefaults{};
  auto& settings = described.value().all;
  return BrokerDefaults{parse_number<std::uint32_t>(settings["default.replication.factor"]).value_or(1),
                        parse_number<std::uint32_t>(settings[in_sync_setting]).value_or(1)};
}

CreationVerdict verdict_of(rd_kafka_resp_err_t code) {
  if (code == RD_KAFKA_RESP_ERR_INVALID_REPLICATION_FACTOR) return CreationVerdict::too_few_brokers;
  const bool is_refused =
      code == RD_KAFKA_RESP_ERR_POLICY_VIOLATION || code == RD_KAFKA_RESP_ERR_INVALID_CONFIG;
  return is_refused ? CreationVerdict::refused_by_policy : CreationVerdict::final;
}

}  // namespace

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

ListedOffsets list_offsets_once(rd_kafka_t* client, std::span<const OffsetQuery> queries,
                                const KafkaDeadline& deadline) {
  std::vector<ListedOffset> listed;
  while (listed.size() < queries.size()) {
    const auto batch =
        queries.subspan(listed.size(), std::min(queries.size() - listed.size(), offset_queries_at_once));
    const KafkaListHandle list(rd_kafka_topic_partition_list_new(static_cast<int>(batch.size())));
    for (const auto& [topic, partition, time_ms] : batch)
      rd_kafka_topic_partition_list_add(list.get(), topic.c_str(), partition)->offset = time_ms;
    const auto code = rd_kafka_offsets_for_times(client, list.get(), deadline.left_ms());
    // librdkafka also calls the partitions unknown if they exist, but none has a leader.
    if (code == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION &&
        list->elems[0].err == RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE)
      return KafkaFailure{RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE};
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return KafkaFailure{code};
    for (std::size_t i = 0; i < batch.size(); ++i) listed.push_back(listed_offset(batch[i], list->elems[i]));
  }
  return listed;
}

// librdkafka caches that a partition is unknown or has no leader, and does not ask again for many minutes. A
// partition that is still unknown after one refresh does not exist. But if the client knew it earlier in this
// call, the metadata may be from a broker that has not yet learned of a new topic.
ListedOffsets list_offsets(rd_kafka_t* client, std::span<const OffsetQuery> queries, OffsetRetries retries,
                           const KafkaDeadline& deadline) {
  bool was_known = false;
  for (bool is_retry = false;; is_retry = true) {
    ListedOffsets listed = list_offsets_once(client, queries, deadline);
    std::set<std::string> stale;
    for (std::size_t i = 0; i < queries.size(); ++i) {
      const rd_kafka_resp_err_t code = listed ? listed.value()[i].error : listed.error().code;
      if (!is_retriable(code)) continue;
      stale.insert(queries[i].topic);
      was_known = was_known || code != RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
    }
    if (stale.empty() || (is_retry && (retries == OffsetRetries::one || !was_known))) return listed;
    if (is_retry) back_off(client, deadline);
    if (deadline.left_ms() < attempt_ms_min) return listed;
    for (const std::string& topic : stale)
      SHOAL_TRYV(fetch_metadata(client, MetadataScope::one_topic, topic, deadline));
  }
}

KafkaResult<KafkaLayout> fetch_layout(rd_kafka_t* client, const KafkaDeadline& deadline) {
  SHOAL_TRY(metadata, fetch_metadata(client, MetadataScope::all_topics, {}, deadline));
  KafkaLayout layout;
  for (const auto& broker : brokers_of(*metadata)) layout.brokers.push_back(broker.id);
  std::ranges::sort(layout.brokers);
  for (const rd_kafka_metadata_topic_t& topic : topics_of(*metadata)) {
    std::vector<PartitionReplicas>& partitions = layout.topics[topic.topic];
    for (const auto& one : std::span(topic.partitions, static_cast<std::size_t>(topic.partition_cnt))) {
      partitions.push_back(
          {one.id, {one.replicas, one.replicas + one.replica_cnt}, static_cast<std::uint32_t>(one.isr_cnt)});
    }
  }
  return layout;
}

std::optional<std::int32_t> find_controller(rd_kafka_t* client, const KafkaDeadline& deadline) {
  const auto found = fetch_metadata(client, MetadataScope::brokers, {}, deadline);
  if (!found) return std::nullopt;
  const std::int32_t controller = rd_kafka_controllerid(client, deadline.left_ms());
  if (std::ranges::count(brokers_of(*found.value()), controller, &rd_kafka_metadata_broker_t::id) == 0)
    return std::nullopt;
  return controller;
}

KafkaResult<void> create_topic(rd_kafka_t* client, const NewKafkaTopic& topic,
                               const KafkaDeadline& deadline) {
  SHOAL_TRY(layout, fetch_layout(client, deadline));
  SHOAL_TRY(defaults, read_defaults(client, deadline));
  std::optional<KafkaFailure> failure;
  negotiate_topic(topic, layout, defaults, [&](const NewKafkaTopic& attempt) {
    const KafkaResult<void> created = request_topic(client, attempt, deadline);
    failure = created ? std::nullopt : std::optional(created.error());
    return created ? CreationVerdict::final : verdict_of(failure->code);
  });
  if (!failure) return success();
  if (failure->code == RD_KAFKA_RESP_ERR_INVALID_REPLICATION_FACTOR)
    failure->detail += " Start the other brokers, or set journal.kafka_replication_factor";
  return *failure;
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

KafkaResult<DescribedTopic> describe_topic(rd_kafka_t* client, const std::string& topic,
                                           const KafkaDeadline& deadline) {
  return describe_resource(client, RD_KAFKA_RESOURCE_TOPIC, topic, deadline);
}

KafkaResult<void> alter_topic(rd_kafka_t* client, const std::string& topic,
                              const std::map<std::string, std::string>& settings,
                              const KafkaDeadline& deadline) {
  const KafkaResourceHandle resource(rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic.c_str()));
  for (const auto& [name, value] : settings)
    rd_kafka_ConfigResource_set_config(resource.get(), name.c_str(), value.c_str());
  rd_kafka_ConfigResource_t* resources[] = {resource.get()};
  const KafkaQueueHandle results(rd_kafka_queue_new(client));
  rd_kafka_AlterConfigs(client, resources, 1, nullptr, results.get());
  const auto event = await_admin_result(results.get(), deadline);
  if (!event) return event.error();
  std::size_t count = 0;
  const auto* result = rd_kafka_event_AlterConfigs_result(event.value().get());
  const auto* altered = rd_kafka_AlterConfigs_result_resources(result, &count);
  for (std::size_t i = 0; i < count; ++i) {
    if (const auto failure = failure_of(altered[i])) return *failure;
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
