#pragma once
// PartitionScans fetches several partitions at once without a consumer group, each from an offset of its own.
// A scan lasts until the caller stops it, or its partition ends or fails. The consumer's configuration bounds
// the memory.
//
// One thread uses the object. The consumer must outlive it, must report the ends of partitions, and must not
// fetch these partitions for anyone else meanwhile.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "journal/kafka/kafka_handles.hpp"
#include "journal/kafka/kafka_requests.hpp"

namespace shoal::journal {

class PartitionScans {
 public:
  struct Fetched {
    std::size_t index = 0;       // the number of scans that were started before this message's
    KafkaMessageHandle message;  // a record, or the error or end of partition that has ended the scan
  };

  explicit PartitionScans(rd_kafka_t* consumer) : consumer_(consumer), queue_(rd_kafka_queue_new(consumer)) {}
  ~PartitionScans();
  PartitionScans(const PartitionScans&) = delete;
  PartitionScans& operator=(const PartitionScans&) = delete;

  // `from` may be one of librdkafka's logical offsets. Requires: this object has not scanned the partition
  // before, because records of that scan may still be queued.
  KafkaResult<void> start(const std::string& topic, std::int32_t partition, std::int64_t from);
  // Waits for a message of any open scan. Returns nullopt if none has arrived by the deadline.
  std::optional<Fetched> next(const KafkaDeadline& deadline);
  // Ends the scan that has fetched `message`, unless it has ended already.
  void stop(const rd_kafka_message_t& message);

  bool is_done() const { return open_.empty(); }
  bool is_open(const std::string& topic, std::int32_t partition) const {
    return open_.contains({topic, partition});
  }

 private:
  struct Scan {
    KafkaTopicHandle topic;
    std::size_t index = 0;
  };

  KafkaMessageHandle take(const KafkaDeadline& deadline);

  rd_kafka_t* consumer_;
  KafkaQueueHandle queue_;
  std::map<std::pair<std::string, std::int32_t>, Scan> open_;
  std::size_t started_ = 0;
  std::optional<std::chrono::milliseconds> former_wait_;  // set once a stall has lengthened the fetch wait
};

}  // namespace shoal::journal
