#include "host/kafka/producer.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <map>
#include <mutex>
#include <thread>
#include <utility>
#include <vector>

#include "host/kafka/broker_error.hpp"
#include "host/kafka/client_config.hpp"
#include "host/kafka/handle_config.hpp"
#include "host/kafka/handles.hpp"
#include "host/kafka/producing.hpp"
#include "host/kafka/topic_name.hpp"
#include "journal/kafka/fetch_queue.hpp"
#include "journal/kafka/kafka_connections.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::kafka {

namespace {

// The maximum delay before a lane that got queue_full is told to retry.
constexpr int report_wait_ms = 50;
constexpr std::size_t reports_at_once = 1'024;
constexpr unsigned tag_bits = 50;

void* pack(LaneIndex lane, std::uint64_t tag) {
  return reinterpret_cast<void*>((std::uint64_t{lane.value} << tag_bits) | tag);
}

LaneIndex lane_of(const void* opaque) {
  return LaneIndex{static_cast<std::uint32_t>(reinterpret_cast<std::uint64_t>(opaque) >> tag_bits)};
}

std::uint64_t tag_of(const void* opaque) {
  return reinterpret_cast<std::uint64_t>(opaque) & delivery_tag_max;
}

shoal_bytes bytes_of(const void* data, std::size_t size) {
  return {static_cast<const std::uint8_t*>(data), size};
}

// Returns false if the client's queue rejects the record.
bool send_again(rd_kafka_t* client, const rd_kafka_message_t& message) {
  rd_kafka_headers_t* headers = nullptr;
  HeadersHandle copied;
  if (rd_kafka_message_headers(&message, &headers) == RD_KAFKA_RESP_ERR_NO_ERROR) {
    copied.reset(rd_kafka_headers_copy(headers));
  }
  const Outgoing record{message.rkt,
                        message.partition,
                        bytes_of(message.key, message.key_len),
                        bytes_of(message.payload, message.len),
                        rd_kafka_message_timestamp(&message, nullptr),
                        message._private};
  return produce(client, record, std::move(copied)) == RD_KAFKA_RESP_ERR_NO_ERROR;
}

// Returns a copy of the record as it was sent. librdkafka frees the original together with the delivery
// report.
std::shared_ptr<const RecordCopy> record_of(const rd_kafka_message_t& message) {
  std::vector<shoal_header> headers;
  rd_kafka_headers_t* list = nullptr;
  if (rd_kafka_message_headers(&message, &list) == RD_KAFKA_RESP_ERR_NO_ERROR) {
    const char* name = nullptr;
    const void* value = nullptr;
    std::size_t size = 0;
    while (rd_kafka_header_get_all(list, headers.size(), &name, &value, &size) == RD_KAFKA_RESP_ERR_NO_ERROR)
      headers.push_back({to_bytes(name), bytes_of(value, size)});
  }
  // librdkafka returns the timestamp only for a message without an error, so the error is cleared
  // temporarily.
  rd_kafka_message_t& timed = const_cast<rd_kafka_message_t&>(message);
  const rd_kafka_resp_err_t err = std::exchange(timed.err, RD_KAFKA_RESP_ERR_NO_ERROR);
  const std::int64_t timestamp_ms = rd_kafka_message_timestamp(&timed, nullptr);
  timed.err = err;
  return std::make_shared<const RecordCopy>(copy_of(
      bytes_of(message.key, message.key_len), bytes_of(message.payload, message.len), headers, timestamp_ms));
}

std::vector<Setting> producer_defaults(const config::Kafka& kafka, const Producer::Options& options) {
  // Half of the memory is for the values, and half for the keys, the headers and librdkafka's overhead.
  const std::size_t half = options.memory_bytes_max / 2;
  const auto records =
      std::min<std::size_t>(options.queue_records_max, half / journal::kafka_record_overhead_bytes);
  // The largest emit must fit, or it would wait forever.
  const auto kbytes = std::max(std::min<std::size_t>(options.queue_kbytes_max, half / 1024),
                               emit_bytes_max(kafka.client) / 1024 + 1);
  std::vector<Setting> settings = shared_producer_defaults(options.client_id);
  settings.push_back({"linger.ms", std::to_string(options.linger_ms)});
  settings.push_back({"queue.buffering.max.messages", std::to_string(records)});
  settings.push_back({"queue.buffering.max.kbytes", std::to_string(kbytes)});
  return settings;
}

std::vector<Setting> producer_fixed() {
  return {
      {"enable.idempotence", "true"},        {"acks", "all"},
      {"partitioner", "murmur2_random"},     {"message.timeout.ms", "0"},
      {"allow.auto.create.topics", "false"},  // a dead-letter topic must not get the brokers' defaults
  };
}

}  // namespace

