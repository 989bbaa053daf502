#pragma once
// ChannelReader delivers the messages of one transport channel to the component that owns the channel. A
// message that the component rejects is dropped and counted, and at most one such message is logged every 10
// s.
//
// Only `dropped` is thread-safe. No message is kept after its delivery.

#include <atomic>
#include <cstdint>
#include <string_view>
#include <vector>

#include "cluster/transport/transport.hpp"

namespace shoal::node {

class ChannelReader {
 public:
  explicit ChannelReader(transport::Channel channel) : channel_(channel) {}

  // Calls `Result<void> take(const transport::Received& batch, std::string_view message)` for each message.
  template <class Take>
  void take_all(transport::Transport& transport, Take take) {
    transport.take(channel_, batches_);
    for (const transport::Received& received : batches_) {
      for (const std::string_view bytes : received.batch) {
        if (const Result<void> taken = take(received, bytes); !taken) drop(*received.from, taken.error());
      }
    }
    batches_.clear();
  }

  std::uint64_t dropped() const { return dropped_.load(std::memory_order_relaxed); }  // [any-thread]

 private:
  void drop(const transport::Node& from, const Error& why);

  const transport::Channel channel_;
  std::vector<transport::Received> batches_;  // emptied after each call; only its capacity is reused
  std::atomic<std::uint64_t> dropped_{0};
  std::int64_t next_warning_ms_ = 0;
};

}  // namespace shoal::node
