#include "host/kafka/topics.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include "host/kafka/broker_error.hpp"
#include "host/kafka/handle_config.hpp"
#include "host/kafka/handles.hpp"
#include "host/kafka/topic_name.hpp"
#include "journal/kafka/kafka_connections.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::kafka {

namespace {

using Clock = std::chrono::steady_clock;
using std::chrono::milliseconds;

constexpr std::size_t error_text_bytes = 512;

// The retry interval while a topic's leaders are being elected.
constexpr milliseconds ask_again_after{100};

// The timeout of the first attempt to fetch a group's offsets.
constexpr milliseconds first_handle_timeout{300};

constexpr const char* no_coordinator =
    "the group coordinator did not respond in time; check that at least offsets.topic.replication.factor "
    "brokers are running";

class Deadline {
 public:
  explicit Deadline(milliseconds timeout) : end_(Clock::now() + timeout) {}
  int left_ms() const {
    const auto left = std::chrono::duration_cast<milliseconds>(end_ - Clock::now()).count();
    return static_cast<int>(std::max<std::int64_t>(left, 0));
  }
  bool passed() const { return left_ms() == 0; }

 private:
  Clock::time_point end_;
};

Error topic_error(rd_kafka_resp_err_t code, const std::string& topic, std::string_view detail = {}) {
  return broker_error(code, fmt::format("topic {}", topic), detail);
}

Error no_bounds(const std::string& topic) {
  return topic_error(RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE, topic,
                     "the broker did not return the start or end offset");
}

AdminOptionsHandle admin_options(rd_kafka_t* client, rd_kafka_admin_op_t operation,
                                 const Deadline& deadline) {
  AdminOptionsHandle options(rd_kafka_AdminOptions_new(client, operation));
  char text[error_text_bytes] = "";
  // Requires: at least 1 ms, otherwise librdkafka's default applies.
  rd_kafka_AdminOptions_set_request_timeout(options.get(), std::max(deadline.left_ms(), 1), text,
                                            sizeof(text));
  return options;
}

std::vector<Setting> topic_defaults(const std::string& client_id) { return {{"client.id", client_id}}; }

PartitionListHandle list_of(std::span<const TopicPartition> partitions) {
  PartitionListHandle list(rd_kafka_topic_partition_list_new(static_cast<int>(partitions.size())));
  for (const TopicPartition& one : partitions) {
    rd_kafka_topic_partition_list_add(list.get(), one.topic.c_str(), one.partition.value);
  }
  return list;
}

Error request_error(rd_kafka_resp_err_t code, const std::string& what, std::string_view detail,
                    const journal::KafkaConnections& connections) {
  if (!journal::is_without_answer(code)) return broker_error(code, what, detail);
  return error(ErrorCode::unreachable, what + ": " + connections.no_answer());
}

}  // namespace

struct TopicClient::State {
  config::Kafka kafka;
  std::string client_id;
  std::set<std::string> seen;  // topics that exist, as far as this client knows
  mutable journal::KafkaConnections connections;
  ClientHandle client;
  QueueHandle answers;

  explicit State(const config::Kafka& from) : kafka(from), connections(from.bootstrap_servers) {}

  Error failure(rd_kafka_resp_err_t code, const std::string& what, std::string_view detail = {}) const;
  void answered(const rd_kafka_metadata_t& metadata) const;
  Result<std::uint32_t> count(const std::string& topic, const Deadline& deadline);
  Result<void> wait_until_seen(const std::string& topic, const Deadline& deadline);
  void wait_before_asking_again(const Deadline& deadline) const;
  bool has_controller(const Deadline& deadline) const;
  Result<void> create_on_first_use(const std::string& topic, const Deadline& deadline);
  Result<std::vector<GroupOffset>> committed(const std::string& group,
                                             std::span<const TopicPartition> partitions,
                                             const Deadline& deadline) const;
  Result<std::vector<GroupOffset>> committed_by_new_handle(
      const std::string& group, std::span<const TopicPartition> partitions, int timeout_ms,
      const std::string& isolation = "read_committed") const;
  Result<std::vector<std::optional<Offset>>> listed(std::span<const TopicPartition> partitions,
                                                    std::span<const std::int64_t> times_ms,
                                                    const Deadline& deadline) const;
  Result<std::vector<Offset>> without_commit(const StartQuestion& question,
                                             std::span<const TopicPartition> partitions,
                                             const Deadline& deadline) const;
  Result<Watermarks> marks(const std::string& topic, Partition partition, const Deadline& deadline) const;
  Result<EventHandle> answer(const Deadline& deadline, const std::string& what) const;
};

