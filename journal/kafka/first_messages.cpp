#include "journal/kafka/first_messages.hpp"

#include "journal/kafka/partition_scans.hpp"

namespace shoal::journal {
namespace {

// `start` is the offset of the partition's first Kafka record of any kind. Returns whether the message is of
// a kind that names its writer.
Result<bool> take_first_message(const rd_kafka_message_t& record, Offset start, FirstMessages& found) {
  const auto decoded = decode_kafka_message({static_cast<const char*>(record.payload), record.len});
  if (!decoded) {
    return error(ErrorCode::refused, "the journal topic {} partition {} offset {}: {}",
                 rd_kafka_topic_name(record.rkt), record.partition, record.offset, decoded.error().message);
  }
  const KafkaMessage& message = decoded.value();
  if (message.head.kind == KafkaMessageKind::foreign) return false;
  const Offset offset(record.offset);
  const bool is_cut = start.value > 0;
  const bool starts_with_checkpoint = offset == start && message.marks.begins_checkpoint.has_value();
  const FirstMessage first{message.head, offset, is_cut, !is_cut || starts_with_checkpoint, {}};
  found.try_emplace(record.partition, first).first->second.writer = writer_in(message.writer);
  return message.head.kind != KafkaMessageKind::records || message.marks.begins_checkpoint.has_value();
}

}  // namespace

Result<FirstMessages> read_first_messages(rd_kafka_t* consumer, const std::string& topic,
                                          const LogStarts& starts, const KafkaDeadline& deadline,
                                          const std::function<Error(rd_kafka_resp_err_t)>& failure) {
  PartitionScans scans(consumer);
  for (const auto& [partition, start] : starts) {
    if (const auto started = scans.start(topic, partition, start); !started)
      return failure(started.error().code);
  }
  FirstMessages found;
  std::map<std::int32_t, Offset> first_offsets;
  while (!scans.is_done()) {
    const auto fetched = scans.next(deadline);
    if (!fetched) return failure(RD_KAFKA_RESP_ERR__TIMED_OUT);
    const rd_kafka_message_t& record = *fetched->message;
    const Offset start = first_offsets.try_emplace(record.partition, record.offset).first->second;
    if (record.err == RD_KAFKA_RESP_ERR_NO_ERROR) {
      SHOAL_TRY(names_writer, take_first_message(record, start, found));
      if (names_writer) scans.stop(record);
    } else if (record.err != RD_KAFKA_RESP_ERR__PARTITION_EOF) {
      return failure(record.err);
    } else if (start.value > 0 && !found.contains(record.partition)) {
      return error(ErrorCode::refused,
                   "the journal topic {} was emptied externally: restore it, or discard the type's log with "
                   "'shoal journal delete'",
                   topic);
    }
    if (!scans.is_done() && deadline.passed()) return failure(RD_KAFKA_RESP_ERR__TIMED_OUT);
  }
  return found;
}

}  // namespace shoal::journal
