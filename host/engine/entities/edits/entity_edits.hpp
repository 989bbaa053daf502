#pragma once
// EntityEdits applies an operator's changes of states and rows between the turns of a shard's entities.
// README.md has the rules.
//
// An instance is owned by the shard and used only on the shard's lane.

#include <functional>
#include <list>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/callback.hpp"
#include "host/engine/entities/edits/edit_draft.hpp"
#include "host/engine/entities/entity_life.hpp"

namespace shoal::engine {

using OnEdited = management::Callback<management::EditOutcomes>;

class EntityEdits {
 public:
  // These objects must outlive the EntityEdits.
  struct Needs {
    const ShardContext& context;
    ShardEntities& entities;
    const EntityTimers& timers;
    const WaitingTurns& waiting;
    UnrecoveredEntities& unrecovered;
    InactiveStates& states;
    const EntityReloads& reloads;
    const EntitySnapshots& snapshots;
    const EntitySwitch& switches;
    EntityLife& life;
  };
  // Receives states that are current only during the call, or null if they cannot be read now.
  using OnStored = std::function<void(const journal::StatesRead*)>;

  explicit EntityEdits(const Needs& needs) : needs_(needs) {}

  // Reads those states of the batch's entities that only the state store has. `next` may be called at once.
  void fetch(const management::EditBatch& batch, OnStored next);
  // Returns false unless the outcome answers a `fetch`.
  bool states_fetched(const journal::StatesRead& outcome);
  // Fails the pending fetches.
  void clear();

  // Applies the edits in order. If that is much work, the later ones end as `unavailable`. In a durable
  // shard, the outcomes hold only once the log is committed. Requires: the shard is in service, and is not
  // blocking.
  management::EditOutcomes apply(Turn& turn, const management::EditBatch& batch,
                                 const journal::StatesRead& stored);
  // Like `apply`, for a blocking type, whose edits run in its pool.
  void submit(Turn& turn, const management::EditBatch& batch, OnEdited done);
  // Erases up to `count_max` of the entity's rows whose keys begin with `prefix`, and returns their number.
  // Requires: the shard is durable and in service.
  std::size_t erase_rows(Turn& turn, const std::string& id, std::string_view prefix, std::size_t count_max);
  // Emits the entity's current state, if it has one, to the type's `publish` sink. May wait for the state
  // store. Fails with `unavailable` if another attempt may succeed soon. Requires: as for
  // ShardJournal::stage_existing, and the shard is in service.
  Result<void> publish(Turn& turn, const std::string& id);

 private:
  struct Fetch {
    std::vector<std::string> ids;
    OnStored next;
  };
  struct Stored {
    FormerState former{};
    DurableState durable{};
  };

  Result<Entity*> find_editable(std::string_view id) const;
  Result<Entity*> find_or_add_volatile(Turn& turn, const management::Edit& edit);
  const modules::EntityType& type_for(const Entity* entity, std::string_view id) const;
  Result<EditDraft> edit_row(Turn& turn, const management::Edit& edit,
                             const management::EditOptions& options);
  Result<EditDraft> edit_volatile(Turn& turn, const management::Edit& edit,
                                  const management::EditOptions& options);
  Result<EditDraft> edit_durable(Turn& turn, const management::Edit& edit,
                                 const management::EditOptions& options, const journal::StatesRead& stored);
  Result<Stored> load_inactive(Turn& constructor, const Entity* entity, const journal::StatesRead& stored,
                               TemporaryObject& into) const;
  Result<void> stage_existing(Turn& turn, const std::string& id);
  void install(Turn& constructor, Entity* entity, const journal::ReadState& state);

  Needs needs_;
  std::list<Fetch> fetches_;
};

}  // namespace shoal::engine
