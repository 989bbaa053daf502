#include "journal/kafka/kafka_admin.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cstring>
#include <mutex>
#include <random>
#include <utility>

#include "journal/application_type.hpp"
#include "journal/kafka/first_messages.hpp"
#include "journal/kafka/kafka_chain.hpp"
#include "journal/kafka/kafka_connections.hpp"
#include "journal/kafka/kafka_handles.hpp"
#include "journal/kafka/kafka_message.hpp"
#include "journal/kafka/kafka_requests.hpp"
#include "journal/kafka/missing_acl.hpp"
#include "journal/kafka/partition_scans.hpp"
#include "journal/unfinished_import.hpp"

namespace shoal::journal {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t partitions_at_once = 32;  // fetched concurrently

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
  Result<FoundTopic> find(const std::string& topic, const KafkaDeadline& deadline) const;
  // Creates the topic, and waits until the brokers list it.
  Result<FoundTopic> make(const std::string& topic, const TopicRequest& request,
                          const KafkaDeadline& deadline) const;
  Result<DescribedTopic> settings(const std::string& topic, const KafkaDeadline& deadline) const;
  Error failure(rd_kafka_resp_err_t code, const std::string& what, const char* detail = nullptr,
                std::string_view operation = "Read") const;
  // Returns the start or end offsets of `count` partitions from `first` on. `which` is
  // RD_KAFKA_OFFSET_BEGINNING or RD_KAFKA_OFFSET_END.
  Result<std::vector<std::int64_t>> ends_of(const std::string& topic, std::int32_t first, std::uint32_t count,
                                            std::int64_t which, const KafkaDeadline& deadline) const;
  Result<FirstMessages> first_messages(const std::string& topic, const LogStarts& starts,
                                       const KafkaDeadline& deadline) const;
  Result<std::optional<FirstMessage>> first_message(const std::string& topic, std::int32_t partition,
                                                    const KafkaDeadline& deadline) const;
  Result<void> check_offsets(const std::string& topic, std::uint32_t partitions, milliseconds timeout) const;
  Result<void> write_identity(const std::string& topic, const TopicRequest& request,
                              const KafkaDeadline& deadline) const;
  Result<void> write(const std::string& topic, const std::string& key, std::string value,
                     const KafkaDeadline& deadline) const;
  // Returns the settings of a usable topic, after making it sync if it has one replica.
  Result<KafkaTopicSettings> prepare_settings(const std::string& topic, const FoundTopic& found,
                                              const KafkaDeadline& deadline) const;
  Result<void> write_to_catalog(const FoundTopic& found, const std::string& key, std::string value,
                                const KafkaDeadline& deadline) const;
  Result<FoundTopic> find_or_make_catalog(std::uint32_t replication_factor,
                                          const KafkaDeadline& deadline) const;
  Result<void> add_to_catalog(const TopicRequest& request, KafkaJournalTopic& topic,
                              const KafkaDeadline& deadline) const;

  explicit State(KafkaClientOptions from)
      : options(std::move(from)), connections(options.bootstrap_servers) {}

  const KafkaClientOptions options;
  mutable KafkaConnections connections;
  mutable std::recursive_mutex write_mutex;  // its holder takes all delivery reports
  std::mutex catalog_mutex;                  // a client can fetch a partition only once at a time
  mutable std::mutex seen_mutex;
  mutable std::set<std::string> seen;  // the topics that the last request for each has found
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
  if (const std::unique_lock lock(write_mutex, std::try_to_lock); lock) connections.take_all(reports.get());
  connections.take_all(errors.get());
  return error(ErrorCode::unreachable, "the journal {}: {}", what, connections.no_answer());
}

Result<FoundTopic> KafkaAdmin::State::find(const std::string& topic, const KafkaDeadline& deadline) const {
  // A known topic is requested alone, so that the cost does not grow with the Kafka cluster.
  std::unique_lock lock(seen_mutex);
  const auto scope = seen.erase(topic) > 0 ? MetadataScope::one_topic : MetadataScope::all_topics;
  lock.unlock();
  auto found = find_topic(consumer.get(), scope, topic, deadline);
  // In the list of all topics, one that the client may not see is missing instead.
  if (!found && found.error().code == RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED) return FoundTopic{};
  if (!found) return failure(found.error().code, "topic " + topic);
  lock.lock();
  if (found.value().partitions > 0) seen.insert(topic);
  connections.answered(found.value().broker);
  return std::move(found).value();
}

