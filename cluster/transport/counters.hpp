#pragma once
// Counters: a transport's traffic and drop statistics. They are relaxed atomics that any thread may read.

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>

#include "cluster/transport/frame.hpp"
#include "cluster/transport/node.hpp"

namespace shoal::transport {

// Why messages were dropped.
enum class Drop : std::uint8_t {
  link_full,    // rejected by `send`: the link's buffer is full
  too_long,     // rejected by `send` or on receipt
  closed,       // rejected by `send`: the transport has stopped or the address is forgotten
  stale,        // a membership message that was queued when a connection failed
  forgotten,    // pending when its address or session was forgotten, or the transport stopped
  replaced,     // pending for an incarnation that another one has replaced
  inbox_full,   // the membership inbox is full, or the sender ignores its limit
  stranger,     // received without an accepted hello, or on a replaced connection
  malformed,    // not a valid frame
  duplicate,    // received before
  misnumbered,  // received out of sequence, or an acknowledgement of an unsent frame
};
inline constexpr std::size_t drops = 11;
const char* name_of(Drop drop);

struct Counters {
  // On a reliable channel, a message counts as sent once the receiver has taken it.
  std::array<std::uint64_t, channels> messages_out{}, messages_in{}, bytes_out{}, bytes_in{};
  std::array<std::uint64_t, drops> dropped{};  // messages, or frames that contain none
  std::uint64_t connections_made = 0, connections_lost = 0, connections_failed = 0;
  std::uint64_t hellos_refused = 0;     // by this node
  std::uint64_t keys_refused = 0;       // by this node: not on the allow list
  std::uint64_t handshakes_failed = 0;  // garbage, timeouts, other protocols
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
