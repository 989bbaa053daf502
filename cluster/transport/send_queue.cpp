#include "cluster/transport/send_queue.hpp"

#include <sys/eventfd.h>
#include <unistd.h>

#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::transport {

SendQueue::SendQueue() : wake_fd_(::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) { SHOAL_ASSERT(wake_fd_ >= 0); }

SendQueue::~SendQueue() { ::close(wake_fd_); }

void SendQueue::put(Item item) {
  auto& items = items_[index_of(item.batch.channel())];
  items.enqueue(std::move(item));
  wake();
  // Either `close` sees the enqueued item, or this check sees that the queue is closed.
  if (is_closed_.load()) drop_all();
}

void SendQueue::close() {
  is_closed_.store(true);
  // This exchange is ordered with the one in `wake`. Without it, the queues' relaxed loads could precede the
  // store, and miss the item of a `put` that has not seen it.
  is_woken_.exchange(true);
  drop_all();
}

void SendQueue::drop_all() {
  Item item;
  for (auto& items : items_) {
    while (items.try_dequeue(item)) item = {};
  }
}

void SendQueue::wake() {
  // This exchange and the one in `clear_wake` are ordered: either the thread sees the items enqueued before
  // this call, or this call sees that the thread must be woken.
  if (!is_woken_.exchange(true)) ::eventfd_write(wake_fd_, 1);
}

bool SendQueue::take(Channel channel, Item& item) { return items_[index_of(channel)].try_dequeue(item); }

void SendQueue::clear_wake() {
  eventfd_t count = 0;
  ::eventfd_read(wake_fd_, &count);
  is_woken_.exchange(false, std::memory_order_acq_rel);
}

}  // namespace shoal::transport
