#include "journal/kafka/kafka_admin.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cstring>
#include <random>
#include <span>
#include <utility>

#include "journal/kafka/first_messages.hpp"
#include "journal/kafka/kafka_chain.hpp"
#include "journal/kafka/kafka_connections.hpp"
#include "journal/kafka/kafka_handles.hpp"
#include "journal/kafka/kafka_message.hpp"
#include "journal/kafka/kafka_requests.hpp"
#include "journal/kafka/missing_acl.hpp"
#include "journal/unfinished_import.hpp"

namespace shoal::journal {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t partitions_at_once = 32;  // fetched concurrently
// The time that librdkafka needs for an offset request is quadratic in the number of its partitions.
constexpr int ends_at_once = 256;

// These errors occur during a leader election, or before all brokers know of the topic.
bool has_no_leader_yet(rd_kafka_resp_err_t code) {
  return code == RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE ||
         code == RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION ||
         code == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
}

ErrorCode admin_code(rd_kafka_resp_err_t code) {
  switch (code) {
    case RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED:
    case RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED:
      return ErrorCode::refused;
    default:
      return ErrorCode::failed;
  }
}

Error admin_error(rd_kafka_resp_err_t code, const std::string& what, const char* detail,
                  std::string_view operation) {
  const std::string text = detail != nullptr && *detail != '\0' ? detail : rd_kafka_err2str(code);
  return error(admin_code(code), "the journal {}: {} ({}){}", what, text, rd_kafka_err2name(code),
               missing_acl(code, operation));
}

JournalId random_journal() {
  std::random_device random;
  JournalId id;
  for (std::uint8_t& byte : id) byte = static_cast<std::uint8_t>(random());
  return id;
}

}  // namespace

struct KafkaAdmin::State {
  struct Described {
    KafkaTopicSettings all;
    KafkaTopicSettings own;  // the topic-level overrides
  };

  Result<FoundTopic> find(const std::string& topic, const KafkaDeadline& deadline) const;
  Result<void> make(const std::string& topic, const TopicRequest& request,
                    const KafkaDeadline& deadline) const;
  Result<Described> settings(const std::string& topic, const KafkaDeadline& deadline) const;
  Result<void> set(const std::string& topic, const KafkaTopicSettings& all,
                   const KafkaDeadline& deadline) const;
  Result<KafkaEventHandle> answer(rd_kafka_queue_t* answers, const std::string& what,
                                  const KafkaDeadline& deadline) const;
  Error failure(rd_kafka_resp_err_t code, const std::string& what, const char* detail = nullptr,
                std::string_view operation = "Read") const;
  // Returns the start or end offsets of `count` partitions from `first` on. `which` is
  // RD_KAFKA_OFFSET_BEGINNING or RD_KAFKA_OFFSET_END.
  Result<std::vector<std::int64_t>> ends_of(const std::string& topic, std::int32_t first, std::uint32_t count,
                                            std::int64_t which, const KafkaDeadline& deadline) const;
  Result<FirstMessages::Found> first_messages(const std::string& topic, const FirstMessages::Starts& starts,
                                              const KafkaDeadline& deadline) const;
  Result<std::optional<FirstMessage>> first_message(const std::string& topic, std::int32_t partition,
                                                    const KafkaDeadline& deadline) const;
  Result<void> check_offsets(const std::string& topic, std::uint32_t partitions, milliseconds timeout) const;
  Result<void> write_identity(const std::string& topic, const TopicRequest& request,
                              const KafkaDeadline& deadline) const;

  explicit State(KafkaClientOptions from)
      : options(std::move(from)), connections(options.bootstrap_servers) {}

  const KafkaClientOptions options;
  mutable KafkaConnections connections;
  KafkaHandle producer;
  KafkaQueueHandle reports;
  KafkaHandle consumer;
  KafkaQueueHandle errors;  // the consumer's errors
};

