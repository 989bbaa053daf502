#include "host/kafka/newest_keys.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <memory>
#include <span>
#include <utility>

#include "host/kafka/broker_error.hpp"
#include "host/kafka/handle_config.hpp"
#include "host/kafka/handles.hpp"
#include "journal/kafka/kafka_connections.hpp"
#include "journal/kafka/kafka_requests.hpp"

namespace shoal::kafka {

namespace {

using Clock = std::chrono::steady_clock;

constexpr std::size_t keys_max = 50'000;  // for all partitions together
constexpr std::chrono::milliseconds ends_timeout{
    500};  // librdkafka's own delay before it queries an end offset
// The keys are sampled before their source prefetches anything, so they can use its memory.
constexpr std::size_t sample_queue_bytes = 16 * 1024 * 1024;

struct Reading {
  TopicHandle topic;
  std::vector<std::size_t> left;  // records still wanted, by partition
};

// Requires: this object is destroyed before the queue and the client.
class Readings {
 public:
  explicit Readings(std::size_t records_max) : records_max_(records_max) {}
  ~Readings() {
    for (const auto& [name, reading] : by_topic_) {
      for (std::size_t partition = 0; partition < reading.left.size(); ++partition)
        rd_kafka_consume_stop(reading.topic.get(), static_cast<std::int32_t>(partition));
    }
  }
  Readings(const Readings&) = delete;
  Readings& operator=(const Readings&) = delete;

  // Requires: the topic's lower partitions have been started.
  Result<void> start(rd_kafka_t* client, rd_kafka_queue_t* queue, const journal::OffsetQuery& one,
                     std::optional<Offset> end) {
    Reading& reading = by_topic_[one.topic];
    if (!reading.topic) reading.topic.reset(rd_kafka_topic_new(client, one.topic.c_str(), nullptr));
    const auto records_max = static_cast<std::int64_t>(records_max_);
    const std::int64_t from =
        end ? std::max<std::int64_t>(end->value - records_max, 0) : RD_KAFKA_OFFSET_TAIL(records_max);
    if (rd_kafka_consume_start_queue(reading.topic.get(), one.partition, from, queue) != 0)
      return broker_error(rd_kafka_last_error(), fmt::format("topic {}", one.topic));
    reading.left.push_back(records_max_);
    ++unfinished_;
    return success();
  }

  bool are_finished() const { return unfinished_ == 0; }
  bool has_answer() const { return has_answer_; }
  std::vector<PlacedKey> take_keys() { return std::move(keys_); }

  void take(const rd_kafka_message_t& message) {
    if (message.rkt == nullptr || message.partition < 0) return;  // a client-level error, which is retried
    Reading& reading = by_topic_.at(rd_kafka_topic_name(message.rkt));
    const auto partition = static_cast<std::uint32_t>(message.partition);
    std::size_t& left = reading.left[partition];
    if (left == 0) return;
    if (message.err == RD_KAFKA_RESP_ERR_NO_ERROR) {
      --left;
      if (message.key_len > 0)
        keys_.push_back({std::string(static_cast<const char*>(message.key), message.key_len), partition,
                         static_cast<std::uint32_t>(reading.left.size())});
    } else {
      left = 0;  // the end of the partition, or an error that the source will report
    }
    if (left == 0) --unfinished_;
    has_answer_ = true;
  }

 private:
  std::size_t records_max_;
  std::map<std::string, Reading> by_topic_;
  std::size_t unfinished_ = 0;
  bool has_answer_ = false;
  std::vector<PlacedKey> keys_;
};

}  // namespace

Result<std::vector<PlacedKey>> newest_keys(const config::Kafka& kafka, const std::string& client_id,
                                           const std::map<std::string, std::uint32_t>& topics,
                                           std::chrono::milliseconds timeout) {
  if (topics.empty()) return std::vector<PlacedKey>();
  const auto deadline = Clock::now() + timeout;
  journal::KafkaConnections connections(kafka.bootstrap_servers);
  SHOAL_TRY(client, make_partition_reader(kafka, client_id, sample_queue_bytes, connections));
  const QueueHandle queue(rd_kafka_queue_new(client.get()));
  std::vector<journal::OffsetQuery> partitions;
  for (const auto& [topic, count] : topics) {
    for (std::int32_t index = 0; std::cmp_less(index, count); ++index) partitions.push_back({topic, index});
  }
  const auto ends =
      journal::list_offsets_once(client.get(), partitions, journal::KafkaDeadline(ends_timeout));
  Readings readings(
      std::clamp<std::size_t>(keys_max / std::max<std::size_t>(partitions.size(), 1), 1, newest_keys_max));
  for (std::size_t i = 0; i < partitions.size(); ++i)
    SHOAL_TRYV(readings.start(client.get(), queue.get(), partitions[i],
                              ends ? ends.value()[i].offset : std::nullopt));
  while (!readings.are_finished()) {
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(deadline - Clock::now());
    if (left.count() <= 0) break;
    const MessageHandle message(rd_kafka_consume_queue(queue.get(), static_cast<int>(left.count())));
    if (!message) continue;
    readings.take(*message);
  }
  if (!readings.has_answer() && !readings.are_finished()) {
    static_cast<void>(rd_kafka_poll(client.get(), 0));
    return error(ErrorCode::unreachable, "topic {}: cannot sample records from any partition: {}",
                 topics.begin()->first, connections.no_answer());
  }
  return readings.take_keys();
}

}  // namespace shoal::kafka