// What a SinkTopic points to.
class ProducerTopic {
 public:
  ProducerTopic(std::string name, Producer::TopicOptions options)
      : name_(std::move(name)), options_(options) {}

  // Creates librdkafka's handle on the first call. [any-thread]
  rd_kafka_topic_t* handle(rd_kafka_t* client, const config::Kafka& kafka) {
    if (rd_kafka_topic_t* known = borrowed_.load(std::memory_order_acquire)) [[likely]]
      return known;
    const std::lock_guard lock(mutex_);
    if (!handle_) {
      TopicConfHandle conf;
      if (options_.always_compresses && !chooses_codec(kafka)) conf = compressing(client);
      handle_.reset(rd_kafka_topic_new(client, name_.c_str(), conf.release()));
      SHOAL_ASSERT(handle_);  // librdkafka fails only for an invalid name
      borrowed_.store(handle_.get(), std::memory_order_release);
    }
    return handle_.get();
  }

 private:
  const std::string name_;
  const Producer::TopicOptions options_;
  std::mutex mutex_;
  TopicHandle handle_;
  std::atomic<rd_kafka_topic_t*> borrowed_ = nullptr;
};

struct Producer::State {
  // Members that depend on the client are declared after it, so that they are destroyed first.
  ClientHandle client;
  QueueHandle reports;
  Options options;
  config::Kafka kafka;
  std::mutex topics_mutex;
  std::map<std::string, ProducerTopic> topics;
  std::vector<std::atomic<bool>> waiting;            // the lanes that got queue_full
  std::vector<std::vector<DeliveryReport>> by_lane;  // a buffer that the reporting thread reuses
  mutable std::mutex fatal_mutex;
  std::optional<Error> fatal;
  journal::KafkaConnections connections;
  std::atomic<bool> stopping = false;
  std::thread reporting;

  State(Options given, config::Kafka settings)
      : options(std::move(given)),
        kafka(std::move(settings)),
        waiting(options.lane_count),
        by_lane(options.lane_count),
        connections(kafka.bootstrap_servers) {}

  ~State() {
    if (!reporting.joinable()) return;
    stopping = true;
    rd_kafka_queue_yield(reports.get());
    reporting.join();
    // Queued records are purged, because nothing waits for their delivery reports any more.
    static_cast<void>(rd_kafka_purge(
        client.get(), RD_KAFKA_PURGE_F_QUEUE | RD_KAFKA_PURGE_F_INFLIGHT | RD_KAFKA_PURGE_F_NON_BLOCKING));
  }

  void run() {
    while (!stopping) {
      const EventHandle event(rd_kafka_queue_poll(reports.get(), report_wait_ms));
      if (event) {
        switch (rd_kafka_event_type(event.get())) {
          case RD_KAFKA_EVENT_DR:
            report(event.get());
            break;
          case RD_KAFKA_EVENT_ERROR:
            note_error(event.get());
            break;
          default:
            break;
        }
      }
      wake_waiting();
    }
  }

  void report(rd_kafka_event_t* event) {
    std::array<const rd_kafka_message_t*, reports_at_once> messages{};
    const bool alone = rd_kafka_event_message_count(event) == 1;  // one event covers one batch
    while (const std::size_t count = rd_kafka_event_message_array(event, messages.data(), messages.size())) {
      for (std::size_t i = 0; i < count; ++i) {
        const rd_kafka_message_t& message = *messages[i];
        const bool is_presumed = is_presumed_written(message);
        if (is_presumed && send_again(client.get(), message)) continue;
        DeliveryReport one;
        one.tag = tag_of(message._private);
        one.bytes = static_cast<std::uint32_t>(message.key_len + message.len);
        one.ok = message.err == RD_KAFKA_RESP_ERR_NO_ERROR && !is_presumed;
        if (!one.ok) {
          one.permanent =
              is_permanent(message.err) || message.err == RD_KAFKA_RESP_ERR__INVALID_DIFFERENT_RECORD;
          one.shares_batch = !alone;
          one.too_large = alone && is_size(message.err);
          one.reason = is_presumed ? "the broker may not have written it" : reason_of(message.err);
          one.record = record_of(message);
        }
        by_lane[lane_of(message._private).value].push_back(one);
      }
    }
    for (std::uint32_t lane = 0; lane < options.lane_count; ++lane) {
      if (by_lane[lane].empty()) continue;
      waiting[lane] = false;  // cleared first: the lane may get queue_full again during the call
      options.on_reports(LaneIndex{lane}, by_lane[lane]);
      by_lane[lane].clear();
    }
  }

  void wake_waiting() {
    for (std::uint32_t lane = 0; lane < options.lane_count; ++lane) {
      if (waiting[lane].exchange(false)) options.on_reports(LaneIndex{lane}, {});
    }
  }

