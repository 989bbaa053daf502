#pragma once
// BlockingPort connects one lane to the thread pool of one blocking entity type. It tracks the entities that
// wait for a pool thread, the turns in flight, and the queued bytes. A turn is one run of an entity's code,
// such as the handling of one message.
//
// The lane owns and uses the port. At most BlockingPool::turns_max turns are in flight. Queued messages are
// limited by the entities' mailboxes, not here.

#include <deque>
#include <memory>
#include <vector>

#include "host/engine/entities/blocking/batch_queue.hpp"
#include "host/engine/entities/blocking/blocking_pool.hpp"
#include "host/engine/messages/entity_ref.hpp"

namespace shoal::engine {

class BlockingPort {
 public:
  struct Options {
    std::shared_ptr<BlockingPool> pool;
    LaneIndex lane;
    ReturnedTurns* returned = nullptr;  // the lane's queue of completed turns
    Turn::Options turn;                 // the options of the Turn that the lane itself uses
    OutgoingMessages* outgoing = nullptr;
  };

  explicit BlockingPort(Options options);

  // Whether another turn may be submitted.
  bool has_capacity() const { return out_ < options_.pool->turns_max(); }
  // Whether another batch may be submitted. While all threads are busy, inputs should rather stay in their
  // mailboxes, where they form larger batches.
  bool has_batch_capacity() const { return batches_out_ <= options_.pool->threads(); }
  // Whether nothing is in flight, and no entity is ready or waits for a batch.
  bool idle() const { return out_ == 0 && ready_.empty() && batches_out_ == 0 && batches_.empty(); }

  // Sets the entity types that later turns may send messages to.
  void set_catalogue(std::shared_ptr<const Catalogue> catalogue) { catalogue_ = std::move(catalogue); }
  // Sets the sinks that later turns may emit to. The lane's own names may change while a turn runs.
  void set_sinks(std::shared_ptr<const SinkNames> sinks) {
    sinks_ = std::move(sinks);
    free_.clear();  // they would keep a replaced format loaded
  }

  // Returns an empty turn. Requires: has_capacity().
  std::unique_ptr<BlockingTurn> make();
  // Returns an empty batch or item, which may not ask.
  std::unique_ptr<BlockingTurn> make_for_batch();
  // Submits the turn or batch to the pool. The completed turn comes back through the lane's ReturnedTurns.
  void put(std::unique_ptr<BlockingTurn> turn);
  // Starts the turns that have been submitted.
  void wake() const { options_.pool->wake(); }
  // Recycles a completed turn, after its results have been taken.
  void give_back(std::unique_ptr<BlockingTurn> turn);
  // Does the same for a batch, whose items have been recycled.
  void give_back_batch(std::unique_ptr<BlockingTurn> batch);
  // Recycles an item, or a batch that was not submitted.
  void recycle(std::unique_ptr<BlockingTurn> item);

  BatchQueue& batches() { return batches_; }
  FailedBatches& failed_batches() { return counters().failed_batches; }
  // The number of Kafka records and messages in all mailboxes.
  std::size_t waiting() const { return waiting_; }

  // These functions manage the FIFO queue of entities that are ready for their next turn. The queue may
  // contain duplicates.
  void add_ready(const EntityRef& entity) { ready_.push_back(entity); }
  bool has_ready() const { return !ready_.empty(); }
  EntityRef take_ready() {
    const EntityRef entity = ready_.front();
    ready_.pop_front();
    return entity;
  }

  // Removes the entities of a closed shard from the queue of ready entities.
  void forget(ShardId shard) {
    std::erase_if(ready_, [shard](const EntityRef& entity) { return entity.shard == shard; });
    batches_.forget(shard);
  }

  // The following two functions account for a Kafka record or message that enters or leaves its entity's
  // queue.
  void waits(std::size_t bytes);
  void waits_no_more(std::size_t bytes);

 private:
  BlockingCounters& counters() { return options_.pool->counters(options_.lane); }

  Options options_;
  std::shared_ptr<const Catalogue> catalogue_;
  std::shared_ptr<const SinkNames> sinks_;
  std::deque<EntityRef> ready_;
  std::vector<std::unique_ptr<BlockingTurn>> free_;
  BatchQueue batches_;
  std::size_t out_ = 0;
  std::size_t batches_out_ = 0;
  std::size_t waiting_ = 0;
  std::size_t waiting_bytes_ = 0;
};

}  // namespace shoal::engine
