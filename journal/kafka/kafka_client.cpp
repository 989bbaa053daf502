#include "journal/kafka/kafka_client.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "journal/kafka/fetch_wait.hpp"
#include "journal/kafka/kafka_connections.hpp"
#include "journal/kafka/kafka_handles.hpp"
#include "journal/kafka/kafka_message.hpp"
#include "journal/kafka/missing_acl.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::journal {
namespace {

constexpr unsigned place_bits = 20;
constexpr std::size_t fetched_at_once = 64;
constexpr int deletions_at_once = 16;
constexpr int events_at_once = 256;
constexpr std::chrono::seconds away_after{2};
constexpr std::chrono::seconds deletion_retry_interval{15};
constexpr const char* bookmark_header = "bookmark";

// The tag is passed to librdkafka with the message, and is returned with the delivery report.
void* delivery_tag_of(KafkaPlace place, KafkaTicket ticket) {
  SHOAL_ASSERT(place.value < 1U << place_bits && ticket.value < std::uint64_t{1} << (64 - place_bits));
  return reinterpret_cast<void*>(ticket.value << place_bits | place.value);
}

KafkaPlace place_of(void* tag) {
  return KafkaPlace(
      static_cast<std::uint32_t>(reinterpret_cast<std::uint64_t>(tag) & ((1U << place_bits) - 1)));
}

KafkaTicket ticket_of(void* tag) { return KafkaTicket(reinterpret_cast<std::uint64_t>(tag) >> place_bits); }

}  // namespace

struct KafkaClient::State {
  struct Fetch {
    explicit Fetch(rd_kafka_t* client) : queue(rd_kafka_queue_new(client)) {}

    KafkaQueueHandle queue;
    std::deque<KafkaMessageHandle> taken;  // fetched but not yet delivered
    std::optional<Offset> next;            // empty: the start of the log
    Offset end{0};                         // the end of the log, as last reported
    FetchStall stall;
    bool is_held = false;
    std::uint64_t use = 0;  // distinguishes fetches of the same partition
  };
  struct Place {
    std::string topic;
    std::int32_t partition = 0;
    // The log's start offset after a deletion. The client's own cached start offset may have been deleted.
    std::int64_t beginning = RD_KAFKA_OFFSET_BEGINNING;
    bool awaits_deletion = false;  // the place is in `to_delete`
    KafkaTopicHandle to_read;
    std::optional<Fetch> fetch;
  };
  // Members that depend on a client are declared after it, so that they are destroyed first.
  struct Producer {
    KafkaHandle client;
    KafkaQueueHandle reports;
    std::map<std::string, KafkaTopicHandle> topics{};
  };
  struct Refused {
    KafkaPlace place;
    KafkaTicket ticket;
    std::size_t bytes;
    rd_kafka_resp_err_t code;
  };

  Result<void> add_producer();
  bool serve_refused(KafkaEvents& events);
  bool serve_producer(std::size_t index, KafkaEvents& events);
  void report(const rd_kafka_message_t& message, KafkaEvents& events);
  void check_clock(KafkaEvents& events);
  void check_stalls();
  void queue_deletion(KafkaPlace place);
  void request_deletions();
  void retry_deletions();
  bool serve_answers();
  std::string why_undeleted(KafkaPlace place) const;
  bool serve_fetch(KafkaPlace place, KafkaEvents& events);
  std::pair<Offset, Offset> bounds_of(const Place& place) const;
  bool is_in_gap(const Place& place, const rd_kafka_message_t& message) const;
  void hand_on(KafkaPlace place, const rd_kafka_message_t& message, KafkaEvents& events);
  void warn(const std::string& text) const { options.log(KafkaLogLevel::warning, text); }
  std::string named(const Place& place) const {
    return fmt::format("topic {} partition {}", place.topic, place.partition);
  }
  void wake_on(rd_kafka_queue_t* queue) {
    rd_kafka_queue_cb_event_enable(
        queue, [](rd_kafka_t*, void* self) { static_cast<State*>(self)->signal_more(); }, this);
  }
  // [any-thread]
  void set_more() {
    if (!has_more.exchange(true)) signalled_at = std::chrono::steady_clock::now();
  }
  // [any-thread]
  void signal_more() {
    set_more();
    wake();
  }