Result<std::unique_ptr<KafkaAdmin>> KafkaAdmin::create(KafkaClientOptions options) {
  // This producer's events are rarely polled, so statistics would accumulate.
  options.producer.emplace_back("statistics.interval.ms", "0");
  auto state = std::make_unique<State>(std::move(options));
  SHOAL_TRY(producer, make_kafka_producer(state->options));
  state->producer = std::move(producer);
  state->reports.reset(rd_kafka_queue_get_main(state->producer.get()));
  SHOAL_TRY(consumer, make_kafka_consumer(state->options));
  state->consumer = std::move(consumer);
  state->errors.reset(rd_kafka_queue_get_main(state->consumer.get()));
  return std::unique_ptr<KafkaAdmin>(new KafkaAdmin(std::move(state)));
}

KafkaAdmin::KafkaAdmin(std::unique_ptr<State> state) : state_(std::move(state)) {}
KafkaAdmin::~KafkaAdmin() {
  rd_kafka_purge(state_->producer.get(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
}

// Builds the error of a request, including the connection errors that librdkafka has reported meanwhile.
Error KafkaAdmin::State::failure(rd_kafka_resp_err_t code, const std::string& what, const char* detail,
                                 std::string_view operation) const {
  if (!is_without_answer(code)) return admin_error(code, what, detail, operation);
  connections.take_all(reports.get());
  connections.take_all(errors.get());
  return error(ErrorCode::unreachable, "the journal {}: {}", what, connections.no_answer());
}

Result<FoundTopic> KafkaAdmin::State::find(const std::string& topic, const KafkaDeadline& deadline) const {
  auto found = find_topic(consumer.get(), MetadataScope::all_topics, topic, deadline);
  if (!found) return failure(found.error().code, "topic " + topic);
  connections.answered(found.value().broker);
  return std::move(found).value();
}

Result<KafkaEventHandle> KafkaAdmin::State::answer(rd_kafka_queue_t* answers, const std::string& what,
                                                   const KafkaDeadline& deadline) const {
  auto event = await_admin_result(answers, deadline);
  if (!event) return failure(event.error().code, what, event.error().detail.c_str());
  return std::move(event).value();
}

Result<void> KafkaAdmin::State::make(const std::string& topic, const TopicRequest& request,
                                     const KafkaDeadline& deadline) const {
  NewKafkaTopic wanted{topic, request.shards, request.replication_factor};
  for (const auto& [name, value] : journal_topic_settings()) wanted.settings.emplace_back(name, value);
  if (wanted.replicas >= 3) wanted.settings.emplace_back("min.insync.replicas", "2");
  const auto created = create_topic(producer.get(), wanted, deadline);
  if (created) return success();
  const auto& [code, detail] = created.error();
  if (code == RD_KAFKA_RESP_ERR__INVALID_ARG)
    return error(ErrorCode::refused, "the journal topic {}: {}", topic, detail);
  Error refusal = failure(code, fmt::format("topic {} cannot be created", topic), detail.c_str(), "Create");
  if (refusal.code != ErrorCode::refused) return refusal;
  refusal.message += fmt::format(", or have the topic created with {} partitions", request.shards);
  for (const auto& [name, value] : journal_topic_settings())
    refusal.message += fmt::format(", {}={}", name, value);
  refusal.message += "; either way, the host needs Read, Write, Delete and DescribeConfigs on it";
  return refusal;
}

Result<KafkaAdmin::State::Described> KafkaAdmin::State::settings(const std::string& topic,
                                                                 const KafkaDeadline& deadline) const {
  const KafkaResourceHandle resource(rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic.c_str()));
  rd_kafka_ConfigResource_t* all[] = {resource.get()};
  const KafkaQueueHandle answers(rd_kafka_queue_new(producer.get()));
  rd_kafka_DescribeConfigs(producer.get(), all, 1, nullptr, answers.get());
  SHOAL_TRY(event, answer(answers.get(), fmt::format("topic {} (settings)", topic), deadline));
  std::size_t count = 0;
  const auto* result = rd_kafka_event_DescribeConfigs_result(event.get());
  const auto* resources = rd_kafka_DescribeConfigs_result_resources(result, &count);
  Described found;
  for (std::size_t i = 0; i < count; ++i) {
    const auto code = rd_kafka_ConfigResource_error(resources[i]);
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) {
      return failure(code, fmt::format("topic {} (settings)", topic),
                     rd_kafka_ConfigResource_error_string(resources[i]), "DescribeConfigs");
    }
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

// Kafka resets every setting of the topic that is not in `all` to its default.
Result<void> KafkaAdmin::State::set(const std::string& topic, const KafkaTopicSettings& all,
                                    const KafkaDeadline& deadline) const {
  const KafkaResourceHandle resource(rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic.c_str()));
  for (const auto& [name, value] : all) {
    rd_kafka_ConfigResource_set_config(resource.get(), name.c_str(), value.c_str());
  }
  rd_kafka_ConfigResource_t* resources[] = {resource.get()};
  const KafkaQueueHandle answers(rd_kafka_queue_new(producer.get()));
  rd_kafka_AlterConfigs(producer.get(), resources, 1, nullptr, answers.get());
  SHOAL_TRY(event, answer(answers.get(), fmt::format("topic {} (settings)", topic), deadline));
  std::size_t count = 0;
  const auto* result = rd_kafka_event_AlterConfigs_result(event.get());
  const auto* altered = rd_kafka_AlterConfigs_result_resources(result, &count);
  for (std::size_t i = 0; i < count; ++i) {
    const auto code = rd_kafka_ConfigResource_error(altered[i]);
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR) continue;
    return failure(code, fmt::format("topic {} (settings)", topic),
                   rd_kafka_ConfigResource_error_string(altered[i]), "AlterConfigs");
  }
  return success();
}

