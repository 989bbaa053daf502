#include "journal/kafka/first_messages.hpp"

#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::journal {

FirstMessages::FirstMessages(rd_kafka_t* consumer, std::string topic, const Starts& starts)
    : topic_(std::move(topic)),
      handle_(rd_kafka_topic_new(consumer, topic_.c_str(), nullptr)),
      queue_(rd_kafka_queue_new(consumer)) {
  for (const auto& [partition, start] : starts) {
    const int failed = rd_kafka_consume_start_queue(handle_.get(), partition, start, queue_.get());
    SHOAL_ASSERT(failed == 0);  // it fails only for an invalid partition number or offset
    open_[partition] = std::nullopt;
  }
}

FirstMessages::~FirstMessages() {
  for (const auto& [partition, start] : open_) rd_kafka_consume_stop(handle_.get(), partition);
}

Result<rd_kafka_resp_err_t> FirstMessages::read(int timeout_ms) {
  const KafkaMessageHandle record(rd_kafka_consume_queue(queue_.get(), timeout_ms));
  if (!record) return RD_KAFKA_RESP_ERR__TIMED_OUT;
  const bool is_end = record->err == RD_KAFKA_RESP_ERR__PARTITION_EOF;
  if (!is_end && record->err != RD_KAFKA_RESP_ERR_NO_ERROR) return record->err;
  const auto open = open_.find(record->partition);
  if (open == open_.end()) return RD_KAFKA_RESP_ERR_NO_ERROR;
  std::optional<Offset>& start = open->second;
  if (!start) start = Offset(record->offset);
  if (is_end && start->value > 0 && !found_.contains(record->partition)) {
    return error(ErrorCode::refused,
                 "the journal topic {} was emptied externally: restore it, or discard the type's log with "
                 "'shoal journal delete'",
                 topic_);
  }
  SHOAL_TRY(is_complete, is_end ? Result<bool>(true) : take(*record, *start));
  if (is_complete) {
    rd_kafka_consume_stop(handle_.get(), record->partition);
    open_.erase(open);
  }
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

Result<bool> FirstMessages::take(const rd_kafka_message_t& record, Offset start) {
  const auto decoded = decode_kafka_message({static_cast<const char*>(record.payload), record.len});
  if (!decoded) {
    return error(ErrorCode::refused, "the journal topic {} partition {} offset {}: {}", topic_,
                 record.partition, record.offset, decoded.error().message);
  }
  const KafkaMessage& message = decoded.value();
  if (message.head.kind == KafkaMessageKind::foreign) return false;
  const Offset offset(record.offset);
  const bool is_cut = start.value > 0;
  const bool starts_with_checkpoint = offset == start && message.marks.begins_checkpoint.has_value();
  const FirstMessage first{message.head, offset, is_cut, !is_cut || starts_with_checkpoint, {}};
  found_.try_emplace(record.partition, first).first->second.writer = writer_in(message.writer);
  return message.head.kind != KafkaMessageKind::records || message.marks.begins_checkpoint.has_value();
}

}  // namespace shoal::journal