  State(KafkaClientOptions from, std::function<void()> wake_lane)
      : options(std::move(from)), wake(std::move(wake_lane)), connections(options.bootstrap_servers) {}

  const KafkaClientOptions options;
  const std::function<void()> wake;
  KafkaConnections connections;
  std::deque<Producer> producers;
  KafkaHandle consumer;
  KafkaQueueHandle consumer_errors;
  KafkaQueueHandle answers;  // to deletions
  std::deque<KafkaPlace> to_delete;
  std::vector<KafkaPlace> deleting;                     // in the request that is in flight
  std::map<KafkaPlace, rd_kafka_resp_err_t> undeleted;  // their last request has failed
  std::chrono::steady_clock::time_point deletions_retried_at;
  std::map<std::pair<std::string, ShardId>, KafkaPlace> known;
  std::vector<Place> places;
  std::set<std::string> fetched_topics;  // the consumer knows their leaders
  std::vector<Refused> refused;
  std::size_t under_way = 0;
  std::chrono::steady_clock::time_point waits_since;     // for the next delivery report
  std::chrono::steady_clock::time_point unpolled_since;  // the current poll's events are no older
  std::uint64_t uses = 0;
  std::vector<KafkaPlace> fetching;
  const rd_kafka_message_t* delivering = nullptr;
  std::atomic<bool> has_more{false};                                  // since the last poll
  std::atomic<std::chrono::steady_clock::time_point> signalled_at{};  // when `has_more` was set
};

Result<void> KafkaClient::State::add_producer() {
  SHOAL_TRY(made, make_kafka_producer(options));
  KafkaQueueHandle reports(rd_kafka_queue_get_main(made.get()));
  wake_on(reports.get());
  producers.push_back({std::move(made), std::move(reports)});
  set_more();  // for the events that have come before `wake_on`
  return success();
}

Result<std::unique_ptr<KafkaClient>> KafkaClient::create(KafkaClientOptions options,
                                                         std::function<void()> wake) {
  options.producer.emplace_back("statistics.interval.ms", "1000");  // drives the timeout checks
  auto state = std::make_unique<State>(std::move(options), std::move(wake));
  SHOAL_TRYV(state->add_producer());
  SHOAL_TRY(consumer, make_kafka_consumer(state->options));
  state->consumer = std::move(consumer);
  state->consumer_errors.reset(rd_kafka_queue_get_main(state->consumer.get()));
  state->answers.reset(rd_kafka_queue_new(state->consumer.get()));
  state->wake_on(state->answers.get());
  return std::unique_ptr<KafkaClient>(new KafkaClient(std::move(state)));
}

KafkaClient::KafkaClient(std::unique_ptr<State> state) : state_(std::move(state)) {}

