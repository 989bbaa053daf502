#pragma once
// An Inbox receives everything that other threads send to a lane, and wakes the lane.
//
// Any thread may call `put`, but only the lane takes items and sleeps. There are three queues. The queue of
// message batches is limited in bytes: a full inbox refuses messages, but not replies. The queue of Kafka
// delivery reports is limited by the producer's in-flight records. The queue of tasks (commands for the lane)
// is limited by the callers. The lane sleeps on one eventfd, which librdkafka's queues signal too.

#include <concurrentqueue.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <span>

#include "host/engine/messages/message_batch.hpp"
#include "host/engine/messages/task_queue.hpp"
#include "host/kafka/record_sender.hpp"

namespace shoal::engine {

// The limit keeps queued batches in a core's cache. An empty inbox also accepts a larger batch.
inline constexpr std::size_t inbox_bytes_max = 2 * 1024 * 1024;

// Whether incoming messages wake the lane. Tasks, delivery reports and Kafka always wake it. A lane that is
// blocked by a full producer ignores its messages.
enum class WakeFor { messages, no_messages };

class Inbox {
 public:
  Inbox();
  ~Inbox();
  Inbox(const Inbox&) = delete;
  Inbox& operator=(const Inbox&) = delete;

  // Returns false if the inbox is full; the caller then keeps the batch. [any-thread]
  bool put(std::unique_ptr<MessageBatch>& message_batch);
  // Like `put`, but never refuses. It is used for replies, and for batches from other hosts, whose senders do
  // their own flow control. [any-thread]
  void put_always(std::unique_ptr<MessageBatch> message_batch);
  void put(Task task);  // [any-thread]
  // Called on the producer's thread. An empty span only wakes the lane.
  void put(std::span<const kafka::DeliveryReport> reports);

  // Returns null if no batch is queued. [lane]
  std::unique_ptr<MessageBatch> take_batch();
  bool take_task(Task& task) { return tasks_.take(task); }
  std::size_t take_reports(std::span<kafka::DeliveryReport> reports);

  // Whether no batch is queued at this moment. [lane]
  bool idle() const {
    return batch_bytes_.load(std::memory_order_acquire) + exempt_bytes_.load(std::memory_order_acquire) == 0;
  }
  // The size of the queued batches. [any-thread]
  std::size_t bytes() const {
    return batch_bytes_.load(std::memory_order_relaxed) + exempt_bytes_.load(std::memory_order_relaxed);
  }

  // Whether anything was put since `clear_arrival`. This is only a hint, and cheap enough for every turn.
  // [lane]
  bool has_arrival() const { return has_arrival_.load(std::memory_order_relaxed); }
  void clear_arrival() {
    if (has_arrival()) has_arrival_.store(false, std::memory_order_relaxed);
  }

  // Waits until something is put, Kafka signals `wake_fd`, or the timeout expires. [lane]
  void sleep(std::chrono::milliseconds timeout, WakeFor wake_for);
  // The flag is set while the lane is shutting down and still needs replies from other lanes. The lane writes
  // the flag, and any thread may read it.
  void set_awaits_replies(bool awaits) { awaits_replies_.store(awaits, std::memory_order_relaxed); }
  bool awaits_replies() const { return awaits_replies_.load(std::memory_order_relaxed); }
  // The flag is set while many messages wait for a shard of the lane. The lane writes it, and any thread may
  // read it.
  void set_backlog(bool has_backlog) { has_backlog_.store(has_backlog, std::memory_order_relaxed); }
  bool has_backlog() const { return has_backlog_.load(std::memory_order_relaxed); }
  int wake_fd() const { return wake_fd_; }

 private:
  void wake();
  std::atomic<std::size_t>& bytes_of(const MessageBatch& message_batch);
  bool empty(WakeFor wake_for) const;

  moodycamel::ConcurrentQueue<std::unique_ptr<MessageBatch>> message_batches_;
  TaskQueue tasks_;
  moodycamel::ConcurrentQueue<kafka::DeliveryReport> reports_;
  std::atomic<std::size_t> batch_bytes_{0};
  // The limit does not apply to batches from other hosts, which could starve local lanes, or to large replies
  // such as a replica's states, one of which could fill the inbox.
  std::atomic<std::size_t> exempt_bytes_{0};
  std::atomic<bool> capacity_again_{false};  // an empty span of reports has arrived
  std::atomic<bool> sleeping_{false};
  std::atomic<bool> has_arrival_{false};
  std::atomic<bool> awaits_replies_{false};
  int wake_fd_;
  int epoll_fd_;  // edge-triggered on wake_fd_, so each write wakes once and no read is needed
  alignas(64) std::atomic<bool> has_backlog_{false};  // all lanes read it in each round
};

}  // namespace shoal::engine
