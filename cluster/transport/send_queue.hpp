#pragma once
// SendQueue passes message batches from any thread to the transport thread, and wakes that thread. The byte
// limits of the Links bound the queue's size.

#include <concurrentqueue.h>

#include <array>
#include <atomic>
#include <cstddef>
#include <memory>

#include "cluster/transport/frame.hpp"

namespace shoal::transport {

class Link;

class SendQueue {
 public:
  struct Item {
    std::shared_ptr<Link> link;
    Batch batch{Channel::user};
    cluster::Uid to;
  };

  SendQueue();
  ~SendQueue();
  SendQueue(const SendQueue&) = delete;
  SendQueue& operator=(const SendQueue&) = delete;

  void put(Item item);  // [any-thread]
  void wake();          // [any-thread]
  // Drops all current and future items. This breaks a reference cycle: an item holds a link, which holds this
  // queue. [any-thread]
  void close();

  bool take(Channel channel, Item& item);  // [transport]
  // The descriptor is readable from a call of `wake` until `clear_wake`. Call `clear_wake` before draining
  // the queue. [transport]
  int wake_fd() const { return wake_fd_; }
  void clear_wake();

 private:
  void drop_all();

  std::array<moodycamel::ConcurrentQueue<Item>, channels> items_;
  std::atomic<bool> is_woken_{false};
  std::atomic<bool> is_closed_{false};
  const int wake_fd_;
};

}  // namespace shoal::transport