Result<FoundTopic> KafkaAdmin::State::make(const std::string& topic, const TopicRequest& request,
                                           const KafkaDeadline& deadline) const {
  const NewKafkaTopic wanted = new_journal_topic(topic, request.shards, request.replication_factor);
  const auto created = create_topic(producer.get(), wanted, deadline);
  while (created) {
    SHOAL_TRY(found, find(topic, deadline));
    if (found.partitions > 0 || deadline.passed()) return found;
    back_off(consumer.get(), deadline);
  }
  const auto& [code, detail] = created.error();
  if (code == RD_KAFKA_RESP_ERR__INVALID_ARG)
    return error(ErrorCode::refused, "the journal topic {}: {}", topic, detail);
  Error refusal = failure(code, fmt::format("topic {} cannot be created", topic), detail.c_str(), "Create");
  if (code == RD_KAFKA_RESP_ERR_POLICY_VIOLATION || code == RD_KAFKA_RESP_ERR_INVALID_CONFIG) {
    refusal.message += ": have the brokers' policy changed";
  } else if (refusal.code != ErrorCode::refused) {
    return refusal;
  }
  refusal.message += fmt::format(", or have the topic created with {} partitions", request.shards);
  for (const auto& [name, value] : new_topic_settings())
    refusal.message += fmt::format(", {}={}", name, value);
  refusal.message += "; either way, the host needs Read, Write, Delete and DescribeConfigs on it";
  return refusal;
}

Result<DescribedTopic> KafkaAdmin::State::settings(const std::string& topic,
                                                   const KafkaDeadline& deadline) const {
  auto found = describe_topic(producer.get(), topic, deadline);
  if (found) return std::move(found).value();
  return failure(found.error().code, fmt::format("topic {} (settings)", topic), found.error().detail.c_str(),
                 "DescribeConfigs");
}

// An operator's own value stays. If the change is not permitted, `warnings_of` says so.
Result<KafkaTopicSettings> KafkaAdmin::State::prepare_settings(const std::string& topic,
                                                               const FoundTopic& found,
                                                               const KafkaDeadline& deadline) const {
  SHOAL_TRY(described, settings(topic, deadline));
  SHOAL_TRYV(check_topic_settings(topic, described.all));
  if (found.replicas != 1 || !described.all.contains(flush_setting) ||
      !described.own.emplace(flush_setting, "1").second)
    return described.all;
  const auto altered = alter_topic(producer.get(), topic, described.own, deadline);
  if (altered) described.all[flush_setting] = "1";
  if (!altered && is_without_answer(altered.error().code))
    return failure(altered.error().code, "topic " + topic);
  return described.all;
}

// --- Which journal it is --------------------------------------------------------------------------

Result<std::vector<std::int64_t>> KafkaAdmin::State::ends_of(const std::string& topic, std::int32_t first,
                                                             std::uint32_t count, std::int64_t which,
                                                             const KafkaDeadline& deadline) const {
  std::vector<OffsetQuery> queries;
  for (std::int32_t i = 0; std::cmp_less(i, count); ++i) queries.push_back({topic, first + i, which});
  const ListedOffsets listed = list_offsets(consumer.get(), queries, OffsetRetries::until_deadline, deadline);
  if (!listed) return failure(listed.error().code, "topic " + topic);
  std::vector<std::int64_t> ends;
  for (const auto& [offset, code] : listed.value()) {
    if (!offset) return failure(code, "topic " + topic);
    ends.push_back(offset->value);
  }
  return ends;
}

Result<FirstMessages> KafkaAdmin::State::first_messages(const std::string& topic, const LogStarts& starts,
                                                        const KafkaDeadline& deadline) const {
  return read_first_messages(consumer.get(), topic, starts, deadline,
                             [&](rd_kafka_resp_err_t code) { return failure(code, "topic " + topic); });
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
  LogStarts group;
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
  return write(topic, std::string(kafka_key_of(bytes)), bytes, deadline);
}

