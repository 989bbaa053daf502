#pragma once
// This file defines the contents of one ZeroMQ frame, as specified in cluster/WIRE.md.
//
// A Batch of messages is stored in its wire encoding from the first message on, so sending or reading many
// messages costs one allocation, and one copy per message.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "cluster/transport/node.hpp"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::transport {

enum class FrameKind : std::uint8_t {
  hello,
  welcome,
  refusal,
  messages,
  acknowledgement,
  ack_request,
  challenge,
  keyed_hello
};

// The sequence number of a frame, counted from 1 for each channel of a sender's session (see session.hpp). 0
// means that the frame has no number.
using FrameNumber = StrongId<struct FrameNumberTag, std::uint64_t>;

inline constexpr std::size_t frame_header_bytes = 10;   // holds the kind, the channel and the number
inline constexpr std::size_t message_header_bytes = 4;  // holds the message's length

// A Batch holds messages of one channel, in order.
class Batch {
 public:
  explicit Batch(Channel channel);
  // Parses a message frame. Fails with invalid_argument if the frame is malformed; the error says how.
  static Result<Batch> decode(std::string frame);

  void add(std::string_view message);
  void set_number(FrameNumber number);
  void reserve(std::size_t bytes) { bytes_.reserve(bytes); }

  Channel channel() const { return static_cast<Channel>(static_cast<std::uint8_t>(bytes_[1])); }
  FrameNumber number() const;
  bool empty() const { return bytes_.size() == frame_header_bytes; }
  std::size_t count() const { return count_; }
  const std::string& frame() const { return bytes_; }
  // The size that counts against a buffer limit: the frame's size plus a fixed overhead.
  std::size_t waiting_bytes() const { return bytes_.size() + 64; }
  // The frame without its header. Appending the body to another frame merges the two batches.
  std::string_view body() const { return std::string_view(bytes_).substr(frame_header_bytes); }

  // Iterates over the messages. The string views are valid as long as the batch exists.
  class Iterator {
   public:
    explicit Iterator(std::string_view rest) : rest_(rest) {}
    std::string_view operator*() const { return rest_.substr(message_header_bytes, size()); }
    Iterator& operator++() {
      rest_.remove_prefix(message_header_bytes + size());
      return *this;
    }
    friend bool operator==(const Iterator& a, const Iterator& b) { return a.rest_.size() == b.rest_.size(); }

   private:
    std::size_t size() const;
    std::string_view rest_;
  };
  Iterator begin() const { return Iterator(body()); }
  Iterator end() const { return Iterator({}); }

 private:
  Batch(std::string bytes, std::size_t count) : bytes_(std::move(bytes)), count_(count) {}

  std::string bytes_;
  std::size_t count_ = 0;
};

}  // namespace shoal::transport
