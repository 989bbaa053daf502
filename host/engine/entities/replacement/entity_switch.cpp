#include "host/engine/entities/replacement/entity_switch.hpp"

#include <memory>
#include <utility>

#include "host/engine/entities/replacement/constructor_turn.hpp"

namespace shoal::engine {

Result<Entity*> EntitySwitch::switch_entity(const Turn& turn, Entity& entity) {
  ConstructorTurn constructor(context_, turn, entity.id());
  context_.prepare(constructor.get(), entity, nullptr);
  const TypedSlot from{&context_.type_of(entity), ShardEntities::slot(entity)};
  const TypedSlot to{&context_.generations()[other_side(entity.side())], entities_.begin_move(entity)};
  // A generation that cannot save the state could never give it back.
  const Generations& generations = context_.generations();
  const bool is_to_trial = generations.has_fallback() && !generations.is_on_trial(entity.side());
  const Verify verify = is_to_trial ? Verify::save : Verify::nothing;
  if (auto made = transfer_object(constructor.get(), from, to, without_state(), buffer_, verify); !made) {
    entities_.cancel_move(entity);
    return std::move(made).error();
  }
  Entity& moved = finish_switch(constructor.get(), entity);
  // An entity whose rows expire must not get a stored state only because the format has changed.
  constructor.get().entity().type = to.type;
  if (context_.journal)
    context_.journal->entity_activated(constructor.get(), ShardEntities::slot(moved),
                                       ShardEntities::durable(moved));
  return &moved;
}

// A canary resets only a type that has no state to transfer: a failure there can still be rolled back.
WithoutState EntitySwitch::without_state() const {
  const Generations& generations = context_.generations();
  const bool keeps_state = generations[0].behaviour.keeps_state() && generations[1].behaviour.keeps_state();
  const bool resets = generations.resets() && !context_.journal && (generations.is_final() || !keeps_state);
  return resets ? WithoutState::start_empty : WithoutState::fail;
}

Entity& EntitySwitch::finish_switch(Turn& constructed, Entity& entity) {
  const Side from = entity.side();
  Entity& moved = entities_.move(entity);
  context_.object_moved(from, moved.side());
  if (context_.journal) ShardEntities::durable(moved).warm_up = 0;
  // The state that the journal keeps for a flow may be of no use to the other generation.
  if (context_.policy.is_flow && context_.journal) ShardEntities::durable(moved).saved_hash = 0;
  const bool has_timers = !context_.journal || !context_.journal->is_reading_ahead();
  if (constructed.changed() && has_timers) timers_.merge(constructed, moved, entities_.attach(moved));
  return moved;
}

Side EntitySwitch::side_for(Side side, std::uint64_t hash, MessageNumber message) const {
  const Generations& generations = context_.generations();
  if (generations[side].find_message(message) != nullptr) return side;
  const Side allowed = generations.side_by_share(hash);
  if (!generations[allowed].is_ready() && context_.policy.needs_ready_module()) return side;
  return generations[allowed].find_message(message) != nullptr ? allowed : side;
}

Entity& EntitySwitch::switch_for(const Turn& turn, Entity& entity, MessageNumber message) {
  if (side_for(entity.side(), entity.hash(), message) == entity.side()) return entity;
  const Result<Entity*> switched = switch_entity(turn, entity);
  return switched ? *switched.value() : entity;
}

EntitySwitch::Adapted EntitySwitch::adapt(const Turn& turn, const journal::SharedState& state,
                                          Side side) const {
  const modules::EntityType& own = context_.generations()[side];
  const modules::EntityType& other = context_.generations()[other_side(side)];
  ConstructorTurn constructor(context_, turn, state->entity);
  if (try_load(constructor.get(), own, *state) || !try_load(constructor.get(), other, *state)) return {state};
  Result<journal::ReadState> converted = convert_state(constructor.get(), other, own, *state);
  if (!converted) return {state, std::move(converted).error().message};
  return {std::make_shared<const journal::ReadState>(std::move(converted).value())};
}

Result<std::string> EntitySwitch::describe(const Turn& turn, const journal::ReadState& state,
                                           Side side) const {
  ConstructorTurn constructor(context_, turn, state.entity);
  const Generations& generations = context_.generations();
  Result<std::string> description = describe_state(constructor.get(), generations[side], state);
  if (description || !generations.are_two()) return description;
  return describe_state(constructor.get(), generations[other_side(side)], state);
}

}  // namespace shoal::engine