TopicClient::TopicClient(std::unique_ptr<State> state) : state_(std::move(state)) {}
TopicClient::~TopicClient() = default;

Result<std::unique_ptr<TopicClient>> TopicClient::create(const config::Kafka& kafka,
                                                         const std::string& client_id) {
  auto state = std::make_unique<State>(kafka);
  state->client_id = client_id;
  // A consumer handle is used, because a producer's metadata requests auto-create topics.
  const std::vector<Setting> fixed{{"allow.auto.create.topics", "false"}};
  SHOAL_TRY(conf, make_conf(ClientKind::consumer, kafka, topic_defaults(client_id), fixed));
  state->connections.listen(conf.get());
  SHOAL_TRY(client, make_client(ClientKind::consumer, std::move(conf)));
  state->client = std::move(client);
  state->answers.reset(rd_kafka_queue_new(state->client.get()));
  return std::unique_ptr<TopicClient>(new TopicClient(std::move(state)));
}

// An unknown topic is looked up in the metadata of all topics, because a request for that topic alone makes
// the mock cluster and brokers before 0.11 create it. A known topic is requested alone, so that the cost does
// not grow with the cluster.
Result<std::uint32_t> TopicClient::State::count(const std::string& topic, const Deadline& deadline) {
  for (;;) {
    TopicHandle alone;
    if (seen.contains(topic)) alone.reset(rd_kafka_topic_new(client.get(), topic.c_str(), nullptr));
    const rd_kafka_metadata_t* found = nullptr;
    const auto code =
        rd_kafka_metadata(client.get(), alone ? 0 : 1, alone.get(), &found, std::max(deadline.left_ms(), 1));
    if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return failure(code, fmt::format("topic {}", topic));
    const MetadataHandle metadata(found);
    answered(*metadata);
    const std::span topics(metadata->topics, static_cast<std::size_t>(metadata->topic_cnt));
    const auto entry =
        std::find_if(topics.begin(), topics.end(),
                     [&topic](const rd_kafka_metadata_topic_t& one) { return one.topic == topic; });
    if (entry == topics.end() || entry->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART) {
      seen.erase(topic);
      return topic_error(RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART, topic,
                         "it does not exist, or this client is not authorized to see it, which takes the ACL "
                         "operation Read for a source and Write for an output");
    }
    if (entry->err == RD_KAFKA_RESP_ERR_NO_ERROR && entry->partition_cnt > 0) {
      seen.insert(topic);
      return static_cast<std::uint32_t>(entry->partition_cnt);
    }
    if (entry->err != RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE || deadline.passed()) {
      return topic_error(entry->err, topic);
    }
    wait_before_asking_again(deadline);
  }
}

// Builds the error of a request, including the connection errors that librdkafka has reported meanwhile.
Error TopicClient::State::failure(rd_kafka_resp_err_t code, const std::string& what,
                                  std::string_view detail) const {
  static_cast<void>(rd_kafka_poll(client.get(), 0));
  return request_error(code, what, detail, connections);
}

void TopicClient::State::answered(const rd_kafka_metadata_t& metadata) const {
  static_cast<void>(rd_kafka_poll(client.get(), 0));
  connections.answered(metadata.orig_broker_name);
}

// Waits by polling a queue to which nothing is ever written.
void TopicClient::State::wait_before_asking_again(const Deadline& deadline) const {
  const QueueHandle silent(rd_kafka_queue_new(client.get()));
  const EventHandle none(rd_kafka_queue_poll(
      silent.get(), std::min(deadline.left_ms(), static_cast<int>(ask_again_after.count()))));
}

Result<std::uint32_t> TopicClient::partition_count(const std::string& topic, milliseconds timeout) {
  SHOAL_TRYV(check_topic_name(topic));
  return state_->count(topic, Deadline(timeout));
}

