#pragma once
// FirstMessages: reads the first journal message of several partitions of a topic at once, skipping foreign
// records. A partition is fetched until its message is found or it ends. Used by one thread; the consumer
// outlives it, and fetches none of these partitions meanwhile.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "journal/kafka/kafka_handles.hpp"
#include "journal/kafka/kafka_message.hpp"
#include "journal/writer.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

struct FirstMessage {
  KafkaHead head;
  Offset offset;
  bool is_cut = false;          // the partition's beginning has been deleted
  bool is_recoverable = false;  // nothing has been deleted, or what is left begins with a checkpoint
  Writer writer;
};

class FirstMessages {
 public:
  using Starts = std::map<std::int32_t, std::int64_t>;  // the log start offsets, by partition
  using Found = std::map<std::int32_t, FirstMessage>;   // without partitions that never had a message

  FirstMessages(rd_kafka_t* consumer, std::string topic, const Starts& starts);
  ~FirstMessages();
  FirstMessages(const FirstMessages&) = delete;
  FirstMessages& operator=(const FirstMessages&) = delete;

  // Waits for one record, and returns librdkafka's error code. refused: the message is damaged, or all
  // messages of a partition have been deleted.
  Result<rd_kafka_resp_err_t> read(int timeout_ms);
  bool is_done() const { return open_.empty(); }
  const Found& found() const { return found_; }

 private:
  Result<void> take(const rd_kafka_message_t& record, Offset start);

  std::string topic_;
  KafkaTopicHandle handle_;
  KafkaQueueHandle queue_;
  std::map<std::int32_t, std::optional<Offset>> open_;  // with the offset of the first record of any kind
  Found found_;
};

}  // namespace shoal::journal