// --- Which journal it is --------------------------------------------------------------------------

// librdkafka's watermark query is not used, because it returns wrong offsets after one of its requests has
// failed.
Result<std::vector<std::int64_t>> KafkaAdmin::State::ends_of(const std::string& topic, std::int32_t first,
                                                             std::uint32_t count, std::int64_t which,
                                                             const KafkaDeadline& deadline) const {
  for (;;) {
    const KafkaListHandle asked(rd_kafka_topic_partition_list_new(static_cast<int>(count)));
    for (std::int32_t i = 0; std::cmp_less(i, count); ++i)
      rd_kafka_topic_partition_list_add(asked.get(), topic.c_str(), first + i)->offset = which;
    auto code = rd_kafka_offsets_for_times(consumer.get(), asked.get(), deadline.left_ms());
    std::vector<std::int64_t> ends(count);
    for (const auto& each : std::span(asked->elems, count)) {
      if (code == RD_KAFKA_RESP_ERR_NO_ERROR) code = each.err;
      ends[static_cast<std::size_t>(each.partition - first)] = each.offset;
    }
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return ends;
    if (!has_no_leader_yet(code) || deadline.passed()) return failure(code, "topic " + topic);
    back_off(consumer.get(), deadline);
  }
}

Result<FirstMessages::Found> KafkaAdmin::State::first_messages(const std::string& topic,
                                                               const FirstMessages::Starts& starts,
                                                               const KafkaDeadline& deadline) const {
  FirstMessages reader(consumer.get(), topic, starts);
  while (!reader.is_done()) {
    SHOAL_TRY(code, reader.read(deadline.left_ms()));
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return failure(code, "topic " + topic);
    if (!reader.is_done() && deadline.passed())
      return failure(RD_KAFKA_RESP_ERR__TIMED_OUT, "topic " + topic);
  }
  return reader.found();
}

// Returns nullopt if the partition has never had a message. The message is fetched by explicit offset,
// because the client would otherwise use a cached start offset that may have been deleted since.
Result<std::optional<FirstMessage>> KafkaAdmin::State::first_message(const std::string& topic,
                                                                     std::int32_t partition,
                                                                     const KafkaDeadline& deadline) const {
  SHOAL_TRY(begins, ends_of(topic, partition, 1, RD_KAFKA_OFFSET_BEGINNING, deadline));
  SHOAL_TRY(found, first_messages(topic, {{partition, begins.front()}}, deadline));
  return found.empty() ? std::optional<FirstMessage>() : std::optional(found.begin()->second);
}

