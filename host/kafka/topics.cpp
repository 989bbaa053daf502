#include "host/kafka/topics.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <set>
#include <utility>

#include "host/kafka/broker_error.hpp"
#include "host/kafka/handle_config.hpp"
#include "host/kafka/handles.hpp"
#include "host/kafka/topic_name.hpp"
#include "journal/kafka/kafka_connections.hpp"
#include "journal/kafka/kafka_requests.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::kafka {

namespace {

using Deadline = journal::KafkaDeadline;
using journal::MetadataScope;
using journal::OffsetQuery;
using std::chrono::milliseconds;

// The timeout of the first attempt to fetch a group's offsets.
constexpr milliseconds first_handle_timeout{300};

constexpr const char* no_coordinator =
    "the group coordinator did not respond in time; check that at least offsets.topic.replication.factor "
    "brokers are running";

Error topic_error(rd_kafka_resp_err_t code, const std::string& topic, std::string_view detail = {}) {
  return broker_error(code, fmt::format("topic {}", topic), detail);
}

std::vector<Setting> topic_defaults(const std::string& client_id) { return {{"client.id", client_id}}; }

PartitionListHandle list_of(std::span<const TopicPartition> partitions) {
  PartitionListHandle list(rd_kafka_topic_partition_list_new(static_cast<int>(partitions.size())));
  for (const TopicPartition& one : partitions) {
    rd_kafka_topic_partition_list_add(list.get(), one.topic.c_str(), one.partition.value);
  }
  return list;
}

std::vector<OffsetQuery> queries_of(std::span<const TopicPartition> partitions, std::int64_t time_ms) {
  std::vector<OffsetQuery> queries;
  for (const auto& [topic, partition] : partitions) queries.push_back({topic, partition.value, time_ms});
  return queries;
}

Error request_error(rd_kafka_resp_err_t code, const std::string& what, std::string_view detail,
                    const journal::KafkaConnections& connections) {
  if (!journal::is_without_answer(code)) return broker_error(code, what, detail);
  return error(ErrorCode::unreachable, what + ": " + connections.no_answer());
}

}  // namespace

struct TopicClient::State {
  // A consumer that only fetches a group's offsets. The admin request for those would keep asking the former
  // coordinator after the group has moved to another broker.
  struct GroupHandle {
    explicit GroupHandle(const config::Kafka& kafka) : connections(kafka.bootstrap_servers) {}

    journal::KafkaConnections connections;
    ClientHandle client;
  };

  config::Kafka kafka;
  std::string client_id;
  std::set<std::string> seen;  // topics that exist, as far as this client knows
  mutable journal::KafkaConnections connections;
  ClientHandle client;
  // By group and isolation level. A handle is kept until a request fails, because each new one must log in,
  // and with OIDC request a token.
  mutable std::map<std::pair<std::string, std::string>, std::unique_ptr<GroupHandle>> groups;
  std::unique_ptr<State> uncommitted;  // a second client with that isolation level, created on first use

  explicit State(const config::Kafka& from) : kafka(from), connections(from.bootstrap_servers) {}

  static Result<std::unique_ptr<State>> connect(const config::Kafka& kafka, const std::string& client_id,
                                                std::vector<Setting> fixed);
  Error failure(rd_kafka_resp_err_t code, const std::string& what, std::string_view detail = {}) const;
  void answered(std::string_view broker) const;
  Result<std::uint32_t> count(const std::string& topic, const Deadline& deadline);
  Result<void> wait_until_seen(const std::string& topic, const Deadline& deadline);
  Result<std::vector<GroupOffset>> committed(const std::string& group,
                                             std::span<const TopicPartition> partitions,
                                             const Deadline& deadline) const;
  Result<std::vector<GroupOffset>> fetch_committed(const std::string& group,
                                                   std::span<const TopicPartition> partitions, int timeout_ms,
                                                   const std::string& isolation = "read_committed") const;
  Result<std::vector<std::optional<Offset>>> listed(std::span<const OffsetQuery> queries,
                                                    const Deadline& deadline) const;
  // `which` is RD_KAFKA_OFFSET_BEGINNING or RD_KAFKA_OFFSET_END.
  Result<std::vector<Offset>> bounds(std::span<const TopicPartition> partitions, std::int64_t which,
                                     const Deadline& deadline) const;
  Result<std::vector<Offset>> without_commit(const StartQuestion& question,
                                             std::span<const TopicPartition> partitions,
                                             const Deadline& deadline) const;
};

TopicClient::TopicClient(std::unique_ptr<State> state) : state_(std::move(state)) {}
TopicClient::~TopicClient() = default;

