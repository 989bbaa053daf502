#pragma once
// Inbox: everything that reaches a lane from other threads, and the way to wake it.
//
// Any thread puts in; the lane alone takes out and sleeps. Three queues: parcels (bounded in bytes: a full
// one refuses messages, not replies), delivery reports (bounded by what the producer has in flight) and tasks
// (orders of the control side, bounded by who may give them). The lane sleeps on one eventfd, which Kafka's
// queues write as well.

#include <concurrentqueue.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <span>

#include "host/kafka/record_sender.hpp"
#include "host/lanes/messages/message_batch.hpp"
#include "host/lanes/messages/task_queue.hpp"

namespace shoal::lanes {

// Parcels that wait stay in a core's cache. A parcel that is larger finds room where nothing waits.
inline constexpr std::size_t inbox_bytes_max = 2 * 1024 * 1024;

// The events that end a lane's sleep besides tasks, reports and Kafka: a lane that is held by a full
// producer does not look at its messages.
enum class WakeFor { messages, no_messages };

class Inbox {
 public:
  Inbox();
  ~Inbox();
  Inbox(const Inbox&) = delete;
  Inbox& operator=(const Inbox&) = delete;

  // False where it is full: the parcel is left with the caller. [any-thread]
  bool put(std::unique_ptr<MessageBatch>& message_batch);
  // Replies, and parcels of other hosts, whose senders have bounds of their own: never refused. [any-thread]
  void put_always(std::unique_ptr<MessageBatch> message_batch);
  void put(Task task);                                       // [any-thread]
  void put(std::span<const kafka::DeliveryReport> reports);  // [producer's thread]; empty only wakes

  // Null where there is none. [lane]
  std::unique_ptr<MessageBatch> take_batch();
  bool take_task(Task& task) { return tasks_.take(task); }
  std::size_t take_reports(std::span<kafka::DeliveryReport> reports);

  // No parcel waits. Others may put one in the next moment. [lane]
  bool idle() const {
    return batch_bytes_.load(std::memory_order_acquire) + remote_bytes_.load(std::memory_order_acquire) == 0;
  }
  // Of the parcels that wait. [any-thread]
  std::size_t bytes() const {
    return batch_bytes_.load(std::memory_order_relaxed) + remote_bytes_.load(std::memory_order_relaxed);
  }

  // Waits until something is put in, Kafka writes `wake_fd`, or the time is over. [lane]
  void sleep(std::chrono::milliseconds timeout, WakeFor wake_for);
  // The lane drains, and still needs the other lanes. [lane] writes, [any-thread] reads.
  void set_awaits_replies(bool awaits) { awaits_replies_.store(awaits, std::memory_order_relaxed); }
  bool awaits_replies() const { return awaits_replies_.load(std::memory_order_relaxed); }
  int wake_fd() const { return wake_fd_; }

 private:
  void wake();
  std::atomic<std::size_t>& bytes_of(const MessageBatch& message_batch) {
    return message_batch.from.somebody() ? remote_bytes_ : batch_bytes_;
  }
  bool empty(WakeFor wake_for) const;

  moodycamel::ConcurrentQueue<std::unique_ptr<MessageBatch>> message_batches_;
  TaskQueue tasks_;
  moodycamel::ConcurrentQueue<kafka::DeliveryReport> reports_;
  std::atomic<std::size_t> batch_bytes_{0};
  std::atomic<std::size_t> remote_bytes_{0};  // apart, so that other hosts leave this one's lanes their room
  std::atomic<bool> capacity_again_{false};   // an empty report came
  std::atomic<bool> sleeping_{false};
  std::atomic<bool> awaits_replies_{false};
  int wake_fd_;
  int epoll_fd_;  // watches wake_fd_ for edges: each write wakes once, and nothing is read
};

}  // namespace shoal::lanes
