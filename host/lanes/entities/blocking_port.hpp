#pragma once
// BlockingPort: one lane's interface to one type's pool. It tracks the entities that wait for a thread, the
// turns in flight, and the queued bytes.
//
// Owned and used by the lane. At most the pool's `turns_max` turns are in flight; queued messages are bounded
// where they are stored.

#include <deque>
#include <memory>
#include <vector>

#include "host/lanes/entities/blocking_pool.hpp"
#include "host/lanes/messages/entity_ref.hpp"

namespace shoal::lanes {

class BlockingPort {
 public:
  struct Options {
    std::shared_ptr<BlockingPool> pool;
    LaneIndex lane;
    ReturnedTurns* returned = nullptr;  // the lane's
    Turn::Options turn;                 // those of the lane's own turn
    OutgoingMessages* outgoing = nullptr;
  };

  explicit BlockingPort(Options options);

  // Whether another turn may be submitted.
  bool has_capacity() const { return out_ < options_.pool->turns_max(); }
  // Whether no turn is in flight, and no entity is ready.
  bool idle() const { return out_ == 0 && ready_.empty(); }

  // Sets the types that later turns may address.
  void set_catalogue(std::shared_ptr<const Catalogue> catalogue) { catalogue_ = std::move(catalogue); }

  // Returns an empty turn. Requires: has_capacity().
  std::unique_ptr<BlockingTurn> make();
  // Submits the turn to the pool. It comes back through the lane's ReturnedTurns.
  void put(std::unique_ptr<BlockingTurn> turn);
  // Recycles a completed turn, after its results have been taken.
  void give_back(std::unique_ptr<BlockingTurn> turn);

  // The FIFO queue of entities that are ready for their next turn. It may contain duplicates.
  void add_ready(const EntityRef& entity) { ready_.push_back(entity); }
  bool has_ready() const { return !ready_.empty(); }
  EntityRef take_ready() {
    const EntityRef entity = ready_.front();
    ready_.pop_front();
    return entity;
  }

  // Removes the entities of a closed shard from that queue.
  void forget(ShardId shard) {
    std::erase_if(ready_, [shard](const EntityRef& entity) { return entity.shard == shard; });
  }

  // Account for a record or message that enters or leaves its entity's queue.
  void waits(std::size_t bytes);
  void waits_no_more(std::size_t bytes);

 private:
  BlockingCounters& counters() { return options_.pool->counters(options_.lane); }

  Options options_;
  std::shared_ptr<const Catalogue> catalogue_;
  std::deque<EntityRef> ready_;
  std::vector<std::unique_ptr<BlockingTurn>> free_;
  std::size_t out_ = 0;
  std::size_t waiting_ = 0;
  std::size_t waiting_bytes_ = 0;
};

}  // namespace shoal::lanes