KafkaClient::~KafkaClient() {
  while (!state_->fetching.empty()) stop(state_->fetching.back());
  for (const State::Producer& producer : state_->producers) {
    rd_kafka_queue_cb_event_enable(producer.reports.get(), nullptr, nullptr);
    rd_kafka_purge(producer.client.get(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT);
  }
  state_->producers.clear();
  rd_kafka_queue_cb_event_enable(state_->answers.get(), nullptr, nullptr);
  state_->places.clear();
}

KafkaPlace KafkaClient::open(const std::string& type, ShardId shard) {
  const KafkaPlace next(static_cast<std::uint32_t>(state_->places.size()));
  const auto [at, is_new] = state_->known.try_emplace({type, shard}, next);
  if (is_new) {
    State::Place place;
    place.topic = state_->options.topic_prefix + type;
    place.partition = static_cast<std::int32_t>(shard.value);
    state_->places.push_back(std::move(place));
  }
  return at->second;
}

// --- Writing --------------------------------------------------------------------------------------

// If another producer cannot be created, because the process lacks threads, the last one serves instead.
bool KafkaClient::produce(KafkaProducer producer, KafkaPlace place, KafkaTicket ticket,
                          std::string_view message, std::string_view bookmark) {
  while (producer.value >= state_->producers.size() && state_->add_producer()) continue;
  State::Producer& own =
      state_->producers[std::min<std::size_t>(producer.value, state_->producers.size() - 1)];
  const State::Place& at = state_->places[place.value];
  KafkaTopicHandle& topic = own.topics[at.topic];
  if (!topic) topic.reset(rd_kafka_topic_new(own.client.get(), at.topic.c_str(), nullptr));
  const std::string_view key = kafka_key_of(message);
  const rd_kafka_resp_err_t code = rd_kafka_producev(
      own.client.get(), RD_KAFKA_VTYPE_RKT, topic.get(), RD_KAFKA_VTYPE_PARTITION, at.partition,
      RD_KAFKA_VTYPE_MSGFLAGS, int{RD_KAFKA_MSG_F_COPY}, RD_KAFKA_VTYPE_VALUE, message.data(), message.size(),
      RD_KAFKA_VTYPE_KEY, key.data(), key.size(), RD_KAFKA_VTYPE_OPAQUE, delivery_tag_of(place, ticket),
      bookmark.empty() ? RD_KAFKA_VTYPE_END : RD_KAFKA_VTYPE_HEADER, bookmark_header, bookmark.data(),
      std::ssize(bookmark), RD_KAFKA_VTYPE_END);
  if (code == RD_KAFKA_RESP_ERR_NO_ERROR) {
    if (state_->under_way++ == 0) state_->waits_since = std::chrono::steady_clock::now();
    return true;
  }
  if (code == RD_KAFKA_RESP_ERR__QUEUE_FULL) return false;
  state_->refused.push_back({place, ticket, message.size(), code});
  state_->signal_more();
  return true;
}

void KafkaClient::State::report(const rd_kafka_message_t& message, KafkaEvents& events) {
  --under_way;
  waits_since = std::chrono::steady_clock::now();
  KafkaWritten outcome;
  outcome.place = place_of(message._private);
  outcome.ticket = ticket_of(message._private);
  outcome.bytes = message.len;
  outcome.is_acknowledged = message.err == RD_KAFKA_RESP_ERR_NO_ERROR;
  if (outcome.is_acknowledged && message.offset >= 0) outcome.offset = Offset(message.offset);
  const std::string reason =
      outcome.is_acknowledged ? "" : rd_kafka_err2str(message.err) + missing_acl(message.err, "Write");
  outcome.reason = reason;
  outcome.broker = rd_kafka_message_broker_id(&message);
  outcome.round_trip_ns = std::max<std::int64_t>(rd_kafka_message_latency(&message), 0) * 1'000;
  outcome.unpolled_ns = std::chrono::nanoseconds(waits_since - unpolled_since).count();
  events.written(outcome);
}

// Called once a second, when librdkafka reports its statistics.
void KafkaClient::State::check_clock(KafkaEvents& events) {
  connections.take_all(consumer_errors.get());
  check_stalls();
  retry_deletions();
  if (under_way == 0 || std::chrono::steady_clock::now() - waits_since < away_after) return;
  const std::string failure = connections.failure();
  events.broker_away(fmt::format("the journal is blocked: no broker at {} acknowledges its writes{}{}",
                                 options.bootstrap_servers, failure.empty() ? "" : ": ", failure));
}

bool KafkaClient::State::serve_refused(KafkaEvents& events) {
  const bool came = !refused.empty();
  for (const Refused& each : std::exchange(refused, {})) {
    events.written({each.place,
                    each.ticket,
                    each.bytes,
                    false,
                    {},
                    rd_kafka_err2str(each.code) + missing_acl(each.code, "Write")});
  }
  return came;
}

bool KafkaClient::State::serve_producer(std::size_t index, KafkaEvents& events) {
  bool came = false;
  for (int left = events_at_once; left > 0; --left) {
    const KafkaEventHandle event(rd_kafka_queue_poll(producers[index].reports.get(), 0));
    if (!event) break;
    came = true;
    const rd_kafka_event_type_t type = rd_kafka_event_type(event.get());
    if (type == RD_KAFKA_EVENT_ERROR) connections.take(event.get());
    if (type == RD_KAFKA_EVENT_STATS) check_clock(events);
    if (type != RD_KAFKA_EVENT_DR) continue;
    while (const rd_kafka_message_t* message = rd_kafka_event_message_next(event.get())) {
      report(*message, events);
    }
  }
  return came;
}

// --- Deleting -------------------------------------------------------------------------------------

void KafkaClient::delete_before(KafkaPlace place, Offset offset) {
  state_->places[place.value].beginning = offset.value;
  state_->queue_deletion(place);
  state_->request_deletions();
}

void KafkaClient::State::queue_deletion(KafkaPlace place) {
  if (!std::exchange(places[place.value].awaits_deletion, true)) to_delete.push_back(place);
}

// A quiet shard writes no further checkpoint, so its erased entities would stay in the topic.
void KafkaClient::State::retry_deletions() {
  const auto now = std::chrono::steady_clock::now();
  if (undeleted.empty() || now < deletions_retried_at + deletion_retry_interval) return;
  deletions_retried_at = now;
  for (const auto& [place, code] : undeleted) queue_deletion(place);
  request_deletions();
}

// A broker serves the requests of a connection one at a time, and all shards of a takeover delete together.
// Deletions therefore avoid the producer's connections, and only one request is in flight.
void KafkaClient::State::request_deletions() {
  if (to_delete.empty() || !deleting.empty()) return;
  const KafkaListHandle list(rd_kafka_topic_partition_list_new(deletions_at_once));
  for (; !to_delete.empty() && list->cnt < deletions_at_once; to_delete.pop_front()) {
    Place& at = places[to_delete.front().value];
    at.awaits_deletion = false;
    deleting.push_back(to_delete.front());
    rd_kafka_topic_partition_list_add(list.get(), at.topic.c_str(), at.partition)->offset = at.beginning;
  }
  const KafkaDeleteHandle request(rd_kafka_DeleteRecords_new(list.get()));
  rd_kafka_DeleteRecords_t* all[] = {request.get()};
  rd_kafka_DeleteRecords(consumer.get(), all, 1, nullptr, answers.get());
}

bool KafkaClient::State::serve_answers() {
  const KafkaEventHandle event(rd_kafka_queue_poll(answers.get(), 0));
  if (!event) return false;
  const std::vector<KafkaPlace> answered = std::exchange(deleting, {});
  request_deletions();
  const rd_kafka_resp_err_t of_request = rd_kafka_event_error(event.get());
  const rd_kafka_topic_partition_list_t* list =
      of_request != RD_KAFKA_RESP_ERR_NO_ERROR
          ? nullptr
          : rd_kafka_DeleteRecords_result_offsets(rd_kafka_event_DeleteRecords_result(event.get()));
  for (const KafkaPlace place : answered) {
    const Place& at = places[place.value];
    const rd_kafka_topic_partition_t* one =
        list == nullptr ? nullptr : rd_kafka_topic_partition_list_find(list, at.topic.c_str(), at.partition);
    const rd_kafka_resp_err_t code = one == nullptr ? of_request : one->err;
    // An offset is out of range if another owner has already deleted more.
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR || code == RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE) {
      undeleted.erase(place);
    } else if (undeleted.insert_or_assign(place, code).second) {
      warn(why_undeleted(place));
    }
  }
  return true;
}

