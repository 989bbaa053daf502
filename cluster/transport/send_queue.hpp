#pragma once
// SendQueue: passes batches from any thread to the transport thread, and wakes it. The links' limits bound
// its size.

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
  // Readable from `wake` until `clear_wake`, which must be called before the queue is drained. [transport]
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
