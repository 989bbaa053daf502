#pragma once
// EntitySwitch: moves one entity, or one stored state, to another generation. Timers, queued messages,
// reminders and open asks belong to the entity rather than its object, so they are not affected.
//
// Owned by the shard and used only on its lane, while the type has two generations. It does not touch the
// current turn: constructors get a turn of their own. A function that returns an entity may have moved it,
// which invalidates the reference that was passed.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/lanes/entities/entity_timers.hpp"
#include "host/lanes/entities/shard_entities.hpp"
#include "host/lanes/entities/state_transfer.hpp"
#include "host/lanes/telemetry/rollout_progress.hpp"

namespace shoal::lanes {

// Counts all stuck entities, and lists the first few.
struct StuckEntities {
  void add(std::string_view id, std::string_view reason) {
    if (count++ < RolloutProgress::stuck_listed_max) listed.push_back({std::string(id), std::string(reason)});
  }

  std::uint64_t count = 0;
  std::vector<RolloutProgress::Stuck> listed;
};

class EntitySwitch {
 public:
  // A stored state for one generation.
  struct Adapted {
    journal::SharedState state;  // unchanged, or converted by the other generation
    std::string why_stuck{};     // not empty: only the other generation loads it
  };

  EntitySwitch(const ShardContext& context, ShardEntities& entities, const EntityTimers& timers)
      : context_(context), entities_(entities), timers_(timers) {}

  // Switches the entity to the other generation. On an error it is unchanged. Requires: it has an object, and
  // is between turns.
  Result<Entity*> switch_entity(const Turn& turn, Entity& entity);
  // Switches the entity if only the other generation has the message, and the share allows it.
  Entity& switch_for(const Turn& turn, Entity& entity, MessageNumber message);
  // The side on which an entity that is on `side` should run the message.
  Side side_for(Side side, std::uint64_t hash, MessageNumber message) const;

  // The steps of a switch whose module calls run on another thread. `constructed` is the constructor's turn.
  WithoutState without_state() const;
  Entity& finish_switch(Turn& constructed, Entity& entity);

  // A state that neither generation can load is returned unchanged.
  Adapted adapt(const Turn& turn, const journal::SharedState& state, Side side) const;
  // Describes a stored state with the generation on `side`, or with the other one if only that loads it.
  Result<std::string> describe(const Turn& turn, const journal::ReadState& state, Side side) const;

  // Notes that an entity was constructed on a generation to which it does not belong.
  void note_stray() { has_strays_ = true; }
  bool take_strays() { return std::exchange(has_strays_, false); }

 private:
  const ShardContext& context_;
  ShardEntities& entities_;
  const EntityTimers& timers_;
  std::vector<std::uint8_t> buffer_;  // reused
  bool has_strays_ = false;
};

}  // namespace shoal::lanes
