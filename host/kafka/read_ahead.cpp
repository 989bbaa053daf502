#include "host/kafka/read_ahead.hpp"

#include <algorithm>
#include <array>

#include "host/kafka/consumed_record.hpp"
#include "host/kafka/handles.hpp"

namespace shoal::kafka {

namespace {

constexpr std::size_t read_ahead_max = 512;

std::size_t dequeue(rd_kafka_queue_t* queue, std::span<rd_kafka_message_t*> messages) {
  const auto count = rd_kafka_consume_batch_queue(queue, 0, messages.data(), messages.size());
  return count > 0 ? static_cast<std::size_t>(count) : 0;
}

}  // namespace

std::size_t ReadAhead::consume(rd_kafka_queue_t* queue, std::span<rd_kafka_message_t*> messages) {
  if (size() == 0) return dequeue(queue, messages);
  const std::size_t count = std::min(size(), messages.size());
  std::copy_n(messages_.data() + first_, count, messages.data());
  first_ += count;
  return count;
}

bool ReadAhead::refill(rd_kafka_queue_t* queue) {
  messages_.resize(read_ahead_max);
  timestamps_ms_.resize(read_ahead_max);
  first_ = records_end_ = 0;
  end_ = dequeue(queue, messages_);
  return end_ > 0;
}

std::span<const std::int64_t> ReadAhead::peek(rd_kafka_queue_t* queue, Offset next, const OnError& on_error) {
  while (records_end_ <= first_) {
    if (size() == 0 && !refill(queue)) return {};
    for (records_end_ = first_; records_end_ < end_; ++records_end_) {
      const rd_kafka_message_t* message = messages_[records_end_];
      if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR || message->offset < next.value) break;
      timestamps_ms_[records_end_] = timestamp_of(message);
      next = Offset{message->offset + 1};
    }
    if (records_end_ > first_) break;
    const MessageHandle skipped(messages_[first_++]);
    if (skipped->err != RD_KAFKA_RESP_ERR_NO_ERROR) on_error(*skipped);
  }
  return std::span(timestamps_ms_).subspan(first_, records_end_ - first_);
}

void ReadAhead::drain(rd_kafka_queue_t* queue) {
  rd_kafka_queue_io_event_enable(queue, -1, nullptr, 0);
  std::array<rd_kafka_message_t*, read_ahead_max> dropped{};
  while (const std::size_t count = consume(queue, dropped))
    std::for_each_n(dropped.begin(), count, rd_kafka_message_destroy);
}

}  // namespace shoal::kafka