Result<std::unique_ptr<TopicClient>> TopicClient::create(const config::Kafka& kafka,
                                                         const std::string& client_id) {
  SHOAL_TRY(state, State::connect(kafka, client_id, {}));
  return std::unique_ptr<TopicClient>(new TopicClient(std::move(state)));
}

Result<std::unique_ptr<TopicClient::State>> TopicClient::State::connect(const config::Kafka& kafka,
                                                                        const std::string& client_id,
                                                                        std::vector<Setting> fixed) {
  auto state = std::make_unique<State>(kafka);
  state->client_id = client_id;
  // A consumer handle is used, because a producer's metadata requests auto-create topics.
  fixed.push_back({"allow.auto.create.topics", "false"});
  SHOAL_TRY(conf, make_conf(ClientKind::consumer, kafka, topic_defaults(client_id), fixed));
  state->connections.listen(conf.get());
  SHOAL_TRY(client, make_client(ClientKind::consumer, kafka, std::move(conf)));
  state->client = std::move(client);
  return state;
}

// A known topic is requested alone, so that the cost does not grow with the cluster.
Result<std::uint32_t> TopicClient::State::count(const std::string& topic, const Deadline& deadline) {
  const auto scope = seen.contains(topic) ? MetadataScope::one_topic : MetadataScope::all_topics;
  const auto found = journal::find_topic(client.get(), scope, topic, deadline);
  if (!found) return failure(found.error().code, fmt::format("topic {}", topic));
  answered(found.value().broker);
  if (found.value().partitions == 0) {
    seen.erase(topic);
    return topic_error(RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART, topic,
                       "it does not exist, or this client is not authorized to see it, which takes the ACL "
                       "operation Read for a source and Write for an output");
  }
  seen.insert(topic);
  return found.value().partitions;
}

// Builds the error of a request, including the connection errors that librdkafka has reported meanwhile.
Error TopicClient::State::failure(rd_kafka_resp_err_t code, const std::string& what,
                                  std::string_view detail) const {
  static_cast<void>(rd_kafka_poll(client.get(), 0));
  return request_error(code, what, detail, connections);
}

void TopicClient::State::answered(std::string_view broker) const {
  static_cast<void>(rd_kafka_poll(client.get(), 0));
  connections.answered(broker);
}

Result<std::uint32_t> TopicClient::partition_count(const std::string& topic, milliseconds timeout) {
  SHOAL_TRYV(check_topic_name(topic));
  return state_->count(topic, Deadline(timeout));
}

// Requests the topic's metadata as a producer.
Result<void> TopicClient::request_auto_creation(const std::string& topic, milliseconds timeout) {
  SHOAL_TRY(conf, make_conf(ClientKind::producer, state_->kafka, topic_defaults(state_->client_id), {}));
  SHOAL_TRY(producer, make_client(ClientKind::producer, state_->kafka, std::move(conf)));
  const auto metadata =
      journal::fetch_metadata(producer.get(), MetadataScope::one_topic, topic, Deadline(timeout));
  if (!metadata) return topic_error(metadata.error().code, topic);
  return success();
}

Result<void> TopicClient::State::wait_until_seen(const std::string& topic, const Deadline& deadline) {
  for (;;) {
    const auto exists = count(topic, deadline);
    if (exists) return success();
    if (exists.error().code != ErrorCode::not_found || deadline.passed()) return exists.error();
    journal::back_off(client.get(), deadline);
  }
}

Result<void> TopicClient::create_topic(const journal::NewKafkaTopic& wanted, milliseconds timeout) {
  const std::string& topic = wanted.name;
  const Deadline deadline(timeout);
  SHOAL_TRYV(check_topic_name(topic));
  const auto existing = state_->count(topic, deadline);
  if (existing) return success();
  if (existing.error().code != ErrorCode::not_found) return existing.error();
  if (!journal::find_controller(state_->client.get(), deadline)) {
    if (deadline.passed()) return state_->failure(RD_KAFKA_RESP_ERR__TIMED_OUT, "topic " + topic);
    SHOAL_TRYV(request_auto_creation(topic, milliseconds(deadline.left_ms())));
    return state_->wait_until_seen(topic, deadline);
  }
  const auto created = journal::create_topic(state_->client.get(), wanted, deadline);
  if (created) return state_->wait_until_seen(topic, deadline);
  const auto& [code, detail] = created.error();
  const std::string what = fmt::format("topic {} cannot be created", topic);
  return journal::is_without_answer(code) ? state_->failure(code, what)
                                          : broker_error(code, what, detail, "Create");
}

