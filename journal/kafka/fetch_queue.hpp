#pragma once
// These declarations keep a librdkafka fetch queue within a given amount of memory, without starving its
// reader. All Kafka consumers of a host use them.

#include <librdkafka/rdkafka.h>

#include <cstddef>
#include <string>
#include <utility>
#include <vector>

namespace shoal::journal {

// The memory that librdkafka needs for a queued record, in addition to the record's key and value.
inline constexpr std::size_t kafka_record_overhead_bytes = 480;

// Whether a topic may have small, compressed records, which take far more memory than space in a response.
enum class FetchedRecords { any, journal };

// Returns the consumer properties with which one queue takes about `queue_bytes` of memory. A broker never
// splits a producer's batch, so a larger batch exceeds that amount.
std::vector<std::pair<const char*, std::string>> fetch_queue_settings(std::size_t queue_bytes,
                                                                      FetchedRecords kind);

// librdkafka stops fetching when a queue is full, and checks the queue again only after up to a second. This
// function makes it check all queues of the consumer now.
void wake_fetchers(rd_kafka_t* consumer);

// FetchWaker calls `wake_fetchers` whenever a quarter of the queue's capacity has been consumed. It belongs
// to one queue, and to the thread that reads that queue.
class FetchWaker {
 public:
  // `consumer` must outlive this object.
  explicit FetchWaker(rd_kafka_t* consumer);

  void consumed(const rd_kafka_message_t& message) {
    bytes_ += message.len;
    if (++records_ >= records_max_ || bytes_ >= bytes_max_) [[unlikely]]
      wake();
  }

 private:
  void wake();

  rd_kafka_t* consumer_;
  std::size_t records_max_;
  std::size_t bytes_max_;
  std::size_t records_ = 0;
  std::size_t bytes_ = 0;
};

}  // namespace shoal::journal