// Detects a copy of a topic, which starts at offset 0 in every partition. Most shards would detect that
// themselves, but a shard whose offsets happen to match would continue and write to the copy. Each group of
// partitions gets the full timeout.
Result<void> KafkaAdmin::State::check_offsets(const std::string& topic, std::uint32_t partitions,
                                              milliseconds timeout) const {
  const KafkaDeadline deadline(timeout);
  SHOAL_TRY(begins, ends_of(topic, 0, partitions, RD_KAFKA_OFFSET_BEGINNING, deadline));
  SHOAL_TRY(ends, ends_of(topic, 0, partitions, RD_KAFKA_OFFSET_END, deadline));
  FirstMessages::Starts group;
  for (std::uint32_t i = 0; i < partitions; ++i) {
    if (begins[i] == 0 && ends[i] > 0) group[static_cast<std::int32_t>(i)] = 0;
    if (group.size() < partitions_at_once && i + 1 < partitions) continue;
    SHOAL_TRY(found, first_messages(topic, std::exchange(group, {}), KafkaDeadline(timeout)));
    for (const auto& [partition, first] : found) {
      if (fits_offset(first.head, first.offset)) continue;
      return error(ErrorCode::refused, "the journal topic {} partition {}: {}", topic, partition,
                   misplaced_records(first.offset, first.head.epoch).message);
    }
  }
  return success();
}

Result<void> KafkaAdmin::State::write_identity(const std::string& topic, const TopicRequest& request,
                                               const KafkaDeadline& deadline) const {
  KafkaHead head;
  head.kind = KafkaMessageKind::identity;
  head.journal = random_journal();
  head.shard = {type_number(request.type), ShardId(0)};
  std::memcpy(&head.attempt, head.journal.data(), sizeof(head.attempt));
  std::string bytes(kafka_head_bytes, '\0');
  seal_kafka_message(head, text_of(request.writer), bytes);
  const KafkaTopicHandle handle(rd_kafka_topic_new(producer.get(), topic.c_str(), nullptr));
  const std::string key(kafka_key_of(bytes));
  if (rd_kafka_produce(handle.get(), 0, RD_KAFKA_MSG_F_COPY, bytes.data(), bytes.size(), key.data(),
                       key.size(), nullptr) != 0) {
    return failure(rd_kafka_last_error(), "topic " + topic, nullptr, "Write");
  }
  while (!deadline.passed()) {
    const KafkaEventHandle event(rd_kafka_queue_poll(reports.get(), deadline.left_ms()));
    if (event) connections.take(event.get());
    if (!event || rd_kafka_event_type(event.get()) != RD_KAFKA_EVENT_DR) continue;
    const rd_kafka_message_t* message = rd_kafka_event_message_next(event.get());
    if (message->err == RD_KAFKA_RESP_ERR_NO_ERROR) return success();
    return failure(message->err, "topic " + topic, nullptr, "Write");
  }
  return failure(RD_KAFKA_RESP_ERR__TIMED_OUT, "topic " + topic);
}

