#pragma once
// ReturnedTurns is the queue through which the thread pools of blocking entity types return completed turns
// (handler calls) to one lane.
//
// The lane owns the queue. A pool thread adds a turn and wakes the lane, which then takes the turn. The queue
// never holds more turns than the lane has submitted.

#include <concurrentqueue.h>

#include <memory>
#include <span>
#include <utility>

#include "host/engine/entities/blocking/blocking_turn.hpp"
#include "host/engine/messages/inbox.hpp"

namespace shoal::engine {

class ReturnedTurns {
 public:
  // `inbox` is the lane's inbox, and must outlive this object.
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

}  // namespace shoal::engine
