#pragma once
// EntityTimers: the timers of a shard's entities in the lane's queue: named timers, the receive timeout, and
// the end of a mode. An entity's attachment has their ids.
//
// Owned by the shard and used only on its lane. It runs no turns. A timer that finds the queue full is not
// set.

#include <chrono>
#include <cstdint>
#include <optional>

#include "host/lanes/entities/shard_context.hpp"

namespace shoal::lanes {

class EntityTimers {
 public:
  explicit EntityTimers(const ShardContext& context) : context_(context) {}

  // Sets, replaces or cancels a named timer. The strings are moved out of `wanted`.
  void change(const Turn& turn, const Entity& entity, Attachment& attachment, TimerChange& wanted) const;
  // A timeout of 0 takes it away.
  void set_receive_timeout(const Turn& turn, const Entity& entity, Attachment& attachment,
                           std::chrono::milliseconds timeout) const;
  // Sets the time at which the entity's stopping or backing off ends. False where the queue is full.
  bool set_mode_end(const Entity& entity, Attachment& attachment, std::int64_t due_ns) const;
  void cancel_all(Attachment& attachment) const;
  // Takes the timers and the receive timeout of a constructor that has run for a switch. One that is set as
  // it was keeps its time.
  void merge(Turn& constructed, const Entity& entity, Attachment& attachment) const;

  // Gives the named timer that is due, and sets it anew or takes it away. None where it was cancelled or
  // replaced since it became due.
  std::optional<EntityTimer> take_named(const Turn& turn, const Entity& entity, Attachment& attachment,
                                        TimerId due) const;
  // Sets the receive timeout anew, which is due. False where a message has come within it.
  bool take_receive_timeout(const Turn& turn, const Entity& entity, Attachment& attachment) const;
  // Makes a named timer or the receive timeout due again a little later.
  void postpone(const Turn& turn, const Entity& entity, Attachment& attachment, TimerId due) const;

 private:
  std::optional<TimerId> add(const Entity& entity, std::int64_t due_ns) const {
    return context_.shared_state->timers.add(due_ns, {context_.ref_of(entity), 0});
  }

  const ShardContext& context_;
};

}  // namespace shoal::lanes
