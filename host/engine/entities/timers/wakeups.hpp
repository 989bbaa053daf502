#pragma once
// Wakeups activates entities without a new message. That happens when a reminder (a durable timer) is due,
// when the entity is a worker or is remembered (as in Akka's "remember entities"), or when the entity's state
// has arrived from the state store.
//
// An instance is owned by the shard and used only on the shard's lane. It is used only while the shard is
// open.

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_map>

#include "host/engine/entities/durability/entity_snapshots.hpp"
#include "host/engine/entities/entity_life.hpp"
#include "host/engine/entities/memory/entity_activity.hpp"
#include "host/engine/entities/memory/inactive_states.hpp"
#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_entities.hpp"
#include "host/engine/entities/waiting_turns.hpp"

namespace shoal::engine {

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

  // Called when the type's generations change. Alarms are dormant unless one of them can handle alarms.
  void follow_generations() const;
  // Sets the shard's input watermark. The alarms below it fire from the lane's next round on.
  void set_watermark(std::int64_t time_ms) const;
  // Runs a reminder or alarm, and first activates the entity if necessary. If the reminder cannot run, or its
  // handler fails, the reminder is retried later. `due` must outlive the turn (the handler's run).
  TurnResult run_reminder(Turn& turn, const Reminders::Due& due);
  // Called at the start of each further attempt of a reminder whose handler has asked for a retry.
  void fire_again(const Turn& turn, const ScheduledTurn& reminder) const;
  // False if `run_reminder` would only postpone it.
  bool can_remind(const Reminders::Due& due) const;
  // Whether so many reminders wait for states from the store that no more should be started now.
  bool awaits_many_states(std::int64_t now_ms) const;

  // Called after recovery, and does nothing unless the type remembers entities. Replaying the log may have
  // created entities that had stopped and so are no longer remembered; these are removed from memory.
  // Remembered entities that are not active are queued for a start.
  void find_remembered(Turn& turn);
  // Starts up to `count` of the queued remembered entities, as long as `may_go_on()` is true, and returns how
  // many entities were examined. The result of each start is passed to `settle`.
  std::uint32_t start_remembered(Turn& turn, std::uint32_t count, const std::function<bool()>& may_go_on,
                                 const std::function<void(const TurnResult&)>& settle);

  // Whether the shard's worker or stand-in with this id is absent: it neither runs nor waits for its state or
  // the end of its back-off. Requires: the type has workers.
  bool lacks_worker(std::string_view id) const;
  // Starts it, unless it is parked. Requires: `lacks_worker(id)`.
  TurnResult start_worker(Turn& turn, std::string_view id) { return start(turn, id, hash_of(id)); }
  // Returns it if it is running, and no change message is queued for it. Otherwise returns null.
  const Entity* find_notifiable(std::string_view id) const;

  // Resumes the entities that were waiting for these states from the store.
  void states_fetched(Turn& turn, const journal::StatesRead& outcome);

 private:
  TurnResult remind(Turn& turn, Entity* entity, const Reminders::Due& due, std::uint64_t hash);
  bool has_to_wait(const Entity& entity, const Reminders::Due& due) const;
  void await_state(const Reminders::Due& due, std::uint64_t hash, std::int64_t now_ms);
  TurnResult start_one_remembered(Turn& turn, std::string_view id);
  TurnResult start(Turn& turn, std::string_view id, std::uint64_t hash);
  void returned(Turn& turn, Entity& entity, journal::SharedState state);
  TurnResult make_active(Turn& turn, Entity& unplaced);

  const ShardContext& context_;
  ShardEntities& entities_;
  const EntityActivity& activity_;
  const WaitingTurns& waiting_;
  InactiveStates& states_;
  EntitySnapshots& snapshots_;
  EntityLife& life_;
  // For each entity whose state a reminder has requested from the store, that reminder's name.
  std::unordered_map<std::string, std::string> awaiting_state_;
  std::int64_t last_request_ms_ = 0;
};

}  // namespace shoal::engine
