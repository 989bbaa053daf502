#pragma once
// Recovery: makes entities again from the records of their shard's log: all of them before the shard opens,
// and later those that are reloaded after a failed turn.
//
//   replay… ─► (fetch_deferred ─► states_fetched)… ─► has_found_all    or    replay… ─► reloaded
//
// Owned by the shard and used only on its lane. An entity that cannot take its records is parked.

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

  // Takes in a record of the log. `bytes` are the record's own.
  void replay(Turn& turn, const journal::Record& record, std::string_view bytes);
  // Records that change a state which only the store has were deferred: asks for the states of the next
  // `records_max` of them. False where none is left. Requires: all of the log has been read.
  bool fetch_deferred(std::size_t records_max);
  // The states have come: replays these records.
  void states_fetched(Turn& turn, const journal::StatesRead& outcome);
  // Whether the shard may open. False where it closes, or where the store has lost a state that events of the
  // log follow: then store and shard are made again. Requires: all records have been replayed.
  bool has_found_all(Turn& turn);
  // The log has been read again: entities that were reloaded go on as their type's policy says.
  void reloaded(Turn& turn);
  // Unparks the entities that could not be recovered, for another generation. Those whose state only the log
  // has are reloaded. Requires: the shard is open, and `may_retry_parked()`.
  void retry_parked();
  // False while the reading that has parked an entity goes on, and would give it the rest of its records.
  bool may_retry_parked() const;

  // The reason and the remedy, where the log has an entity that belongs to another shard; else empty.
  const std::string& misplaced() const { return misplaced_; }
  // Forgets the reading at hand.
  void clear();

 private:
  struct Deferred {
    std::string entity;
    std::string record;
  };

  // A shard that closes is losing its entities: it makes none, reloads none and never opens.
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
  std::unordered_set<std::string> stateless_;  // of which events were read, but not yet the state before them
  std::vector<std::string> to_reconstruct_;    // which set reminders as they were made again from the log
  std::deque<Deferred> deferred_;
  std::size_t fetching_ = 0;                      // the first so many of these wait for the store
  std::unordered_set<std::string> deferred_ids_;  // of entities they change
};

}  // namespace shoal::lanes