Result<KafkaJournalTopic> KafkaAdmin::prepare(const TopicRequest& request, milliseconds timeout) {
  KafkaDeadline deadline(timeout);
  const std::string topic = state_->options.topic_prefix + request.type;
  const std::string import_topic = state_->options.topic_prefix + import_type;
  SHOAL_TRY(found, state_->find(topic, deadline));
  SHOAL_TRY(mark, request.is_for_import ? FoundTopic{} : state_->find(import_topic, deadline));
  if (mark.partitions > 0) return unfinished_import(ErrorCode::refused, "the topic " + import_topic);
  if (found.partitions == 0) {
    SHOAL_TRYV(state_->make(topic, request, deadline));
    while (found.partitions == 0 && !deadline.passed()) {
      back_off(state_->consumer.get(), deadline);
      SHOAL_TRY(made, state_->find(topic, deadline));
      found = made;
    }
  }
  if (found.partitions != request.shards && is_internal_type(request.type)) {
    return error(ErrorCode::refused,
                 "the journal topic {} has {} partitions, but needs {}: stop all hosts of this journal, and "
                 "delete only this topic, which holds no entities",
                 topic, found.partitions, request.shards);
  }
  if (found.partitions != request.shards) {
    return error(ErrorCode::refused,
                 "the journal topic {0} has {1} partitions, but type {2} has {3} shards: set "
                 "types.{2}.shards, or use another journal.kafka_topic_prefix",
                 topic, found.partitions, request.type, request.shards);
  }
  SHOAL_TRY(settings, state_->settings(topic, deadline));
  SHOAL_TRYV(check_topic_settings(topic, settings.all));
  SHOAL_TRYV(state_->check_offsets(topic, request.shards, timeout));
  deadline = KafkaDeadline(timeout);
  SHOAL_TRY(first, state_->first_message(topic, 0, deadline));
  if (!first) {
    SHOAL_TRYV(state_->write_identity(topic, request, deadline));
    SHOAL_TRY(written, state_->first_message(topic, 0, deadline));
    first = written;
  }
  if (!first)
    return error(ErrorCode::failed, "the journal topic {} does not retain what is written to it", topic);
  SHOAL_TRYV(check_writer(request.type, first->writer, request.writer, request.other_topics, "topic " + topic,
                          "journal.kafka_topic_prefix"));
  return KafkaJournalTopic{first->head.journal, warnings_of(topic, settings.all, found.replicas)};
}

Result<KafkaTopicState> KafkaAdmin::check(const std::string& type, const JournalId& journal,
                                          milliseconds timeout) {
  const KafkaDeadline deadline(timeout);
  const std::string topic = state_->options.topic_prefix + type;
  SHOAL_TRY(found, state_->find(topic, deadline));
  if (found.partitions == 0) return KafkaTopicState::gone;
  SHOAL_TRY(begins, state_->ends_of(topic, 0, 1, RD_KAFKA_OFFSET_BEGINNING, deadline));
  SHOAL_TRY(ends, state_->ends_of(topic, 0, 1, RD_KAFKA_OFFSET_END, deadline));
  if (begins.front() > 0 && begins == ends) return KafkaTopicState::intact;  // a new topic starts at 0
  SHOAL_TRY(first, state_->first_message(topic, 0, deadline));
  // A journal begins with its identity message. Any other first message means that a host that knew the
  // previous topic has written to this one.
  const bool is_intact = first && first->head.journal == journal &&
                         (first->is_cut || first->head.kind == KafkaMessageKind::identity);
  return is_intact ? KafkaTopicState::intact : KafkaTopicState::recreated;
}

Result<std::string> KafkaAdmin::set_back(const std::string& type, milliseconds timeout) {
  const KafkaDeadline deadline(timeout);
  const std::string topic = state_->options.topic_prefix + type;
  SHOAL_TRY(settings, state_->settings(topic, deadline));
  const KafkaTopicSettings wrong = to_set_back(settings.all);
  std::string changed;
  for (const auto& [name, wanted] : wrong) {
    changed += (changed.empty() ? "" : ", ") + name + "=" + settings.all[name];
    settings.own[name] = wanted;
  }
  if (changed.empty()) return changed;
  const auto set = state_->set(topic, settings.own, deadline);
  if (set) return changed;
  if (set.error().code == ErrorCode::unreachable) return set.error();
  return error(ErrorCode::refused, "{}; the host could not change it: {}",
               check_topic_settings(topic, settings.all).error().message, set.error().message);
}

