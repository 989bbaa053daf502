#pragma once
// TurnRetries makes a turn wait at the front of its entity's mailbox, and schedules its next attempt with
// exponential back-off. The turn either has thrown `shoal::Retry`, or could not start because the entity's
// state cannot be read. Nothing else runs at the entity until that turn has ended. retries.md has the rules.
//
// An instance is owned by the shard and used only on the shard's lane. It never runs an entity's code.

#include <cstdint>

#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_entities.hpp"
#include "host/engine/entities/timers/entity_timers.hpp"
#include "host/engine/entities/waiting_turns.hpp"

namespace shoal::engine {

class TurnRetries {
 public:
  enum class Cause : std::uint8_t { handler, unreadable_state, rerun };

  TurnRetries(const ShardContext& context, const ShardEntities& entities, const EntityTimers& timers,
              const WaitingTurns& waiting)
      : context_(context), entities_(entities), timers_(timers), waiting_(waiting) {}

  // `input` is the cause of `turn`, whose error says why it has to wait.
  // Requires: the entity has an attachment.
  TurnResult schedule(const Turn& turn, const Entity& entity, OwnedInput input, Cause cause) const;
  // Ends the back-off of the entity with this id, if it has one.
  void expedite(std::string_view id) const;
  // Called when the entity's turn has ended in another way, or has left the mailbox.
  void end(const Entity& entity, Attachment& attachment) const;

 private:
  const ShardContext& context_;
  const ShardEntities& entities_;
  const EntityTimers& timers_;
  const WaitingTurns& waiting_;
};

}  // namespace shoal::engine