Result<Retention> TopicClient::retention(const std::string& topic, milliseconds timeout) {
  const Deadline deadline(timeout);
  if (!journal::find_controller(state_->client.get(), deadline) && !deadline.passed()) return Retention{};
  auto described = journal::describe_topic(state_->client.get(), topic, deadline);
  if (!described) return state_->failure(described.error().code, fmt::format("topic {}", topic));
  auto& settings = described.value().all;
  Retention found{.replaces_timestamps = settings["message.timestamp.type"] == "LogAppendTime"};
  if (settings["cleanup.policy"] == "compact") return found;
  const auto retention_ms = parse_number<std::int64_t>(settings["retention.ms"]);
  if (!retention_ms) return error(ErrorCode::failed, "topic {}: the broker reports no retention.ms", topic);
  if (*retention_ms >= 0) found.age_max = milliseconds(*retention_ms);
  return found;
}

// A handle that finds no group coordinator retries only after a second. If no group has ever committed, the
// broker is still creating its offsets topic, and a second handle gets the answer sooner.
Result<std::vector<GroupOffset>> TopicClient::State::committed(const std::string& group,
                                                               std::span<const TopicPartition> partitions,
                                                               const Deadline& deadline) const {
  auto known = fetch_committed(group, partitions,
                               std::min(deadline.left_ms(), static_cast<int>(first_handle_timeout.count())));
  if (known || known.error().code != ErrorCode::unreachable || deadline.passed()) return known;
  known = fetch_committed(group, partitions, deadline.left_ms());
  if (known || known.error().code != ErrorCode::unreachable) return known;
  // With read_committed, a request for offsets in an open transaction blocks until the transaction ends. A
  // successful read_uncommitted request identifies that case.
  const int short_ms = static_cast<int>(first_handle_timeout.count());
  if (!fetch_committed(group, partitions, short_ms, "read_uncommitted")) return known;
  return error(ErrorCode::unreachable,
               "group {}: an open transaction locks its offsets of topic {}: wait until Kafka aborts it "
               "after the producer's transaction.timeout.ms, or abort it with kafka-transactions.sh",
               group, partitions.front().topic);
}

Result<std::vector<GroupOffset>> TopicClient::State::fetch_committed(
    const std::string& group, std::span<const TopicPartition> partitions, int timeout_ms,
    const std::string& isolation) const {
  std::unique_ptr<GroupHandle> handle = std::move(groups[{group, isolation}]);
  if (!handle) {
    const std::vector<Setting> fixed{
        {"group.id", group}, {"enable.auto.commit", "false"}, {"isolation.level", isolation}};
    SHOAL_TRY(conf, make_conf(ClientKind::consumer, kafka, topic_defaults(client_id), fixed));
    handle = std::make_unique<GroupHandle>(kafka);
    handle->connections.listen(conf.get());
    SHOAL_TRY(made, make_client(ClientKind::consumer, kafka, std::move(conf)));
    handle->client = std::move(made);
  }
  const ClientHandle& member = handle->client;
  const PartitionListHandle asked = list_of(partitions);
  const std::string what =
      fmt::format("group {}: fetching its committed offsets of topic {}", group, partitions.front().topic);
  const auto code = rd_kafka_committed(member.get(), asked.get(), std::max(timeout_ms, 1));
  static_cast<void>(rd_kafka_poll(member.get(), 0));
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) {
    // If the broker rejects the coordinator lookup, the request just times out and the error arrives on the
    // consumer's queue.
    while (const MessageHandle polled{rd_kafka_consumer_poll(member.get(), 0)}) {
      if (!journal::is_without_answer(polled->err)) return broker_error(polled->err, what);
    }
    if (!journal::is_without_answer(code)) return broker_error(code, what);
    const std::string known = handle->connections.failure();
    return error(ErrorCode::unreachable, what + ": " + (known.empty() ? no_coordinator : known));
  }
  std::vector<GroupOffset> offsets;
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    const rd_kafka_topic_partition_t& entry = asked->elems[i];
    if (entry.err != RD_KAFKA_RESP_ERR_NO_ERROR) return broker_error(entry.err, what);
    GroupOffset offset;
    if (entry.offset >= 0) offset.next = Offset{entry.offset};
    if (entry.metadata != nullptr)
      offset.note = {static_cast<const char*>(entry.metadata), entry.metadata_size};
    offsets.push_back(std::move(offset));
  }
  groups[{group, isolation}] = std::move(handle);
  return offsets;
}