Result<std::vector<ShardId>> KafkaAdmin::cut_shards(const std::string& type, std::uint32_t shards,
                                                    milliseconds timeout) {
  const KafkaDeadline deadline(timeout);
  const std::string topic = state_->options.topic_prefix + type;
  std::vector<ShardId> cut;
  for (std::uint32_t shard = 0; shard < shards; ++shard) {
    const auto first = state_->first_message(topic, static_cast<std::int32_t>(shard), deadline);
    if (!first && first.error().code != ErrorCode::refused) return first.error();
    const bool is_whole = first && (!first.value() || first.value()->is_recoverable);
    if (!is_whole) cut.emplace_back(shard);
  }
  return cut;
}

Result<KafkaEnds> KafkaAdmin::ends(const std::map<std::string, std::uint32_t>& shards, milliseconds timeout) {
  KafkaEnds found;
  const std::string& prefix = state_->options.topic_prefix;
  std::vector<KafkaListHandle> requests;
  for (const auto& [type, count] : shards) {
    const std::string topic = prefix + type;
    for (std::int32_t partition = 0; std::cmp_less(partition, count); ++partition) {
      if (requests.empty() || requests.back()->cnt == ends_at_once)
        requests.emplace_back(rd_kafka_topic_partition_list_new(ends_at_once));
      rd_kafka_topic_partition_list_add(requests.back().get(), topic.c_str(), partition)->offset =
          RD_KAFKA_OFFSET_END;
    }
  }
  const KafkaDeadline deadline(timeout);
  for (const KafkaListHandle& asked : requests) {
    const auto code = rd_kafka_offsets_for_times(state_->consumer.get(), asked.get(), deadline.left_ms());
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return state_->failure(code, "topics");
    for (const auto& answer : std::span(asked->elems, static_cast<std::size_t>(asked->cnt))) {
      if (answer.err != RD_KAFKA_RESP_ERR_NO_ERROR || answer.offset < 0) continue;
      const TypeNumber type = type_number(std::string_view(answer.topic).substr(prefix.size()));
      found[{type, ShardId(static_cast<std::uint32_t>(answer.partition))}] = Offset(answer.offset);
    }
  }
  return found;
}

Result<std::map<std::string, std::uint32_t>> KafkaAdmin::topics(milliseconds timeout) {
  const auto metadata =
      fetch_metadata(state_->consumer.get(), MetadataScope::all_topics, "", KafkaDeadline(timeout));
  if (!metadata) return state_->failure(metadata.error().code, "topics");
  const std::string& prefix = state_->options.topic_prefix;
  std::map<std::string, std::uint32_t> found;
  for (const rd_kafka_metadata_topic_t& topic : topics_of(*metadata.value())) {
    const std::string_view name = topic.topic;
    if (!name.starts_with(prefix) || name == prefix) continue;
    if (topic.partition_cnt == 0) return state_->failure(topic.err, fmt::format("topic {}", name));
    found.emplace(name.substr(prefix.size()), static_cast<std::uint32_t>(topic.partition_cnt));
  }
  return found;
}

Result<std::optional<KafkaTopicIdentity>> KafkaAdmin::identify(const std::string& type,
                                                               milliseconds timeout) {
  SHOAL_TRY(first, state_->first_message(state_->options.topic_prefix + type, 0, KafkaDeadline(timeout)));
  if (!first) return std::optional<KafkaTopicIdentity>();
  return std::optional(KafkaTopicIdentity{first->head.shard.type, first->head.journal, first->writer});
}

Result<void> KafkaAdmin::remove(const std::string& type, milliseconds timeout) {
  const KafkaDeadline deadline(timeout);
  const std::string topic = state_->options.topic_prefix + type;
  const std::string what = fmt::format("topic {} cannot be deleted", topic);
  if (const auto deleted = delete_topic(state_->consumer.get(), topic, deadline); !deleted)
    return state_->failure(deleted.error().code, what, deleted.error().detail.c_str(), "Delete");
  for (; !deadline.passed(); back_off(state_->consumer.get(), deadline)) {
    SHOAL_TRY(found, state_->find(topic, deadline));
    if (found.partitions == 0) return success();
  }
  return state_->failure(RD_KAFKA_RESP_ERR__TIMED_OUT, what);
}

}  // namespace shoal::journal