std::string KafkaClient::State::why_undeleted(KafkaPlace place) const {
  const rd_kafka_resp_err_t code = undeleted.at(place);
  return fmt::format("{}: the journal could not delete the records before a checkpoint, and keeps trying: {}",
                     named(places[place.value]), rd_kafka_err2str(code) + missing_acl(code, "Delete"));
}

Result<bool> KafkaClient::has_deleted(KafkaPlace place) const {
  if (state_->undeleted.contains(place)) return error(ErrorCode::failed, state_->why_undeleted(place));
  return !state_->places[place.value].awaits_deletion && std::ranges::count(state_->deleting, place) == 0;
}

// --- Reading --------------------------------------------------------------------------------------

void KafkaClient::fetch(KafkaPlace place, std::optional<Offset> from) {
  State::Place& at = state_->places[place.value];
  SHOAL_ASSERT(!at.fetch);
  if (!at.to_read) at.to_read.reset(rd_kafka_topic_new(state_->consumer.get(), at.topic.c_str(), nullptr));
  State::Fetch fetch(state_->consumer.get());
  fetch.next = from;
  fetch.use = ++state_->uses;
  state_->wake_on(fetch.queue.get());
  // librdkafka pauses for 500 ms if it must look up a log's start before it knows the topic's leaders. Offset
  // 0 needs no lookup. If that has been deleted, the fetch is reset to the start within 100 ms.
  const bool is_lookup_slow = at.beginning < 0 && !state_->fetched_topics.contains(at.topic);
  const std::int64_t offset = from ? from->value : is_lookup_slow ? 0 : at.beginning;
  const int failed = rd_kafka_consume_start_queue(at.to_read.get(), at.partition, offset, fetch.queue.get());
  SHOAL_ASSERT(failed == 0);  // fails only for an invalid partition or offset
  at.fetch = std::move(fetch);
  state_->fetching.push_back(place);
}

