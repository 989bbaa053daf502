#include "host/engine/messages/inbox.hpp"

#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "shoal/base/assert.hpp"

namespace shoal::engine {

Inbox::Inbox() : wake_fd_(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)), epoll_fd_(epoll_create1(EPOLL_CLOEXEC)) {
  SHOAL_ASSERT(wake_fd_ >= 0 && epoll_fd_ >= 0);
  epoll_event event{EPOLLIN | EPOLLET, {}};
  const int added = epoll_ctl(epoll_fd_, EPOLL_CTL_ADD, wake_fd_, &event);
  SHOAL_ASSERT(added == 0);
}

Inbox::~Inbox() {
  close(epoll_fd_);
  close(wake_fd_);
}

void Inbox::wake() {
  has_arrival_.store(true, std::memory_order_relaxed);
  // This exchange and the one in `sleep` are ordered: either the lane sees the new item, or this sees it
  // asleep.
  if (!sleeping_.exchange(false, std::memory_order_acq_rel)) return;
  const std::uint64_t one = 1;
  const ssize_t written = write(wake_fd_, &one, sizeof one);
  SHOAL_ASSERT(written == static_cast<ssize_t>(sizeof one) || errno == EAGAIN);
}

std::atomic<std::size_t>& Inbox::bytes_of(const MessageBatch& message_batch) {
  const bool is_large_reply = message_batch.bytes() > inbox_bytes_max / 2 &&
                              message_batch.envelopes.at(0).kind() == EnvelopeKind::reply;
  return message_batch.from.is_set() || is_large_reply ? exempt_bytes_ : batch_bytes_;
}

bool Inbox::put(std::unique_ptr<MessageBatch>& message_batch) {
  const std::size_t bytes = message_batch->bytes();
  const std::size_t waiting = batch_bytes_.fetch_add(bytes, std::memory_order_acq_rel);
  if (waiting > 0 && waiting + bytes > inbox_bytes_max) {
    batch_bytes_.fetch_sub(bytes, std::memory_order_acq_rel);
    return false;
  }
  message_batches_.enqueue(std::move(message_batch));
  wake();
  return true;
}

void Inbox::put_always(std::unique_ptr<MessageBatch> message_batch) {
  bytes_of(*message_batch).fetch_add(message_batch->bytes(), std::memory_order_acq_rel);
  message_batches_.enqueue(std::move(message_batch));
  wake();
}

void Inbox::put(Task task) {
  tasks_.put(std::move(task));
  wake();
}

void Inbox::put(std::span<const kafka::DeliveryReport> reports) {
  if (reports.empty()) {
    capacity_again_.store(true);
  } else {
    reports_.enqueue_bulk(reports.data(), reports.size());
  }
  wake();
}

std::unique_ptr<MessageBatch> Inbox::take_batch() {
  std::unique_ptr<MessageBatch> message_batch;
  if (message_batches_.try_dequeue(message_batch))
    bytes_of(*message_batch).fetch_sub(message_batch->bytes(), std::memory_order_acq_rel);
  return message_batch;
}

std::size_t Inbox::take_reports(std::span<kafka::DeliveryReport> reports) {
  return reports_.try_dequeue_bulk(reports.data(), reports.size());
}

bool Inbox::empty(WakeFor wake_for) const {
  return (wake_for == WakeFor::no_messages || message_batches_.size_approx() == 0) && tasks_.empty() &&
         reports_.size_approx() == 0 && !capacity_again_.load();
}

void Inbox::sleep(std::chrono::milliseconds timeout, WakeFor wake_for) {
  sleeping_.exchange(true, std::memory_order_acq_rel);
  if (empty(wake_for)) {
    epoll_event event{};
    epoll_wait(epoll_fd_, &event, 1, static_cast<int>(timeout.count()));
  }
  sleeping_.store(false);
  capacity_again_.exchange(false);  // everything put before that is visible from here on
}

}  // namespace shoal::engine