Result<EventHandle> TopicClient::State::answer(const Deadline& deadline, const std::string& what) const {
  EventHandle event(rd_kafka_queue_poll(answers.get(), deadline.left_ms() + 1'000));
  if (!event) return failure(RD_KAFKA_RESP_ERR__TIMED_OUT, what);
  if (const auto code = rd_kafka_event_error(event.get()); code != RD_KAFKA_RESP_ERR_NO_ERROR) {
    return failure(code, what, rd_kafka_event_error_string(event.get()));
  }
  return event;
}

// The controller creates topics. The mock cluster reports a controller that is not one of its brokers, and
// librdkafka would wait for it until the deadline.
bool TopicClient::State::has_controller(const Deadline& deadline) const {
  const rd_kafka_metadata_t* found = nullptr;
  const auto code = rd_kafka_metadata(client.get(), 0, nullptr, &found, std::max(deadline.left_ms(), 1));
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return false;
  const MetadataHandle metadata(found);
  const std::int32_t controller = rd_kafka_controllerid(client.get(), deadline.left_ms());
  const std::span brokers(metadata->brokers, static_cast<std::size_t>(metadata->broker_cnt));
  return std::any_of(brokers.begin(), brokers.end(), [controller](const rd_kafka_metadata_broker_t& broker) {
    return broker.id == controller;
  });
}

// Requests the topic's metadata as a producer, which creates the topic if the cluster allows auto-creation.
Result<void> TopicClient::State::create_on_first_use(const std::string& topic, const Deadline& deadline) {
  SHOAL_TRY(conf, make_conf(ClientKind::producer, kafka, topic_defaults(client_id), {}));
  SHOAL_TRY(producer, make_client(ClientKind::producer, std::move(conf)));
  const TopicHandle handle(rd_kafka_topic_new(producer.get(), topic.c_str(), nullptr));
  const rd_kafka_metadata_t* found = nullptr;
  const auto code =
      rd_kafka_metadata(producer.get(), 0, handle.get(), &found, std::max(deadline.left_ms(), 1));
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return topic_error(code, topic);
  const MetadataHandle metadata(found);
  return wait_until_seen(topic, deadline);
}

// The brokers learn of a new topic a moment after it was created.
Result<void> TopicClient::State::wait_until_seen(const std::string& topic, const Deadline& deadline) {
  for (;;) {
    const auto exists = count(topic, deadline);
    if (exists) return success();
    if (exists.error().code != ErrorCode::not_found || deadline.passed()) return exists.error();
    wait_before_asking_again(deadline);
  }
}

Result<void> TopicClient::create_topic(const std::string& topic, std::uint32_t partition_count,
                                       milliseconds timeout) {
  const Deadline deadline(timeout);
  SHOAL_TRYV(check_topic_name(topic));
  const auto existing = state_->count(topic, deadline);
  if (existing) return success();
  if (existing.error().code != ErrorCode::not_found) return existing.error();
  if (!state_->has_controller(deadline)) return state_->create_on_first_use(topic, deadline);
  char text[error_text_bytes] = "";
  rd_kafka_NewTopic_t* made =
      rd_kafka_NewTopic_new(topic.c_str(), static_cast<int>(partition_count), -1, text, sizeof(text));
  if (made == nullptr) return error(ErrorCode::invalid_argument, "topic {}: {}", topic, text);
  const NewTopicHandle wanted(made);
  const auto options = admin_options(state_->client.get(), RD_KAFKA_ADMIN_OP_CREATETOPICS, deadline);
  rd_kafka_CreateTopics(state_->client.get(), &made, 1, options.get(), state_->answers.get());
  SHOAL_TRY(event, state_->answer(deadline, fmt::format("topic {} cannot be created", topic)));
  std::size_t count = 0;
  const auto* result = rd_kafka_event_CreateTopics_result(event.get());
  SHOAL_ASSERT(result != nullptr);
  const auto* const* topics = rd_kafka_CreateTopics_result_topics(result, &count);
  for (std::size_t i = 0; i < count; ++i) {
    const auto code = rd_kafka_topic_result_error(topics[i]);
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR || code == RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS) continue;
    const char* reason = rd_kafka_topic_result_error_string(topics[i]);
    return broker_error(code, fmt::format("topic {} cannot be created", topic),
                        reason == nullptr ? "" : reason, "Create");
  }
  return state_->wait_until_seen(topic, deadline);
}

// A handle that finds no group coordinator retries only after a second. If no group has ever committed, the
// broker is still creating its offsets topic, and a second handle gets the answer sooner.
Result<std::vector<GroupOffset>> TopicClient::State::committed(const std::string& group,
                                                               std::span<const TopicPartition> partitions,
                                                               const Deadline& deadline) const {
  auto known = committed_by_new_handle(
      group, partitions, std::min(deadline.left_ms(), static_cast<int>(first_handle_timeout.count())));
  if (known || known.error().code != ErrorCode::unreachable || deadline.passed()) return known;
  known = committed_by_new_handle(group, partitions, deadline.left_ms());
  if (known || known.error().code != ErrorCode::unreachable) return known;
  // With read_committed, a request for offsets in an open transaction blocks until the transaction ends. A
  // successful read_uncommitted request identifies that case.
  const int short_ms = static_cast<int>(first_handle_timeout.count());
  if (!committed_by_new_handle(group, partitions, short_ms, "read_uncommitted")) return known;
  return error(ErrorCode::unreachable,
               "group {}: an open transaction locks its offsets of topic {}: wait until Kafka aborts it "
               "after the producer's transaction.timeout.ms, or abort it with kafka-transactions.sh",
               group, partitions.front().topic);
}

// Uses a temporary consumer handle of the group. The admin request for a group's offsets is avoided, because
// it hits an assertion in librdkafka 2.0.2 and aborts the process if the broker disconnects before the
// request is sent.
Result<std::vector<GroupOffset>> TopicClient::State::committed_by_new_handle(
    const std::string& group, std::span<const TopicPartition> partitions, int timeout_ms,
    const std::string& isolation) const {
  const std::vector<Setting> fixed{
      {"group.id", group}, {"enable.auto.commit", "false"}, {"isolation.level", isolation}};
  SHOAL_TRY(conf, make_conf(ClientKind::consumer, kafka, topic_defaults(client_id), fixed));
  journal::KafkaConnections own(kafka.bootstrap_servers);
  own.listen(conf.get());
  SHOAL_TRY(member, make_client(ClientKind::consumer, std::move(conf)));
  const PartitionListHandle asked = list_of(partitions);
  const std::string what =
      fmt::format("group {}: fetching its committed offsets of topic {}", group, partitions.front().topic);
  const auto code = rd_kafka_committed(member.get(), asked.get(), std::max(timeout_ms, 1));
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) {
    static_cast<void>(rd_kafka_poll(member.get(), 0));
    // If the broker rejects the coordinator lookup, the request just times out and the error arrives on the
    // consumer's queue.
    while (const MessageHandle polled{rd_kafka_consumer_poll(member.get(), 0)}) {
      if (!journal::is_without_answer(polled->err)) return broker_error(polled->err, what);
    }
    if (!journal::is_without_answer(code)) return broker_error(code, what);
    const std::string known = own.failure();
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
  return offsets;
}

// Returns the offset of each partition's first record at or after its timestamp, or nullopt if there is no
// such record. One request is sent per broker. The timestamps -2 and -1 select the start and the end of the
// log.
Result<std::vector<std::optional<Offset>>> TopicClient::State::listed(
    std::span<const TopicPartition> partitions, std::span<const std::int64_t> times_ms,
    const Deadline& deadline) const {
  std::vector<std::optional<Offset>> offsets;
  if (partitions.empty()) return offsets;
  const PartitionListHandle asked = list_of(partitions);
  for (std::size_t i = 0; i < partitions.size(); ++i) asked->elems[i].offset = times_ms[i];
  const auto code = rd_kafka_offsets_for_times(client.get(), asked.get(), std::max(deadline.left_ms(), 1));
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) {
    return failure(code, fmt::format("topic {}: listing its offsets", partitions.front().topic));
  }
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    const rd_kafka_topic_partition_t& entry = asked->elems[i];
    if (entry.err != RD_KAFKA_RESP_ERR_NO_ERROR) {
      return failure(entry.err, fmt::format("topic {} partition {}", partitions[i].topic,
                                            partitions[i].partition.value));
    }
    offsets.push_back(entry.offset >= 0 ? std::optional(Offset{entry.offset}) : std::nullopt);
  }
  return offsets;
}

