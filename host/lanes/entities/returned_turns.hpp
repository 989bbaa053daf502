#pragma once
// ReturnedTurns: the queue of completed blocking turns of one lane.
//
// Owned by the lane. Pool threads put turns in and wake the lane, which takes them out. It is bounded by the
// number of turns that the lane has submitted.

#include <concurrentqueue.h>

#include <memory>
#include <span>
#include <utility>

#include "host/lanes/entities/blocking_turn.hpp"
#include "host/lanes/messages/inbox.hpp"

namespace shoal::lanes {

class ReturnedTurns {
 public:
  // `inbox` is the lane's, and outlives this.
  explicit ReturnedTurns(Inbox& inbox) : inbox_(inbox) {}

  // [blocking]
  void put(std::unique_ptr<BlockingTurn> turn) {
    turns_.enqueue(std::move(turn));
    inbox_.put(std::span<const kafka::DeliveryReport>{});
  }
  // Returns null if the queue is empty. [lane]
  std::unique_ptr<BlockingTurn> take() {
    std::unique_ptr<BlockingTurn> turn;
    turns_.try_dequeue(turn);
    return turn;
  }

 private:
  Inbox& inbox_;
  moodycamel::ConcurrentQueue<std::unique_ptr<BlockingTurn>> turns_;
};

}  // namespace shoal::lanes
