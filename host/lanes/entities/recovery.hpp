#pragma once
// Recovery: rebuilds entities from the records of their shard's log: all of them before the shard opens, and
// later those that are reloaded after a failed turn.
//
//   replay… ─► (fetch_deferred ─► states_fetched)… ─► has_found_all    or    replay… ─► reloaded
//
// Owned by the shard and used only on its lane. An entity that cannot apply its records is parked.

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "host/lanes/entities/entity_life.hpp"
#include "host/lanes/entities/entity_reloads.hpp"
#include "host/lanes/entities/entity_snapshots.hpp"
#include "host/lanes/entities/inactive_states.hpp"
#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/entities/shard_entities.hpp"
#include "host/lanes/entities/unrecovered_entities.hpp"

namespace shoal::lanes {

class Recovery {
 public:
  Recovery(const ShardContext& context, ShardEntities& entities, InactiveStates& states,
           UnrecoveredEntities& unrecovered, EntityReloads& reloads, EntitySnapshots& snapshots,
           EntitySwitch& switches, EntityLife& life)
      : context_(context),
        entities_(entities),
        states_(states),
        unrecovered_(unrecovered),
        reloads_(reloads),
        snapshots_(snapshots),
        switches_(switches),
        life_(life) {}

  // Replays a log record. `bytes` is its encoded form.
  void replay(Turn& turn, const journal::Record& record, std::string_view bytes);
  // Records that change a state which only the store has are deferred. Requests the states for the next
  // `records_max` of them, and returns false if none is left. Requires: the whole log has been read.
  bool fetch_deferred(std::size_t records_max);
  // Replays those records, once their states have arrived.
  void states_fetched(Turn& turn, const journal::StatesRead& outcome);
  // Whether the shard may open. False if it is closing, or if the store has lost a state on which events in
  // the log depend; store and shard are then rebuilt. Requires: all records have been replayed.
  bool has_found_all(Turn& turn);
  // Called when the log has been read again. The reloaded entities continue under their type's failure
  // policy.
  void reloaded(Turn& turn);
  // Unparks the entities that could not be recovered, for another generation. Those whose state only the log
  // has are reloaded. Requires: the shard is open, and `may_retry_parked()`.
  void retry_parked();
  // False while the read that parked an entity is still in progress, and would apply its remaining records.
  bool may_retry_parked() const;

  // The reason and the remedy if the log has an entity that belongs to another shard; otherwise empty.
  const std::string& misplaced() const { return misplaced_; }
  // Abandons the current replay.
  void clear();

 private:
  struct Deferred {
    std::string entity;
    std::string record;
  };

  // A closing shard is discarding its entities: it neither creates nor reloads any, and never opens.
  bool is_abandoned() const { return entities_.is_closing(); }
  std::optional<Side> recorder_of(const journal::TurnRecord& record) const;
  Entity* recover(Turn& turn, std::string_view id, Entity* entity, std::optional<Side> side);
  Entity* switch_to(Turn& turn, Entity& entity, Side side);
  void replay_entities(Turn& turn, const journal::Record& record, std::string_view bytes);
  void replay_events(Turn& turn, const journal::TurnRecord& record);
  void replay_state(Turn& turn, const journal::StoredState& state);
  bool is_replayed(std::string_view id) const;
  bool defer(const journal::TurnRecord& record, std::string_view bytes);
  void check_placement(std::string_view id);
  void park_stateless(const Turn& turn);

  const ShardContext& context_;
  ShardEntities& entities_;
  InactiveStates& states_;
  UnrecoveredEntities& unrecovered_;
  EntityReloads& reloads_;
  EntitySnapshots& snapshots_;
  EntitySwitch& switches_;
  EntityLife& life_;
  std::string misplaced_;
  std::unordered_set<std::string> stateless_;  // entities with events, but no base state so far
  // entities that set reminders in their constructor during replay
  std::vector<std::string> to_reconstruct_;
  std::deque<Deferred> deferred_;
  std::size_t fetching_ = 0;                      // this many of them, from the front, wait for the store
  std::unordered_set<std::string> deferred_ids_;  // the entities that they change
};

}  // namespace shoal::lanes
