#pragma once
// An Inbox is the FIFO queue of the message batches that were received on one channel. It counts the frames
// that the consumer takes, so that the transport thread can acknowledge them.

#include <concurrentqueue.h>

#include <atomic>
#include <cstddef>
#include <vector>

#include "cluster/transport/received.hpp"

namespace shoal::transport {

class Inbox {
 public:
  // [transport]
  void put(Received received) {
    bytes_.fetch_add(received.batch.waiting_bytes(), std::memory_order_relaxed);
    items_.enqueue(std::move(received));
  }
  std::size_t bytes() const { return bytes_.load(std::memory_order_relaxed); }

  // Returns true if the consumer must be woken, which is the case once after each `take`. [transport]
  bool must_wake() { return !is_woken_.exchange(true, std::memory_order_acq_rel); }

  // Appends all queued batches to `received`. Returns true if these are the first frames taken since the last
  // `count_taken`. [consumer]
  bool take(std::vector<Received>& received) {
    is_woken_.exchange(false, std::memory_order_acq_rel);
    Received next;
    std::size_t frames = 0;
    for (; items_.try_dequeue(next); ++frames) {
      bytes_.fetch_sub(next.batch.waiting_bytes(), std::memory_order_relaxed);
      received.push_back(std::move(next));
    }
    return frames > 0 && taken_.fetch_add(frames) == 0;
  }

  // Returns the number of frames taken since the last call. [transport]
  std::size_t count_taken() { return taken_.exchange(0); }
  bool has_taken() const { return taken_.load() > 0; }

 private:
  // No producer token is used, because a token's queue reuses memory behind a fence that ThreadSanitizer
  // cannot see.
  moodycamel::ConcurrentQueue<Received> items_;
  std::atomic<std::size_t> bytes_{0};
  std::atomic<std::size_t> taken_{0};
  std::atomic<bool> is_woken_{false};
};

}  // namespace shoal::transport