void KafkaClient::stop(KafkaPlace place) {
  State::Place& at = state_->places[place.value];
  SHOAL_ASSERT(at.fetch);
  rd_kafka_queue_cb_event_enable(at.fetch->queue.get(), nullptr, nullptr);
  rd_kafka_consume_stop(at.to_read.get(), at.partition);
  at.fetch.reset();
  std::erase(state_->fetching, place);
}

void KafkaClient::hold(KafkaPlace place) { state_->places[place.value].fetch->is_held = true; }

void KafkaClient::resume(KafkaPlace place) {
  state_->places[place.value].fetch->is_held = false;
  state_->signal_more();
}

void KafkaClient::State::check_stalls() {
  using enum FetchStall::State;
  const auto now = std::chrono::steady_clock::now();
  auto wait = fetch_wait_short;
  for (const KafkaPlace place : fetching) {
    Place& at = places[place.value];
    const auto [start, end] = bounds_of(at);
    const Offset position = std::max(at.fetch->next.value_or(start), at.fetch->end);
    const auto state = position >= end ? at_end : at.fetch->is_held ? supplied : starved;
    if (at.fetch->stall.check(state, position, now)) wait = fetch_wait_long;
  }
  if (wait != fetch_wait_of(consumer.get())) set_fetch_wait(consumer.get(), wait);
}

void KafkaClient::State::hand_on(KafkaPlace place, const rd_kafka_message_t& message, KafkaEvents& events) {
  if (message.err == RD_KAFKA_RESP_ERR_NO_ERROR) {
    delivering = &message;
    events.fetched(place, Offset(message.offset), {static_cast<const char*>(message.payload), message.len});
    delivering = nullptr;
    return;
  }
  if (message.err == RD_KAFKA_RESP_ERR__PARTITION_EOF) return events.fetched_all(place);
  events.fetch_failed(place, named(places[place.value]) + ": " + rd_kafka_message_errstr(&message) +
                                 missing_acl(message.err, "Read"));
}