  void note_error(rd_kafka_event_t* event) {
    const auto code = rd_kafka_event_error(event);
    connections.take(event);
    if (code == RD_KAFKA_RESP_ERR__TRANSPORT) return;  // librdkafka has already logged it
    char text[512] = "";
    // The event carries the underlying error code, so fatality must be queried separately.
    const auto cause = rd_kafka_fatal_error(client.get(), text, sizeof(text));
    if (cause == RD_KAFKA_RESP_ERR_NO_ERROR) {
      spdlog::warn("kafka client {}: {} ({})", rd_kafka_name(client.get()),
                   rd_kafka_event_error_string(event), rd_kafka_err2name(code));
      return;
    }
    const std::lock_guard lock(fatal_mutex);
    if (fatal) return;
    Error failure = broker_error(cause, "the Kafka producer has a fatal error", text, "Write");
    failure.message += "; restart the host";
    spdlog::error("{}", failure.message);
    fatal = std::move(failure);
  }
};

Producer::Producer(std::unique_ptr<State> state) : state_(std::move(state)) {}
Producer::~Producer() = default;

Result<std::unique_ptr<Producer>> Producer::create(const config::Kafka& kafka, Options options) {
  SHOAL_ASSERT(options.on_reports && options.lane_count > 0 && options.lane_count <= producer_lanes_max);
  std::unique_ptr<Producer> producer(new Producer(std::make_unique<State>(std::move(options), kafka)));
  if (!producer->state_->options.is_idle) SHOAL_TRYV(producer->connect());
  return producer;
}

Result<void> Producer::connect() {
  State& state = *state_;
  if (state.client) return success();
  SHOAL_TRY(conf, make_conf(ClientKind::producer, state.kafka, producer_defaults(state.kafka, state.options),
                            producer_fixed()));
  rd_kafka_conf_set_events(conf.get(), RD_KAFKA_EVENT_DR | RD_KAFKA_EVENT_ERROR);
  SHOAL_TRY(client, make_client(ClientKind::producer, state.kafka, std::move(conf)));
  state.client = std::move(client);
  state.reports.reset(rd_kafka_queue_get_main(state.client.get()));
  SHOAL_ASSERT(state.reports);
  state.reporting = std::thread([&state] { state.run(); });
  return success();
}

Result<SinkTopic> Producer::resolve(const std::string& topic, TopicOptions options) {
  SHOAL_TRYV(check_topic_name(topic));
  const std::lock_guard lock(state_->topics_mutex);
  ProducerTopic& known = state_->topics.try_emplace(topic, topic, options).first->second;
  if (!options.is_lazy) known.handle(state_->client.get(), state_->kafka);
  return SinkTopic{&known};
}

SendResult Producer::send(LaneIndex lane, std::uint64_t tag, SinkTopic topic, shoal_bytes key,
                          shoal_bytes value, std::span<const shoal_header> headers,
                          std::int64_t timestamp_ms) {
  SHOAL_ASSERT(lane.value < state_->options.lane_count && tag <= delivery_tag_max &&
               topic.handle_ != nullptr);
  rd_kafka_topic_t* handle =
      static_cast<ProducerTopic*>(topic.handle_)->handle(state_->client.get(), state_->kafka);
  const Outgoing record{
      handle, RD_KAFKA_PARTITION_UA, key, value, std::max<std::int64_t>(timestamp_ms, 0), pack(lane, tag)};
  const auto code = produce(state_->client.get(), record, copy_headers(headers));
  switch (code) {
    case RD_KAFKA_RESP_ERR_NO_ERROR:
      return {SendStatus::sent, {}};
    case RD_KAFKA_RESP_ERR__QUEUE_FULL:
      state_->waiting[lane.value] = true;
      return {SendStatus::queue_full, {}};
    case RD_KAFKA_RESP_ERR__FATAL:
      return {SendStatus::fatal, rd_kafka_err2str(code)};
    default:
      return {SendStatus::refused, reason_of_unqueued(code), is_size(code)};
  }
}

Result<void> Producer::flush(std::chrono::milliseconds timeout) {
  if (!state_->client) return success();
  const auto code = rd_kafka_flush(state_->client.get(), static_cast<int>(timeout.count()));
  if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return success();
  return error(
      ErrorCode::deadline,
      "kafka producer: {} records are not acknowledged after {} ms; check that the brokers are running",
      queue_depth(), timeout.count());
}

std::size_t Producer::queue_depth() const {
  return state_->client ? static_cast<std::size_t>(rd_kafka_outq_len(state_->client.get())) : 0;
}

std::string Producer::connection_failure() const { return state_->connections.failure(); }

std::optional<Error> Producer::fatal_error() const {
  const std::lock_guard lock(state_->fatal_mutex);
  return state_->fatal;
}

}  // namespace shoal::kafka
