#pragma once
// ReadAhead lets a consumer look at a partition's next records, which librdkafka's queues do not allow. It
// holds the messages that it has removed from the front of the partition's queue, in their order, and
// including errors. It is refilled only when it is empty, so it never holds more than the queue did. Only
// this folder uses it. [lane]

#include <librdkafka/rdkafka.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "shoal/base/ids.hpp"

namespace shoal::kafka {

class ReadAhead {
 public:
  using OnError = std::function<void(const rd_kafka_message_t&)>;

  std::size_t size() const { return end_ - first_; }

  // Moves the next messages to the caller, who must destroy them. Returns 0 only if there are none.
  std::size_t consume(rd_kafka_queue_t* queue, std::span<rd_kafka_message_t*> messages);
  // Returns the timestamps of the next records, up to the next error. Errors that precede the first record
  // are consumed and reported, and records below the offset `next` are discarded.
  std::span<const std::int64_t> peek(rd_kafka_queue_t* queue, Offset next, const OnError& on_error);
  // Stops the queue's wake-ups, and discards all messages. It must be called before the object is destroyed.
  void drain(rd_kafka_queue_t* queue);

 private:
  bool refill(rd_kafka_queue_t* queue);

  std::vector<rd_kafka_message_t*> messages_;  // [first_, end_) are held
  std::vector<std::int64_t> timestamps_ms_;    // [first_, records_end_) are known
  std::size_t first_ = 0;
  std::size_t records_end_ = 0;
  std::size_t end_ = 0;
};

}  // namespace shoal::kafka