std::pair<Offset, Offset> KafkaClient::State::bounds_of(const Place& place) const {
  std::int64_t start = RD_KAFKA_OFFSET_INVALID;
  std::int64_t end = RD_KAFKA_OFFSET_INVALID;
  rd_kafka_get_watermark_offsets(consumer.get(), place.topic.c_str(), place.partition, &start, &end);
  return {Offset(start), Offset(end)};
}

Offset KafkaClient::start_of(KafkaPlace place) const {
  return state_->bounds_of(state_->places[place.value]).first;
}

Offset KafkaClient::end_of(KafkaPlace place) const {
  return state_->bounds_of(state_->places[place.value]).second;
}

std::string_view KafkaClient::fetched_bookmark() const {
  rd_kafka_headers_t* headers = nullptr;
  const void* value = nullptr;
  std::size_t size = 0;
  if (state_->delivering != nullptr &&
      rd_kafka_message_headers(state_->delivering, &headers) == RD_KAFKA_RESP_ERR_NO_ERROR)
    rd_kafka_header_get_last(headers, bookmark_header, &value, &size);
  return {static_cast<const char*>(value), size};
}

// Whether the fetch's next offset has no record although it has not been deleted, because it holds another
// producer's transaction marker. The response that delivered the message has also updated the log's start
// offset.
bool KafkaClient::State::is_in_gap(const Place& place, const rd_kafka_message_t& message) const {
  const std::optional<Offset> next = place.fetch->next;
  if (message.err != RD_KAFKA_RESP_ERR_NO_ERROR || !next || message.offset <= next->value) return false;
  const Offset start = bounds_of(place).first;
  return start.value >= 0 && start <= *next;
}

// The listener may stop the fetch, pause it, or start another one.
bool KafkaClient::State::serve_fetch(KafkaPlace place, KafkaEvents& events) {
  std::optional<Fetch>& fetch = places[place.value].fetch;
  if (!fetch || fetch->is_held) return false;
  if (fetch->taken.empty()) {
    std::array<rd_kafka_message_t*, fetched_at_once> messages;
    const ssize_t count =
        rd_kafka_consume_batch_queue(fetch->queue.get(), 0, messages.data(), messages.size());
    for (ssize_t i = 0; i < count; ++i) fetch->taken.emplace_back(messages[static_cast<std::size_t>(i)]);
    if (count > 0) fetched_topics.insert(places[place.value].topic);
  }
  const std::uint64_t use = fetch->use;
  bool came = false;
  while (fetch && fetch->use == use && !fetch->is_held && !fetch->taken.empty()) {
    came = true;
    if (is_in_gap(places[place.value], *fetch->taken.front())) {
      events.fetched(place, Offset(fetch->next->value++), {});
      continue;
    }
    const KafkaMessageHandle message = std::move(fetch->taken.front());
    fetch->taken.pop_front();
    if (message->err == RD_KAFKA_RESP_ERR_NO_ERROR) fetch->next = Offset(message->offset + 1);
    if (message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF) fetch->end = Offset(message->offset);
    hand_on(place, *message, events);
  }
  return came;
}

bool KafkaClient::poll(KafkaEvents& events) {
  state_->unpolled_since = state_->signalled_at;
  if (!state_->has_more.exchange(false)) return false;
  bool came = state_->serve_refused(events);
  for (std::size_t i = 0; i < state_->producers.size(); ++i) came = state_->serve_producer(i, events) || came;
  came = state_->serve_answers() || came;
  // The events of one fetch may stop or start other fetches. A fetch that is skipped as a result is served by
  // the next poll.
  for (std::size_t i = 0; i < state_->fetching.size(); ++i) {
    came = state_->serve_fetch(state_->fetching[i], events) || came;
  }
  if (came) state_->set_more();
  return came;
}

}  // namespace shoal::journal
