#pragma once
// This file defines a transport's traffic and drop statistics. They are kept in relaxed atomics that any
// thread may read.
//
// Messages travel in frames, on several channels. The receiving node queues them in one inbox per channel. To
// "forget" an address is to close its connection and discard its unsent messages (Transport::forget). A
// receiver that tracks too many senders also forgets the oldest unused session, which is its record of the
// frames that it has received from one sender.

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>

#include "cluster/transport/frame.hpp"
#include "cluster/transport/node.hpp"

namespace shoal::transport {

// Why messages were dropped.
enum class Drop : std::uint8_t {
  link_full,    // `send` rejected them, because the send buffer for the address is full
  too_long,     // they exceed the size limit, in `send` or on receipt
  closed,       // `send` rejected them, because the transport had stopped or forgotten the address
  stale,        // they were membership messages, queued when a connection failed
  forgotten,    // they were pending when their address or session was forgotten, or the transport stopped
  replaced,     // they were pending for a process that has been replaced by another at its address
  inbox_full,   // the membership inbox was full, or a reliable channel's sender exceeded the receive limit
  stranger,     // they arrived without an accepted hello, or on a replaced connection
  malformed,    // the frame is not valid
  duplicate,    // the frame was received before
  misnumbered,  // the frame is out of sequence, or acknowledges an unsent frame
};
inline constexpr std::size_t drops = 11;
const char* name_of(Drop drop);

struct Counters {
  // On a reliable channel, a message counts as sent only once a thread on the receiving node has taken it out
  // of the inbox.
  std::array<std::uint64_t, channels> messages_out{}, messages_in{}, bytes_out{}, bytes_in{};
  std::array<std::uint64_t, drops> dropped{};  // in messages; a frame with no readable messages counts as 1
  std::uint64_t connections_made = 0, connections_lost = 0, connections_failed = 0;
  std::uint64_t hellos_refused = 0;  // connections whose hello this node refused
  std::uint64_t keys_refused = 0;    // keys that this node refused because they are not on the allow list
  // Handshakes that failed because of garbage, timeouts or other protocols.
  std::uint64_t handshakes_failed = 0;
};

// The live counters. [any-thread]
class Tally {
 public:
  enum class Event : std::uint8_t {
    connection_made,
    connection_lost,
    connection_failed,
    hello_refused,
    key_refused,
    handshake_failed,
  };

  void out(const Batch& batch) { count(out_, batch); }
  void in(const Batch& batch) { count(in_, batch); }
  void drop(Drop drop, std::uint64_t messages) { add(dropped_[static_cast<std::size_t>(drop)], messages); }
  void event(Event event) { add(events_[static_cast<std::size_t>(event)], 1); }

  Counters read() const;  // [any-thread]

 private:
  using Count = std::atomic<std::uint64_t>;
  struct Traffic {
    std::array<Count, channels> messages{}, bytes{};
  };

  static void add(Count& count, std::uint64_t more) { count.fetch_add(more, std::memory_order_relaxed); }
  static void count(Traffic& traffic, const Batch& batch) {
    const auto channel = index_of(batch.channel());
    add(traffic.messages[channel], batch.count());
    add(traffic.bytes[channel], batch.body().size());
  }

  Traffic out_, in_;
  std::array<Count, drops> dropped_{};
  std::array<Count, 6> events_{};
};

}  // namespace shoal::transport