Result<void> KafkaAdmin::State::write(const std::string& topic, const std::string& key, std::string value,
                                      const KafkaDeadline& deadline) const {
  const KafkaTopicHandle handle(rd_kafka_topic_new(producer.get(), topic.c_str(), nullptr));
  const std::lock_guard lock(write_mutex);
  if (rd_kafka_produce(handle.get(), 0, RD_KAFKA_MSG_F_COPY, value.data(), value.size(), key.data(),
                       key.size(), nullptr) != 0) {
    return failure(rd_kafka_last_error(), "topic " + topic, nullptr, "Write");
  }
  while (!deadline.passed()) {
    const KafkaEventHandle event(rd_kafka_queue_poll(reports.get(), deadline.left_ms()));
    if (event) connections.take(event.get());
    if (!event || rd_kafka_event_type(event.get()) != RD_KAFKA_EVENT_DR) continue;
    // The report of an earlier write that has timed out may come first.
    while (const rd_kafka_message_t* message = rd_kafka_event_message_next(event.get())) {
      if (std::string_view(static_cast<const char*>(message->key), message->key_len) != key) continue;
      if (message->err == RD_KAFKA_RESP_ERR_NO_ERROR) return success();
      return failure(message->err, "topic " + topic, nullptr, "Write");
    }
  }
  return failure(RD_KAFKA_RESP_ERR__TIMED_OUT, "topic " + topic);
}

Result<FoundTopic> KafkaAdmin::State::find_or_make_catalog(std::uint32_t replication_factor,
                                                           const KafkaDeadline& deadline) const {
  const std::string name = options.topic_prefix + catalog_type;
  SHOAL_TRY(found, find(name, deadline));
  if (found.partitions > 0) return found;
  return make(name, {catalog_type, 1, replication_factor}, deadline);
}

Result<void> KafkaAdmin::State::write_to_catalog(const FoundTopic& found, const std::string& key,
                                                 std::string value, const KafkaDeadline& deadline) const {
  const std::string name = options.topic_prefix + catalog_type;
  SHOAL_TRYV(ends_of(name, 0, 1, RD_KAFKA_OFFSET_END, deadline));  // waits for a leader
  SHOAL_TRYV(prepare_settings(name, found, deadline));
  return write(name, key, std::move(value), deadline);
}

// A host that may not create the catalog's topic runs without it, and warns.
Result<void> KafkaAdmin::State::add_to_catalog(const TopicRequest& request, KafkaJournalTopic& topic,
                                               const KafkaDeadline& deadline) const {
  const auto found = find_or_make_catalog(request.replication_factor, deadline);
  if (found) {
    return write_to_catalog(found.value(), request.type,
                            catalog_record(CatalogEntry{topic.journal, request.writer}), deadline);
  }
  if (found.error().code != ErrorCode::refused) return found.error();
  topic.warnings.push_back(
      fmt::format("a starting host cannot notice if the log of type {} is lost or abandoned, because {}",
                  request.type, found.error().message));
  return success();
}

Result<void> KafkaAdmin::write_note(const std::string& name, std::int64_t value,
                                    std::uint32_t replication_factor, milliseconds timeout) {
  const KafkaDeadline deadline(timeout);
  SHOAL_TRY(found, state_->find_or_make_catalog(replication_factor, deadline));
  return state_->write_to_catalog(found, name, note_record(value), deadline);
}

Result<KafkaCatalog> KafkaAdmin::catalog(milliseconds timeout, Notes* notes) {
  const KafkaDeadline deadline(timeout);
  const std::string topic = state_->options.topic_prefix + catalog_type;
  KafkaCatalog entries;
  SHOAL_TRY(found, state_->find(topic, deadline));
  if (found.partitions == 0) return entries;
  SHOAL_TRY(ends, state_->ends_of(topic, 0, 1, RD_KAFKA_OFFSET_END, deadline));
  if (ends.front() == 0) return entries;
  const std::lock_guard lock(state_->catalog_mutex);
  PartitionScans scans(state_->consumer.get());
  if (const auto started = scans.start(topic, 0, RD_KAFKA_OFFSET_BEGINNING); !started)
    return state_->failure(started.error().code, "topic " + topic);
  while (const auto fetched = scans.next(deadline)) {
    const rd_kafka_message_t& record = *fetched->message;
    if (record.err == RD_KAFKA_RESP_ERR__PARTITION_EOF) return entries;
    if (record.err != RD_KAFKA_RESP_ERR_NO_ERROR) return state_->failure(record.err, "topic " + topic);
    const std::string key(std::string_view(static_cast<const char*>(record.key), record.key_len));
    const std::string_view value(static_cast<const char*>(record.payload), record.len);
    if (notes != nullptr) apply_note_record(*notes, key, value);
    apply_catalog_record(entries, key, value);
  }
  return state_->failure(RD_KAFKA_RESP_ERR__TIMED_OUT, "topic " + topic);
}