// librdkafka's watermark query is not used, because before 2.3 it exceeds its timeout.
Result<Watermarks> TopicClient::State::marks(const std::string& topic, Partition partition,
                                             const Deadline& deadline) const {
  const std::array<TopicPartition, 1> one{TopicPartition{topic, partition}};
  const std::array<std::int64_t, 1> beginning{RD_KAFKA_OFFSET_BEGINNING};
  const std::array<std::int64_t, 1> end{RD_KAFKA_OFFSET_END};
  SHOAL_TRY(low, listed(one, beginning, deadline));
  SHOAL_TRY(high, listed(one, end, deadline));
  if (!low[0] || !high[0]) return no_bounds(topic);
  return Watermarks{*low[0], *high[0]};
}

Result<Watermarks> TopicClient::watermarks(const std::string& topic, Partition partition,
                                           milliseconds timeout) {
  return state_->marks(topic, partition, Deadline(timeout));
}

Result<std::vector<std::optional<Offset>>> TopicClient::first_since(const std::string& topic,
                                                                    std::span<const PartitionTime> times,
                                                                    milliseconds timeout) {
  std::vector<TopicPartition> partitions;
  std::vector<std::int64_t> times_ms;
  for (const PartitionTime& time : times) {
    partitions.push_back({topic, time.partition});
    times_ms.push_back(time.timestamp_ms);
  }
  return state_->listed(partitions, times_ms, Deadline(timeout));
}

