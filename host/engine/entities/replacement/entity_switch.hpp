#pragma once
// EntitySwitch moves ("switches") one entity, or one stored state, to another generation while a module is
// being replaced. A generation is one loaded version of a module. A Side selects one of the two generations.
// Timers, queued messages, reminders and open asks belong to the entity rather than to its object, so a
// switch does not affect them.
//
// An instance is owned by the shard and used only on the shard's lane. It is used only while the type has two
// generations. The Turn that the caller passes is not changed, because constructors run in a separate Turn. A
// function that returns an entity may have moved the entity in memory, which invalidates the reference that
// was passed in.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/engine/counters/rollout_progress.hpp"
#include "host/engine/entities/replacement/state_transfer.hpp"
#include "host/engine/entities/shard_entities.hpp"
#include "host/engine/entities/timers/entity_timers.hpp"

namespace shoal::engine {

// Counts the entities that could not be switched, and lists the first few.
struct StuckEntities {
  void add(std::string_view id, std::string_view reason) {
    if (count++ < RolloutProgress::stuck_listed_max) listed.push_back({std::string(id), std::string(reason)});
  }

  std::uint64_t count = 0;
  std::vector<RolloutProgress::Stuck> listed;
};

class EntitySwitch {
 public:
  // A stored state that has been prepared for one generation.
  struct Adapted {
    journal::SharedState state;  // the original state, or its conversion by the other generation
    std::string why_stuck{};     // if not empty, explains why only the other generation can load the state
  };

  EntitySwitch(const ShardContext& context, ShardEntities& entities, const EntityTimers& timers)
      : context_(context), entities_(entities), timers_(timers) {}

  // Switches the entity to the other generation. On an error, the entity is unchanged.
  // Requires: the entity has an object, and none of its handlers is running.
  Result<Entity*> switch_entity(const Turn& turn, Entity& entity);
  // Switches the entity if only the other generation handles the message, and the rollout's share (the
  // percentage of ids for the new generation) assigns the entity to that generation.
  Entity& switch_for(const Turn& turn, Entity& entity, MessageNumber message);
  // Returns the side on which the message should run, for an entity that is now on `side`.
  Side side_for(Side side, std::uint64_t hash, MessageNumber message) const;

  // The following two functions are the first and last step of a switch whose module calls run on another
  // thread. `without_state` says whether the switch fails or the entity starts empty if its state cannot be
  // transferred. `constructed` is the Turn (the handler context object) in which the constructor ran.
  WithoutState without_state() const;
  Entity& finish_switch(Turn& constructed, Entity& entity);

  // Prepares a stored state for the generation on `side`. A state that neither generation can load is
  // returned unchanged.
  Adapted adapt(const Turn& turn, const journal::SharedState& state, Side side) const;
  // Describes a stored state as JSON, using the generation on `side`, or the other generation if only that
  // one can load the state.
  Result<std::string> describe(const Turn& turn, const journal::ReadState& state, Side side) const;

  // Notes that an entity was constructed by a generation to which its id is not assigned.
  void note_stray() { has_strays_ = true; }
  // Returns whether `note_stray` was called since the last call, so that the entities need another pass.
  bool take_strays() { return std::exchange(has_strays_, false); }

 private:
  const ShardContext& context_;
  ShardEntities& entities_;
  const EntityTimers& timers_;
  std::vector<std::uint8_t> buffer_;  // reused for each switch
  bool has_strays_ = false;
};

}  // namespace shoal::engine
