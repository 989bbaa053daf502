#pragma once
// TaskQueue: the orders of other threads for a lane, in the order in which they were given, whichever threads
// gave them: a source is opened behind the shard that it feeds. A moodycamel queue keeps the order of each
// thread only.
//
// Any thread pushes onto a stack (Treiber, 1986); the lane takes the whole stack and turns it round. Nobody
// locks.

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <utility>

namespace shoal::lanes {

class Lane;

// Runs on the lane between two batches.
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
  // False where there is none. [lane]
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

}  // namespace shoal::lanes