// The end offset is fetched before the timestamp lookup, so that a record written in between is read, not
// skipped.
Result<std::vector<Offset>> TopicClient::State::without_commit(const StartQuestion& question,
                                                               std::span<const TopicPartition> partitions,
                                                               const Deadline& deadline) const {
  const bool from_end = question.start == config::Start::latest || question.start == config::Start::time;
  const std::vector<std::int64_t> ends(partitions.size(),
                                       from_end ? RD_KAFKA_OFFSET_END : RD_KAFKA_OFFSET_BEGINNING);
  SHOAL_TRY(bounds, listed(partitions, ends, deadline));
  std::vector<std::optional<Offset>> since(partitions.size());
  if (question.start == config::Start::time) {
    const std::vector<std::int64_t> times(partitions.size(), question.time_ms);
    auto found = listed(partitions, times, deadline);
    if (!found) {
      Error named = found.error();
      named.message = fmt::format("looking up the offsets for the source's start time: {}", named.message);
      return named;
    }
    since = std::move(found).value();
  }
  std::vector<Offset> starts;
  for (std::size_t i = 0; i < partitions.size(); ++i) {
    if (!bounds[i]) return no_bounds(partitions[i].topic);
    starts.push_back(since[i].value_or(*bounds[i]));
  }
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
    result.push_back({one.partition, committed[i].next, committed[i].next.value_or(Offset{0})});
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

Result<std::vector<std::optional<Offset>>> TopicClient::ends(std::span<const TopicPartition> partitions,
                                                             milliseconds timeout) {
  const std::vector<std::int64_t> times(partitions.size(), RD_KAFKA_OFFSET_END);
  return state_->listed(partitions, times, Deadline(timeout));
}

Result<void> TopicClient::check_leader(const std::string& topic, Partition partition, milliseconds timeout) {
  const TopicHandle alone(rd_kafka_topic_new(state_->client.get(), topic.c_str(), nullptr));
  const rd_kafka_metadata_t* found = nullptr;
  const auto code =
      rd_kafka_metadata(state_->client.get(), 0, alone.get(), &found, static_cast<int>(timeout.count()));
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return state_->failure(code, fmt::format("topic {}", topic));
  const MetadataHandle metadata(found);
  for (const auto& one : std::span(metadata->topics, static_cast<std::size_t>(metadata->topic_cnt))) {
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
  const rd_kafka_metadata_t* found = nullptr;
  const auto code =
      rd_kafka_metadata(state_->client.get(), 1, nullptr, &found, static_cast<int>(timeout.count()));
  if (code != RD_KAFKA_RESP_ERR_NO_ERROR) return state_->failure(code, "listing the topics");
  const MetadataHandle metadata(found);
  state_->answered(*metadata);
  std::map<std::string, std::uint32_t> counts;
  for (const auto& topic : std::span(metadata->topics, static_cast<std::size_t>(metadata->topic_cnt))) {
    if (topic.err != RD_KAFKA_RESP_ERR_NO_ERROR || topic.partition_cnt <= 0) continue;
    counts.emplace(topic.topic, static_cast<std::uint32_t>(topic.partition_cnt));
    state_->seen.insert(topic.topic);
  }
  return counts;
}

}  // namespace shoal::kafka
