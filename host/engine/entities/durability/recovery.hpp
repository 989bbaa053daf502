#pragma once
// Recovery rebuilds entities from their shard's log. It rebuilds all entities before the shard opens, and
// later reloads individual entities whose handlers have failed. The two call sequences are:
//
//   replay… ─► has_found_all    or    replay… ─► reloaded
//
// An instance is owned by the shard and used only on the shard's lane. An entity that cannot apply its log
// records becomes unreadable (see UnrecoveredEntities).

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "host/engine/entities/durability/entity_reloads.hpp"
#include "host/engine/entities/durability/entity_snapshots.hpp"
#include "host/engine/entities/entity_life.hpp"
#include "host/engine/entities/failures/unrecovered_entities.hpp"
#include "host/engine/entities/memory/inactive_states.hpp"
#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_entities.hpp"

namespace shoal::engine {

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

  // Replays a log record. Waits for the state store if the record changes something that only the store has.
  void replay(Turn& turn, const journal::Record& record);
  // Whether the shard may open. Returns false if the shard is closing. Also returns false if the store has
  // lost a state on which events in the log depend; the store and the shard are then rebuilt.
  // Requires: all log records have been replayed.
  bool has_found_all(Turn& turn);
  // Called when the log has been read for a reload. The reloaded entities continue under their type's failure
  // policy.
  void reloaded(Turn& turn);
  // Lets another module version try the entities that could not be recovered. An entity whose
  // state is only in the log is reloaded. Requires: the shard is open, and `may_reread()`.
  void reread();
  // Returns false while a reload is still reading the log for an entity that it has given up. If the
  // entity were tried again now, that reload would go on to apply the entity's remaining log records.
  bool may_reread() const;

  // If the log contains an entity that belongs to another shard, returns the reason and the remedy. Otherwise
  // returns an empty string.
  const std::string& misplaced() const { return misplaced_; }
  // --- Reading ahead
  // Removes the entities from memory whose constructors have effects that the replay has dropped.
  void unload_reconstructed(Turn& turn);
  // Says why the shard lacks something that it has replayed. Empty if it lacks nothing.
  std::string problem() const;

  // Abandons the current replay.
  void clear();

 private:
  // A closing shard is discarding its entities. It neither creates nor reloads entities, and never opens.
  bool is_abandoned() const { return context_.flags().is_closing; }
  std::optional<Side> recorder_of(const journal::TurnRecord& record) const;
  bool avoid_barred(std::string_view id, std::optional<Side>& side) const;
  Entity* recover(Turn& turn, std::string_view id, Entity* entity, std::optional<Side> side);
  Entity* switch_to(Turn& turn, Entity& entity, Side side);
  void replay_entities(Turn& turn, const journal::Record& record);
  void replay_events(Turn& turn, const journal::TurnRecord& record, journal::Sequence sequence);
  void replay_state(const journal::StoredState& state);
  void replay_checkpoint(const journal::Record& record);
  void replay_snapshot(journal::StoredState state);
  void replay_erasure(std::string_view id, const journal::Record& record);
  Attachment& await_reload(std::string_view id);
  bool is_wanted(std::string_view id) const { return !context_.is_open() || reloads_.includes(id); }
  bool supersedes_unreadable(const journal::StoredState& state);
  bool is_replayed(std::string_view id) const;
  bool is_stored(const journal::StoredState& snapshot, std::uint64_t hash);
  void check_placement(std::string_view id);
  void add_stateless(const Turn& turn);

  const ShardContext& context_;
  ShardEntities& entities_;
  InactiveStates& states_;
  UnrecoveredEntities& unrecovered_;
  EntityReloads& reloads_;
  EntitySnapshots& snapshots_;
  EntitySwitch& switches_;
  EntityLife& life_;
  std::string misplaced_;
  std::optional<journal::Sequence> checkpoint_;  // where the checkpoint began that a reader is in
  // The entities that have events, but no base state so far, with their last revisions.
  std::unordered_map<std::string, std::uint64_t> stateless_;
  // The entities that set reminders in their constructor during the replay.
  std::vector<std::string> to_reconstruct_;
  bool is_sampled_ = false;  // the placement of some stored states has been checked
};

}  // namespace shoal::engine
