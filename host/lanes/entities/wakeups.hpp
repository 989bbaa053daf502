#pragma once
// Wakeups: activates durable entities without a new message: for a reminder, because they are remembered, or
// because their state has arrived from the store.
//
// Owned by the shard and used only on its lane, while the shard is open.

#include <cstdint>
#include <functional>
#include <string_view>

#include "host/lanes/entities/entity_activity.hpp"
#include "host/lanes/entities/entity_life.hpp"
#include "host/lanes/entities/entity_snapshots.hpp"
#include "host/lanes/entities/inactive_states.hpp"
#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/entities/shard_entities.hpp"
#include "host/lanes/entities/waiting_turns.hpp"

namespace shoal::lanes {

class Wakeups {
 public:
  Wakeups(const ShardContext& context, ShardEntities& entities, const EntityActivity& activity,
          const WaitingTurns& waiting, InactiveStates& states, EntitySnapshots& snapshots, EntityLife& life)
      : context_(context),
        entities_(entities),
        activity_(activity),
        waiting_(waiting),
        states_(states),
        snapshots_(snapshots),
        life_(life) {}

  // Runs a reminder, and activates its entity if necessary. If it cannot run, or its turn fails, it is
  // retried later. `due` outlives the turn.
  TurnResult run_reminder(Turn& turn, const Reminders::Due& due);

  // Called after recovery. If the type remembers entities, stopped ones are removed from memory, and
  // remembered ones that are not active are queued for a start.
  void find_remembered(Turn& turn);
  // Starts up to `count` of them, as long as `may_go_on()`, and returns how many it examined. Each turn's
  // result is passed to `settle`.
  std::uint32_t start_remembered(Turn& turn, std::uint32_t count, const std::function<bool()>& may_go_on,
                                 const std::function<void(const TurnResult&)>& settle);

  // Resumes the entities that were waiting for these states from the store.
  void states_fetched(Turn& turn, const journal::StatesRead& outcome);

 private:
  TurnResult remind(Turn& turn, Entity* entity, const Reminders::Due& due, std::uint64_t hash);
  shoal_status call_reminder(Turn& turn, Entity& entity, const Reminders::Due& due) const;
  TurnResult start_one_remembered(Turn& turn, std::string_view id);
  void returned(Turn& turn, Entity& entity, journal::SharedState state);
  TurnResult make_active(Turn& turn, Entity& unplaced);

  const ShardContext& context_;
  ShardEntities& entities_;
  const EntityActivity& activity_;
  const WaitingTurns& waiting_;
  InactiveStates& states_;
  EntitySnapshots& snapshots_;
  EntityLife& life_;
};

}  // namespace shoal::lanes
