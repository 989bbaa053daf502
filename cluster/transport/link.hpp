#pragma once
// A Link is a thread-safe handle for sending to one address, and is obtained from `Transport::link`. It may
// outlive the transport, and then rejects everything.
//
// Each channel has a byte limit. A membership batch counts against the limit until the connection accepts the
// batch. A batch on a reliable channel counts until the remote consumer has taken it. `send` fails when the
// channel is full; it never blocks or takes a lock.

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>

#include "cluster/transport/frame.hpp"
#include "shoal/base/result.hpp"

namespace shoal::transport {

class SendQueue;
class Tally;

// The limits that apply to every link of a transport.
struct LinkBounds {
  std::array<std::size_t, channels> waiting_bytes_max{};
  std::size_t frame_bytes_max = 0;
};

class Link : public std::enable_shared_from_this<Link> {
 public:
  Link(std::string address, LinkBounds bounds, std::shared_ptr<SendQueue> queue,
       std::shared_ptr<Tally> tally);

  // Queues the batch and leaves an empty batch in its place. The batches of one thread are sent in order.
  // Only the incarnation (process run) with the uid `to` receives the batch. If `to` is 0, that is whichever
  // incarnation is at the address when the batch is first sent. An error has no message, and leaves the batch
  // unchanged:
  // - overloaded: the channel is full.
  // - invalid_argument: the batch exceeds the maximum frame size.
  // - unavailable: the transport has stopped, or the address is forgotten.
  // Requires: the batch is not empty, and `to` has been at this address. [any-thread]
  Result<void> send(Batch& batch, cluster::Uid to = {});

  const std::string& address() const { return address_; }
  std::size_t waiting_bytes(Channel channel) const;  // [any-thread]
  bool is_connected() const { return is_connected_.load(std::memory_order_relaxed); }

  // The transport thread calls these three functions. They free the capacity of a delivered or dropped batch,
  // publish the connection state, and close the link.
  void release(const Batch& batch);
  void set_connected(bool connected) { is_connected_.store(connected, std::memory_order_relaxed); }
  void close() { is_closed_.store(true, std::memory_order_relaxed); }
  bool is_closed() const { return is_closed_.load(std::memory_order_relaxed); }

 private:
  const std::string address_;
  const LinkBounds bounds_;
  const std::shared_ptr<SendQueue> queue_;
  const std::shared_ptr<Tally> tally_;
  std::array<std::atomic<std::size_t>, channels> waiting_{};
  std::atomic<bool> is_connected_{false};
  std::atomic<bool> is_closed_{false};
};

}  // namespace shoal::transport
