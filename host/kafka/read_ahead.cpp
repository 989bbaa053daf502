#include "host/kafka/read_ahead.hpp"

#include <algorithm>
#include <utility>

#include "host/kafka/consumed_record.hpp"
#include "journal/kafka/kafka_function.hpp"

namespace shoal::kafka {

namespace {

constexpr std::size_t read_ahead_max = 512;
// librdkafka refills what is taken from its queue, so the held messages add to a partition's memory.
constexpr std::size_t read_ahead_bytes = 64 * 1024;

// whole_batches.patch adds these functions. They are null if the process has loaded another librdkafka.
struct PatchedFunctions {
  using Accepts = int(const void* records, std::size_t size, std::int32_t last_offset_delta);

  void (*take_batches)(rd_kafka_t*, Accepts*) =
      journal::find_kafka_function<void(rd_kafka_t*, Accepts*)>("rd_kafka_take_batches");
  std::size_t (*queue_bytes)(rd_kafka_queue_t*) =
      journal::find_kafka_function<std::size_t(rd_kafka_queue_t*)>("rd_kafka_queue_bytes");
};

std::int32_t leader_epoch_of(const rd_kafka_message_t* message) {
  static const auto epoch_of =
      journal::find_kafka_function<decltype(rd_kafka_message_leader_epoch)>("rd_kafka_message_leader_epoch");
  return epoch_of(message);
}

const PatchedFunctions patched;

bool is_error(const rd_kafka_message_t* message) { return message->err != RD_KAFKA_RESP_ERR_NO_ERROR; }

}  // namespace

bool has_whole_batches() { return patched.take_batches != nullptr; }

void take_whole_batches(rd_kafka_t* consumer) {
  if (!has_whole_batches()) return;
  patched.take_batches(consumer, [](const void* records, std::size_t size, std::int32_t last_offset_delta) {
    return RecordCursor::is_readable(records, size, last_offset_delta) ? 1 : 0;
  });
}

bool ReadAhead::refill(rd_kafka_queue_t* queue) {
  const std::size_t step = has_whole_batches() ? 1 : read_ahead_max;
  messages_.resize(read_ahead_max);
  first_ = end_ = 0;
  while (end_ + step <= read_ahead_max && bytes_ < read_ahead_bytes) {
    const auto count = rd_kafka_consume_batch_queue(queue, 0, &messages_[end_], step);
    if (count <= 0) break;
    for (const std::size_t end = end_ + static_cast<std::size_t>(count); end_ < end; ++end_)
      bytes_ += messages_[end_]->len;
  }
  return end_ > 0;
}

// Requires: the cursor is at its end.
bool ReadAhead::open_next(const Input& input) {
  input.lent.retire(std::move(open_));
  while (first_ < end_ || refill(input.queue)) {
    MessageHandle message(messages_[first_++]);
    bytes_ -= message->len;
    if (!is_error(message.get()) || message->err == RD_KAFKA_RESP_ERR__PARTITION_EOF)
      broker_ = rd_kafka_message_broker_id(message.get());
    if (is_error(message.get())) {
      if (!input.on_error(*message)) break;
      continue;
    }
    const std::int32_t epoch = leader_epoch_of(message.get());
    if (epochs_.admits(epoch, input.next)) {
      open_ = std::move(message);
      ++opened_count_;
      cursor_ = RecordCursor(open_.get());
      return true;
    }
    if (!begin_validation(input, epoch)) break;
  }
  return false;
}

// Discards what has been prefetched behind a batch with the new `epoch`. Errors that do not arise from the
// discarded offsets are passed on, because librdkafka may not repeat them.
bool ReadAhead::begin_validation(const Input& input, std::int32_t epoch) {
  const std::size_t count = message_count(input.queue);  // the queue is refilled meanwhile
  for (std::size_t discarded = 0; discarded < count || first_ < end_; ++discarded) {
    if (first_ == end_ && !refill(input.queue)) break;
    const MessageHandle message(messages_[first_++]);
    bytes_ -= message->len;
    if (!is_error(message.get())) {
      epoch = std::max(epoch, leader_epoch_of(message.get()));
    } else if (message->err != RD_KAFKA_RESP_ERR__PARTITION_EOF &&
               message->err != RD_KAFKA_RESP_ERR__BAD_MSG) {
      if (!input.on_error(*message)) return false;
    }
  }
  return input.validate(epochs_.begin_validation(epoch, input.next));
}

std::size_t ReadAhead::take(const Input& input, shoal_bytes group, std::span<shoal_record> records) {
  if (cursor_.is_at_end() && !open_next(input)) return 0;
  const shoal_record shared = shared_fields_of(open_.get(), group);
  std::size_t filled = 0;
  while (filled < records.size() && (!cursor_.is_at_end() || open_next(input))) {
    shoal_record& record = records[filled] = shared;
    cursor_.read(record);
    if (record.offset < input.next.value) continue;
    input.next = Offset{record.offset + 1};
    input.lent.lend();
    ++filled;
  }
  if (cursor_.is_at_end()) input.lent.retire(std::move(open_));
  peeked_first_ = std::min(peeked_first_ + filled, timestamps_ms_.size());
  return filled;
}

std::span<const std::int64_t> ReadAhead::peek(const Input& input) {
  if (peeked_first_ < timestamps_ms_.size()) return std::span(timestamps_ms_).subspan(peeked_first_);
  timestamps_ms_.clear();
  peeked_first_ = 0;
  shoal_record record{};
  while (timestamps_ms_.empty() && (!cursor_.is_at_end() || open_next(input))) {
    RecordCursor ahead = cursor_;
    std::size_t following = first_;
    for (Offset next = input.next; timestamps_ms_.size() < read_ahead_max; next = Offset{record.offset + 1}) {
      if (ahead.is_at_end()) {
        if (following == end_ || is_error(messages_[following]) ||
            leader_epoch_of(messages_[following]) != leader_epoch_of(open_.get()))
          break;
        ahead = RecordCursor(messages_[following++]);
      }
      ahead.read(record);
      if (record.offset < next.value) break;
      timestamps_ms_.push_back(record.timestamp_ms);
    }
    if (timestamps_ms_.empty()) cursor_ = ahead;
  }
  return timestamps_ms_;
}

void ReadAhead::drain(rd_kafka_queue_t* queue, LentMessages& lent) {
  rd_kafka_queue_io_event_enable(queue, -1, nullptr, 0);
  lent.retire(std::move(open_));
  do {
    for (; first_ < end_; ++first_) rd_kafka_message_destroy(messages_[first_]);
    bytes_ = 0;
  } while (refill(queue));
  cursor_ = {};
  epochs_.fetch_stopped();
  timestamps_ms_.clear();
  peeked_first_ = 0;
}

std::size_t ReadAhead::message_count(rd_kafka_queue_t* queue) const {
  return rd_kafka_queue_length(queue) + end_ - first_ + (open_ ? 1 : 0);
}

std::optional<std::size_t> ReadAhead::payload_bytes(rd_kafka_queue_t* queue) const {
  if (!has_whole_batches()) return std::nullopt;
  return patched.queue_bytes(queue) + bytes_ + (open_ ? open_->len : 0);
}

}  // namespace shoal::kafka