// Fails if any partition does, so nullopt means that no record is as recent as the query's time.
Result<std::vector<std::optional<Offset>>> TopicClient::State::listed(std::span<const OffsetQuery> queries,
                                                                      const Deadline& deadline) const {
  const auto found = journal::list_offsets(client.get(), queries, journal::OffsetRetries::one, deadline);
  if (!found && queries.size() > 1)
    return failure(found.error().code, fmt::format("topic {}: listing its offsets", queries.front().topic));
  std::vector<std::optional<Offset>> offsets;
  for (std::size_t i = 0; i < queries.size(); ++i) {
    const rd_kafka_resp_err_t code = found ? found.value()[i].error : found.error().code;
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
      return failure(code, fmt::format("topic {} partition {}", queries[i].topic, queries[i].partition));
    offsets.push_back(found.value()[i].offset);
  }
  return offsets;
}

Result<std::vector<Offset>> TopicClient::State::bounds(std::span<const TopicPartition> partitions,
                                                       std::int64_t which, const Deadline& deadline) const {
  SHOAL_TRY(found, listed(queries_of(partitions, which), deadline));
  std::vector<Offset> offsets;
  for (const std::optional<Offset>& offset : found) offsets.push_back(*offset);
  return offsets;
}

// The start is fetched first, so that it cannot have passed the end.
Result<Watermarks> TopicClient::watermarks(const std::string& topic, Partition partition,
                                           milliseconds timeout) {
  const Deadline deadline(timeout);
  const TopicPartition one{topic, partition};
  SHOAL_TRY(low, state_->bounds({&one, 1}, RD_KAFKA_OFFSET_BEGINNING, deadline));
  SHOAL_TRY(high, state_->bounds({&one, 1}, RD_KAFKA_OFFSET_END, deadline));
  return Watermarks{low.front(), high.front()};
}

// Fetching the offsets first waits until the group has a coordinator.
Result<void> TopicClient::commit(const std::string& group, std::span<const TopicPartition> partitions,
                                 std::span<const Offset> offsets, const std::string& note,
                                 milliseconds timeout) {
  const Deadline deadline(timeout);
  SHOAL_TRYV(state_->committed(group, partitions, deadline));
  const std::vector<Setting> fixed{{"group.id", group}, {"enable.auto.commit", "false"}};
  SHOAL_TRY(conf, make_conf(ClientKind::consumer, state_->kafka, topic_defaults(state_->client_id), fixed));
  SHOAL_TRY(member, make_client(ClientKind::consumer, state_->kafka, std::move(conf)));
  const PartitionListHandle list = list_of(partitions);
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    rd_kafka_topic_partition_t& entry = list->elems[i];
    entry.offset = offsets[i].value;
    entry.metadata = rd_kafka_mem_malloc(member.get(), note.size() + 1);  // the list frees it
    entry.metadata_size = note.copy(static_cast<char*>(entry.metadata), note.size());
  }
  const std::string what = fmt::format("group {}: committing its offsets", group);
  const QueueHandle results(rd_kafka_queue_new(member.get()));
  auto code = rd_kafka_commit_queue(member.get(), list.get(), results.get(), nullptr, nullptr);
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return broker_error(code, what);
  const EventHandle event(rd_kafka_queue_poll(results.get(), deadline.left_ms()));
  if (!event) return error(ErrorCode::unreachable, what + ": " + no_coordinator);
  code = rd_kafka_event_error(event.get());
  const rd_kafka_topic_partition_list_t* outcomes = rd_kafka_event_topic_partition_list(event.get());
  for (int i = 0; outcomes != nullptr && i < outcomes->cnt && code == RD_KAFKA_RESP_ERR_NO_ERROR; ++i)
    code = outcomes->elems[i].err;
  if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return success();
  return broker_error(code, what, code == RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID ? "it still has members" : "");
}

std::string TopicClient::cluster_id(milliseconds timeout) {
  char* const text = rd_kafka_clusterid(state_->client.get(), static_cast<int>(timeout.count()));
  std::string id = text == nullptr ? "" : text;
  rd_kafka_mem_free(state_->client.get(), text);
  return id;
}

Result<std::vector<std::optional<Offset>>> TopicClient::first_since(const std::string& topic,
                                                                    std::span<const PartitionTime> times,
                                                                    milliseconds timeout) {
  std::vector<OffsetQuery> queries;
  for (const PartitionTime& time : times) queries.push_back({topic, time.partition.value, time.timestamp_ms});
  return state_->listed(queries, Deadline(timeout));
}

