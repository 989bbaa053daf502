#pragma once
// EntityTimers manages the timers of a shard's entities in the TimerQueue of the shard's lane. There are
// named timers, the receive timeout, and the timers that end an entity's stopping or back-off. The timer ids
// are stored in the entity's Attachment.
//
// An instance is owned by the shard and used only on that lane. It never runs an entity's code. If the queue
// is full, a new timer is not set.

#include <chrono>
#include <cstdint>
#include <optional>
#include <string_view>

#include "host/engine/entities/shard_context.hpp"

namespace shoal::engine {

class EntityTimers {
 public:
  explicit EntityTimers(const ShardContext& context) : context_(context) {}

  // Sets, replaces or cancels a named timer. The strings are moved out of `wanted`.
  void change(const Turn& turn, const Entity& entity, Attachment& attachment, TimerChange& wanted) const;
  // A `timeout` of 0 cancels the receive timeout.
  void set_receive_timeout(const Turn& turn, const Entity& entity, Attachment& attachment,
                           std::chrono::milliseconds timeout) const;
  // Sets the time at which the entity's stopping or back-off ends. Returns false if the queue is full.
  bool set_mode_end(const Entity& entity, Attachment& attachment, std::int64_t due_ns) const;
  // Likewise for the back-off of a retried turn.
  bool set_retry(const Entity& entity, Attachment& attachment, std::int64_t due_ns) const;
  void cancel_retry(Attachment& attachment) const;
  void cancel_mode_end(Attachment& attachment) const;
  void cancel_all(Attachment& attachment) const;
  // Called in the turn of a stored timer that is not in memory. That timer had replaced the constructor's
  // one-shot timer with this name, which a later incarnation has set again. `attachment` may be null.
  void drop_replaced(Turn& turn, Attachment* attachment, std::string_view name) const;
  // Adopts the timers and the receive timeout that the constructor set when the entity moved to another
  // module version. A timer with unchanged settings keeps its due time.
  void merge(Turn& constructed, const Entity& entity, Attachment& attachment) const;

  // Returns the named timer that is due, and reschedules or removes the timer. Returns nullopt if the timer
  // was cancelled or replaced after it became due.
  std::optional<EntityTimer> take_named(const Turn& turn, const Entity& entity, Attachment& attachment,
                                        TimerId due) const;
  // Reschedules the receive timeout when its timer is due. Returns false if a message has arrived since the
  // timer was set, so that the entity has not timed out.
  bool take_receive_timeout(const Turn& turn, const Entity& entity, Attachment& attachment) const;
  // Makes a named timer or the receive timeout due again a little later.
  void postpone(const Turn& turn, const Entity& entity, Attachment& attachment, TimerId due) const;

 private:
  std::optional<TimerId> add(const Entity& entity, std::int64_t due_ns) const {
    return context_.shared_state->timers.add(due_ns, {context_.ref_of(entity), 0});
  }

  const ShardContext& context_;
};

}  // namespace shoal::engine
