#pragma once
// FirstMessages reads the first journal message from each of several partitions of a journal topic at once. A
// journal message is a Kafka record that Shoal wrote; records from other programs are skipped. A partition is
// fetched until a message names its writer, which is normally the first one, or the partition ends.
//
// One thread uses the object. The consumer must outlive the object, and must not fetch these partitions for
// anyone else meanwhile.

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
  using Starts = std::map<std::int32_t, std::int64_t>;  // the log start offset of each partition
  using Found = std::map<std::int32_t, FirstMessage>;   // omits partitions that never had a message

  FirstMessages(rd_kafka_t* consumer, std::string topic, const Starts& starts);
  ~FirstMessages();
  FirstMessages(const FirstMessages&) = delete;
  FirstMessages& operator=(const FirstMessages&) = delete;

  // Waits for one Kafka record, and returns librdkafka's error code. Fails with `refused` if the message is
  // damaged, or if all messages of a partition have been deleted.
  Result<rd_kafka_resp_err_t> read(int timeout_ms);
  bool is_done() const { return open_.empty(); }
  const Found& found() const { return found_; }

 private:
  // Returns whether the message is of a kind that names its writer.
  Result<bool> take(const rd_kafka_message_t& record, Offset start);

  std::string topic_;
  KafkaTopicHandle handle_;
  KafkaQueueHandle queue_;
  // The partitions that are still being fetched, each with the offset of its first Kafka record of any kind.
  std::map<std::int32_t, std::optional<Offset>> open_;
  Found found_;
};

}  // namespace shoal::journal
