#pragma once
// TaskQueue carries commands from other threads to a lane. The order is FIFO across all threads, so that, for
// example, a Kafka source is opened after the shard that it feeds. A moodycamel queue would only preserve
// each thread's own order.
//
// The queue is lock-free: any thread pushes onto a stack (Treiber, 1986), and the lane takes the whole stack
// and reverses it.

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <utility>

namespace shoal::engine {

class Lane;

// A task runs on the lane's thread, between two batches of messages.
using Task = std::function<void(Lane&)>;

class TaskQueue {
 public:
  TaskQueue() = default;
  ~TaskQueue() { take_stack(); }
  TaskQueue(const TaskQueue&) = delete;
  TaskQueue& operator=(const TaskQueue&) = delete;

  // [any-thread]
  void put(Task task) {
    auto* node = new Node{std::move(task), newest_.load()};
    while (!newest_.compare_exchange_weak(node->older, node)) continue;
  }

  // [lane]
  bool empty() const { return taken_.empty() && newest_.load() == nullptr; }
  // Returns false if the queue is empty. [lane]
  bool take(Task& task) {
    if (empty()) return false;
    if (taken_.empty()) take_stack();
    task = std::move(taken_.front());
    taken_.pop_front();
    return true;
  }

 private:
  struct Node {
    Task task;
    Node* older;
  };

  void take_stack() {
    for (std::unique_ptr<Node> node(newest_.exchange(nullptr)); node != nullptr; node.reset(node->older))
      taken_.push_front(std::move(node->task));
  }

  std::atomic<Node*> newest_{nullptr};
  std::deque<Task> taken_;
};

}  // namespace shoal::engine