// The catalog is read first and written last, so it lists only topics that have their identity.
Result<KafkaJournalTopic> KafkaAdmin::prepare(const TopicRequest& request, milliseconds timeout) {
  const bool is_internal = is_internal_type(request.type);
  const bool is_listed = holds_user_data(request.type);
  SHOAL_TRY(entries,
            !is_listed || request.is_for_import ? Result<KafkaCatalog>(KafkaCatalog{}) : catalog(timeout));
  const auto listed = entries.find(request.type);
  KafkaDeadline deadline(timeout);
  const std::string topic = state_->options.topic_prefix + request.type;
  const std::string import_topic = state_->options.topic_prefix + import_type;
  SHOAL_TRY(found, state_->find(topic, deadline));
  SHOAL_TRY(mark, request.is_for_import ? FoundTopic{} : state_->find(import_topic, deadline));
  if (mark.partitions > 0) return unfinished_import(ErrorCode::refused, "the topic " + import_topic);
  if (listed != entries.end()) {
    SHOAL_TRY(state, check(request.type, listed->second.journal, timeout));
    if (state != KafkaTopicState::intact)
      return lost_topic(state_->options.topic_prefix, request.type, state);
    deadline = KafkaDeadline(timeout);
  }
  if (found.partitions == 0) {
    SHOAL_TRY(made, state_->make(topic, request, deadline));
    found = made;
  }
  if (found.partitions != request.shards && is_internal) {
    return error(ErrorCode::refused,
                 "the journal topic {} has {} partitions, but needs {}: stop all hosts of this journal, and "
                 "delete only this topic, which holds no entities",
                 topic, found.partitions, request.shards);
  }
  if (found.partitions != request.shards) {
    return error(ErrorCode::refused,
                 "the journal topic {0} has {1} partitions, but type {2} has {3} shards: set "
                 "types.{2}.shards, or, if the topic is another service's, give this one its own "
                 "journal.kafka_topic_prefix",
                 topic, found.partitions, request.writer.type_of(request.type), request.shards);
  }
  SHOAL_TRY(settings, state_->prepare_settings(topic, found, deadline));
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
  KafkaJournalTopic prepared{first->head.journal, warnings_of(topic, settings, found.replicas)};
  if (is_listed && !has_entry(entries, request.type, {prepared.journal, request.writer}))
    SHOAL_TRYV(state_->add_to_catalog(request, prepared, KafkaDeadline(timeout)));
  return prepared;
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
  const auto set = alter_topic(state_->producer.get(), topic, settings.own, deadline);
  if (set) return changed;
  const Error why = state_->failure(set.error().code, fmt::format("topic {} (settings)", topic),
                                    set.error().detail.c_str(), "AlterConfigs");
  if (why.code == ErrorCode::unreachable) return why;
  return error(ErrorCode::refused, "{}; the host could not change it: {}",
               check_topic_settings(topic, settings.all).error().message, why.message);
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
  ShardsByType all;
  for (const auto& [type, count] : shards) {
    for (std::uint32_t shard = 0; shard < count; ++shard) all[type].emplace(shard);
  }
  return ends_of_shards(all, timeout);
}

Result<KafkaEnds> KafkaAdmin::ends_of_shards(const ShardsByType& shards, milliseconds timeout) {
  std::vector<OffsetQuery> queries;
  for (const auto& [type, of_type] : shards) {
    for (const ShardId shard : of_type)
      queries.push_back({state_->options.topic_prefix + type, static_cast<std::int32_t>(shard.value)});
  }
  const ListedOffsets listed = list_offsets_once(state_->consumer.get(), queries, KafkaDeadline(timeout));
  if (!listed) return state_->failure(listed.error().code, "topics");
  KafkaEnds found;
  auto next = listed.value().begin();
  for (const auto& [type, of_type] : shards) {
    for (const ShardId shard : of_type) {
      if (const std::optional<Offset> end = (next++)->offset) found[{type_number(type), shard}] = *end;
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
    if (found.partitions > 0) continue;
    SHOAL_TRY(entries, catalog(timeout));
    if (!entries.contains(type)) return success();
    return state_->write(state_->options.topic_prefix + catalog_type, type, catalog_record(std::nullopt),
                         KafkaDeadline(timeout));
  }
  return state_->failure(RD_KAFKA_RESP_ERR__TIMED_OUT, what);
}

}  // namespace shoal::journal
