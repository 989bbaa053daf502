#pragma once
// Link: a thread-safe handle for sending to one address, obtained from `Transport::link`. It may outlive the
// transport, and then rejects everything.
//
// Each channel has a byte limit. A membership batch counts against it until the connection accepts the batch,
// and a reliable batch until the remote consumer has taken it. `send` fails when the channel is full; it
// never blocks or takes a lock.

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

  // Queues the batch and leaves an empty one in its place. The batches of one thread are sent in order. Only
  // the incarnation `to` receives it; 0 means whichever is at the address when the batch is first sent.
  // - overloaded: the channel is full.
  // - invalid_argument: the batch exceeds the maximum frame size.
  // - unavailable: the transport has stopped, or the address is forgotten.
  // An error has no message, and leaves the batch unchanged.
  // Requires: the batch is not empty, and `to` has been at this address. [any-thread]
  Result<void> send(Batch& batch, cluster::Uid to = {});

  const std::string& address() const { return address_; }
  std::size_t waiting_bytes(Channel channel) const;  // [any-thread]
  bool is_connected() const { return is_connected_.load(std::memory_order_relaxed); }

  // For the transport thread: frees a settled batch's capacity, publishes the connection state, or closes the
  // link.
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
