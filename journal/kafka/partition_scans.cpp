#include "journal/kafka/partition_scans.hpp"

#include "journal/kafka/fetch_wait.hpp"

namespace shoal::journal {

PartitionScans::~PartitionScans() {
  for (const auto& [name, scan] : open_) rd_kafka_consume_stop(scan.topic.get(), name.second);
  if (former_wait_) set_fetch_wait(consumer_, *former_wait_);
}

KafkaResult<void> PartitionScans::start(const std::string& topic, std::int32_t partition, std::int64_t from) {
  KafkaTopicHandle handle(rd_kafka_topic_new(consumer_, topic.c_str(), nullptr));
  if (!handle || rd_kafka_consume_start_queue(handle.get(), partition, from, queue_.get()) != 0)
    return KafkaFailure{rd_kafka_last_error()};
  open_.try_emplace({topic, partition}, Scan{std::move(handle), started_++});
  return success();
}

// An open scan is always owed a record or the end of its partition, so silence is a stall.
KafkaMessageHandle PartitionScans::take(const KafkaDeadline& deadline) {
  for (;;) {
    const int wait_ms = std::min(deadline.left_ms(), static_cast<int>(fetch_stall_time.count()));
    KafkaMessageHandle message{rd_kafka_consume_queue(queue_.get(), wait_ms)};
    if (message || deadline.passed()) return message;
    if (const auto wait = fetch_wait_of(consumer_); wait < fetch_wait_long) {
      former_wait_ = wait;
      set_fetch_wait(consumer_, fetch_wait_long);
    }
  }
}

std::optional<PartitionScans::Fetched> PartitionScans::next(const KafkaDeadline& deadline) {
  while (KafkaMessageHandle message = take(deadline)) {
    if (message->rkt == nullptr) continue;  // a client-level error, which librdkafka retries
    const auto scan = open_.find({rd_kafka_topic_name(message->rkt), message->partition});
    if (scan == open_.end()) continue;
    const std::size_t index = scan->second.index;
    if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR) stop(*message);
    return Fetched{index, std::move(message)};
  }
  return std::nullopt;
}

void PartitionScans::stop(const rd_kafka_message_t& message) {
  if (const auto scan = open_.extract({rd_kafka_topic_name(message.rkt), message.partition}))
    rd_kafka_consume_stop(scan.mapped().topic.get(), message.partition);
}

}  // namespace shoal::journal
