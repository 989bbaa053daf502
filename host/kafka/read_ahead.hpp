#pragma once
// ReadAhead turns the messages of a partition's queue into records, and lets a consumer look at the next
// ones, which librdkafka's queues do not allow. It holds the messages that it has removed from the front of
// the queue, in their order, and including errors. It is refilled only when it is empty. It withholds the
// batches that its EpochCheck does not admit. Only this folder uses it. [lane]

#include <librdkafka/rdkafka.h>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "host/kafka/epoch_check.hpp"
#include "host/kafka/handles.hpp"
#include "host/kafka/record_cursor.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::kafka {

// Whether the library has the patch for `take_whole_batches`, which does nothing otherwise. [any-thread]
bool has_whole_batches();
// Makes the consumer deliver each record batch as one message.
void take_whole_batches(rd_kafka_t* consumer);

// Keeps the messages that are no longer queued, while the lane may still use their records.
class LentMessages {
 public:
  void lend() { is_lending_ = true; }
  void retire(MessageHandle message) {
    if (is_lending_ && message) messages_.push_back(std::move(message));
  }
  void release() {
    messages_.clear();
    is_lending_ = false;
  }

 private:
  std::vector<MessageHandle> messages_;
  bool is_lending_ = false;
};

class ReadAhead {
 public:
  struct Input {
    rd_kafka_queue_t* queue;
    Offset& next;  // records below this offset are discarded, and `take` advances it
    LentMessages& lent;
    // Receives an error in its place among the records. Returns false if no further record may be read.
    std::function<bool(const rd_kafka_message_t&)> on_error;
    // Fetches again from the position, once the leader has validated it. Its result is like that of
    // `on_error`.
    std::function<bool(EpochPosition)> validate;
  };

  // Fills `records`, and returns the count, which is 0 only if there are none.
  std::size_t take(const Input& input, shoal_bytes group, std::span<shoal_record> records);
  // Returns the timestamps of the next records, up to the next error or change of the leader epoch.
  std::span<const std::int64_t> peek(const Input& input);
  // Stops the queue's wake-ups, and discards all messages. It must be called before the object is destroyed.
  void drain(rd_kafka_queue_t* queue, LentMessages& lent);

  EpochCheck& epochs() { return epochs_; }
  // The id of the broker that has sent the latest record or end of the partition, or -1.
  std::int32_t broker() const { return broker_; }
  // Returns how many messages have been opened since the last call.
  std::size_t take_opened_count() { return std::exchange(opened_count_, 0); }
  // These two functions count the queue too. Only the patched library knows the bytes.
  std::size_t message_count(rd_kafka_queue_t* queue) const;
  std::optional<std::size_t> payload_bytes(rd_kafka_queue_t* queue) const;

 private:
  bool refill(rd_kafka_queue_t* queue);
  bool open_next(const Input& input);
  bool begin_validation(const Input& input, std::int32_t epoch);

  MessageHandle open_;  // the message that `cursor_` reads
  RecordCursor cursor_;
  std::vector<rd_kafka_message_t*> messages_;  // [first_, end_) follow it
  std::size_t first_ = 0;
  std::size_t end_ = 0;
  std::size_t bytes_ = 0;                    // of their payloads
  std::vector<std::int64_t> timestamps_ms_;  // those from `peeked_first_` on belong to the next records
  std::size_t peeked_first_ = 0;
  std::size_t opened_count_ = 0;
  std::int32_t broker_ = -1;
  EpochCheck epochs_;
};

}  // namespace shoal::kafka
