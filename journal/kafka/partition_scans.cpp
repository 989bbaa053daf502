#include "journal/kafka/partition_scans.hpp"

namespace shoal::journal {

PartitionScans::~PartitionScans() {
  for (const auto& [name, scan] : open_) rd_kafka_consume_stop(scan.topic.get(), name.second);
}

KafkaResult<void> PartitionScans::start(const std::string& topic, std::int32_t partition, std::int64_t from) {
  KafkaTopicHandle handle(rd_kafka_topic_new(consumer_, topic.c_str(), nullptr));
  if (!handle || rd_kafka_consume_start_queue(handle.get(), partition, from, queue_.get()) != 0)
    return KafkaFailure{rd_kafka_last_error()};
  open_.try_emplace({topic, partition}, Scan{std::move(handle), started_++});
  return success();
}

std::optional<PartitionScans::Fetched> PartitionScans::next(const KafkaDeadline& deadline) {
  while (KafkaMessageHandle message{rd_kafka_consume_queue(queue_.get(), deadline.left_ms())}) {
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