// The end offset is fetched before the timestamp lookup, so that a record written in between is not skipped.
Result<std::vector<Offset>> TopicClient::State::without_commit(const StartQuestion& question,
                                                               std::span<const TopicPartition> partitions,
                                                               const Deadline& deadline) const {
  const bool from_end = question.start == config::Start::latest || question.start == config::Start::time;
  SHOAL_TRY(starts, bounds(partitions, from_end ? RD_KAFKA_OFFSET_END : RD_KAFKA_OFFSET_BEGINNING, deadline));
  if (question.start != config::Start::time) return starts;
  const auto since = listed(queries_of(partitions, question.time_ms), deadline);
  if (!since) {
    return error(since.error().code, "looking up the offsets for the source's start time: {}",
                 since.error().message);
  }
  for (std::size_t i = 0; i < starts.size(); ++i) starts[i] = since.value()[i].value_or(starts[i]);
  return starts;
}

Result<std::vector<StartOffset>> TopicClient::start_offsets(const StartQuestion& question,
                                                            milliseconds timeout) {
  const Deadline deadline(timeout);
  std::vector<StartOffset> result;
  if (question.partitions.empty()) return result;
  std::vector<GroupOffset> committed(question.partitions.size());
  if (question.group) {
    SHOAL_TRY(known, state_->committed(*question.group, question.partitions, deadline));
    committed = std::move(known);
  }
  std::vector<TopicPartition> others;
  for (std::size_t i = 0; i < committed.size(); ++i) {
    const TopicPartition& one = question.partitions[i];
    const bool counts = question.start == config::Start::committed && committed[i].next;
    result.push_back(
        {one.partition, committed[i].next, committed[i].next.value_or(Offset{0}), committed[i].note});
    if (!counts) others.push_back(one);
  }
  SHOAL_TRY(starts, state_->without_commit(question, others, deadline));
  auto next = starts.begin();
  for (std::size_t i = 0; i < committed.size(); ++i) {
    const bool counts = question.start == config::Start::committed && committed[i].next;
    if (!counts) result[i].start = *next++;
  }
  return result;
}

Result<std::vector<GroupOffset>> TopicClient::committed(const std::string& group,
                                                        std::span<const TopicPartition> partitions,
                                                        milliseconds timeout) {
  return state_->committed(group, partitions, Deadline(timeout));
}

Result<std::vector<Offset>> TopicClient::ends(std::span<const TopicPartition> partitions,
                                              milliseconds timeout) {
  return state_->bounds(partitions, RD_KAFKA_OFFSET_END, Deadline(timeout));
}

Result<std::vector<Offset>> TopicClient::uncommitted_ends(std::span<const TopicPartition> partitions,
                                                          milliseconds timeout) {
  if (!state_->uncommitted) {
    SHOAL_TRY(state,
              State::connect(state_->kafka, state_->client_id, {{"isolation.level", "read_uncommitted"}}));
    state_->uncommitted = std::move(state);
  }
  static_cast<void>(rd_kafka_poll(state_->uncommitted->client.get(), 0));
  return state_->uncommitted->bounds(partitions, RD_KAFKA_OFFSET_END, Deadline(timeout));
}

Result<void> TopicClient::check_leader(const std::string& topic, Partition partition, milliseconds timeout) {
  const auto metadata =
      journal::fetch_metadata(state_->client.get(), MetadataScope::one_topic, topic, Deadline(timeout));
  if (!metadata) return state_->failure(metadata.error().code, fmt::format("topic {}", topic));
  for (const auto& one : journal::topics_of(*metadata.value())) {
    for (const auto& part : std::span(one.partitions, static_cast<std::size_t>(one.partition_cnt))) {
      if (part.id != partition.value || part.leader >= 0) continue;
      return topic_error(RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE,
                         fmt::format("{} partition {}", topic, partition.value),
                         "it has no leader, because the brokers with its replicas are down");
    }
  }
  return success();
}

Result<std::map<std::string, std::uint32_t>> TopicClient::topics(milliseconds timeout) {
  const auto metadata =
      journal::fetch_metadata(state_->client.get(), MetadataScope::all_topics, {}, Deadline(timeout));
  if (!metadata) return state_->failure(metadata.error().code, "listing the topics");
  state_->answered(metadata.value()->orig_broker_name);
  std::map<std::string, std::uint32_t> counts;
  for (const auto& topic : journal::topics_of(*metadata.value())) {
    if (topic.err != RD_KAFKA_RESP_ERR_NO_ERROR || topic.partition_cnt <= 0) continue;
    counts.emplace(topic.topic, static_cast<std::uint32_t>(topic.partition_cnt));
    state_->seen.insert(topic.topic);
  }
  return counts;
}

}  // namespace shoal::kafka
