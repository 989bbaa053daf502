#include "host/engine/entities/durability/entity_snapshots.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/core.h>

#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

// A log that is no longer than a few of an entity's records is read quickly, so it is not worth copies.
constexpr std::size_t short_log_states = 8;
constexpr std::size_t record_bytes_typical = 256;  // beside the state

std::string_view text_in(const std::vector<std::uint8_t>& bytes) {
  return {reinterpret_cast<const char*>(bytes.data()), bytes.size()};
}

}  // namespace

// An entity in the table is asked about again after its message has been dequeued, and needs the same answer.
bool EntitySnapshots::is_in_store(const Entity* entity, std::string_view id, std::uint64_t hash) const {
  if (entity == nullptr) return states_.ledger().may_be_in_store(id, hash);
  const Attachment* attachment = entities_.attachment_of(*entity);
  return (attachment == nullptr || attachment->returned == nullptr) && states_.ledger().is_in_store(id, hash);
}

Entity& EntitySnapshots::await_state(Entity* entity, std::string_view id, std::uint64_t hash) {
  if (entity == nullptr) entity = &entities_.insert(id, hash);
  entities_.attach(*entity).mode = EntityMode::returning;
  states_.want(id);
  return *entity;
}

journal::SharedState EntitySnapshots::state_at_hand(const Entity& entity) const {
  journal::SharedState state = states_.ledger().find(entity.id());
  const Attachment* attachment = entities_.attachment_of(entity);
  if (state == nullptr && attachment != nullptr) state = attachment->returned;
  return state == nullptr || state->revision == 0 ? nullptr : state;
}

Side EntitySnapshots::adapt(const Turn& turn, Entity& entity, Side side) {
  const Generations& generations = context_.generations();
  // The replacement's last checkpoint has converted the states.
  if (generations.is_standby() && generations.is_on_trial(side)) return side;
  const journal::SharedState stored = state_at_hand(entity);
  if (stored == nullptr) return side;
  const EntitySwitch::Adapted adapted = switches_.adapt(turn, stored, side);
  if (adapted.state != stored && !states_.ledger().replace(adapted.state->view(), entity.hash()))
    entities_.attachment_of(entity)->returned = adapted.state;
  const bool must_leave = context_.is_open() && generations.is_final() && generations.resets();
  return adapted.why_stuck.empty() || must_leave ? side : other_side(side);
}

std::optional<std::uint32_t> EntitySnapshots::load(Entity& entity) {
  entities_.set_durable(entity, {});
  drop_copy();
  const journal::SharedState stored = state_at_hand(entity);
  if (Attachment* attachment = entities_.attachment_of(entity)) attachment->returned.reset();
  entities_.set_uncounted(entity, stored == nullptr);
  if (stored == nullptr) return std::nullopt;
  const shoal_status status = context_.type_of(entity).behaviour.load(
      ShardEntities::slot(entity), stored->version, to_bytes(std::string_view(stored->bytes)));
  if (status != SHOAL_STATUS_OK) return stored->version;
  ShardEntities::durable(entity) = {.revision = stored->revision,
                                    .saved_hash = state_hash(stored->bytes, stored->version),
                                    .state_bytes = static_cast<std::uint32_t>(stored->bytes.size())};
  copy_.bytes.assign(stored->bytes.begin(), stored->bytes.end());
  copy_.version = stored->version;
  context_.journal->state_loaded(stored->view());
  states_.ledger().activated(entity.id(), entity.hash());
  return std::nullopt;
}

// Saves the entity's state into `snapshot_`. Events may have grown it to any size.
bool EntitySnapshots::save(const Entity& entity) {
  snapshot_.clear();
  if (context_.type_of(entity).behaviour.save(ShardEntities::slot(entity), SIZE_MAX, snapshot_) ==
      SHOAL_STATUS_OK)
    return true;
  unrecovered_.cannot_checkpoint(entity.id(), "`save` failed");
  return false;
}

bool EntitySnapshots::is_changed(const Turn& turn, const Entity& entity) {
  if (context_.policy.durability == Durability::events)
    return !turn.durable()->events().empty() || turn.durable()->has_failed();
  const modules::Behaviour& behaviour = context_.type_of(entity).behaviour;
  snapshot_.clear();
  if (behaviour.save(ShardEntities::slot(entity), SIZE_MAX, snapshot_) != SHOAL_STATUS_OK) return true;
  return ShardEntities::durable(entity).differs_from(
      state_hash(text_in(snapshot_), behaviour.state_version()));
}

// Requires: `save` has succeeded for the entity.
journal::StoredState EntitySnapshots::saved(const Entity& entity) const {
  return {entity.id(), ShardEntities::durable(entity).revision,
          context_.type_of(entity).behaviour.state_version(), text_in(snapshot_)};
}

void EntitySnapshots::store(Entity& entity, journal::StoredState state, std::uint64_t needs) {
  if (entities_.set_uncounted(entity, false)) states_.ledger().count_new();
  state.as_of = states_.position();
  states_.retain(state, entity.hash(), needs);
}

void EntitySnapshots::retain(Turn& turn, Entity& entity) {
  const DurableState& state = ShardEntities::durable(entity);
  if (state.revision == 0) return;  // it has nothing in the log
  if (!states_.retains()) return;
  if (save(entity)) return store(entity, saved(entity), StoredStates::not_appended);
  unrecovered_.keep_whole_log(entity.id(), state.revision);
  turn.set_error("`save` failed");
  unrecovered_.add(turn, entity.id(), with_another_module("its state could not be saved when it stopped"));
}

void EntitySnapshots::copy(const Entity& entity) {
  const modules::Behaviour& behaviour = context_.type_of(entity).behaviour;
  copy_.bytes.clear();
  if (ShardEntities::durable(entity).revision != 0 &&
      behaviour.save(ShardEntities::slot(entity), SIZE_MAX, copy_.bytes) == SHOAL_STATUS_OK)
    copy_.version = behaviour.state_version();
}

std::size_t EntitySnapshots::reload_bytes() const {
  const Checkpoint& checkpoint = context_.journal->checkpoint();
  return states_.resume_point().is_set() ? checkpoint.bytes_since_light() : checkpoint.log_bytes();
}

void EntitySnapshots::copy_if_useful(Entity& entity) {
  DurableState& state = ShardEntities::durable(entity);
  const bool is_log_short = reload_bytes() < short_log_states * (state.state_bytes + record_bytes_typical);
  if (state.revision == 0 || is_log_short || context_.journal->staged_state(state)) return;
  const LaneClock& clock = context_.shared_state->clock;
  const std::int64_t begin_ns = clock.steady_ns();
  copy(entity);
  copy_.charge(begin_ns, clock.steady_ns());
  if (context_.policy.durability == Durability::events)
    state.state_bytes = static_cast<std::uint32_t>(std::min<std::size_t>(copy_.bytes.size(), UINT32_MAX));
}

// An event-sourced entity has no hash of its state, and its handler may have written to it directly.
void EntitySnapshots::copy_if_unchanged(Entity& entity) {
  const DurableState& state = ShardEntities::durable(entity);
  if (copy_.version || context_.policy.durability == Durability::events ||
      context_.journal->staged_state(state))
    return;
  copy(entity);
  if (copy_.version && state.differs_from(state_hash(text_in(copy_.bytes), *copy_.version))) drop_copy();
}

bool EntitySnapshots::revert(Entity& entity) {
  const DurableState& state = ShardEntities::durable(entity);
  auto before = context_.journal->staged_state(state);
  if (const auto version = std::exchange(copy_.version, std::nullopt))
    before = journal::StoredState{{}, state.revision, *version, text_in(copy_.bytes)};
  if (before) {
    store(entity, {entity.id(), state.revision, before->version, before->bytes}, StoredStates::not_appended);
    return true;
  }
  if (entities_.set_durable(entity, {}).revision == 0) return true;
  copy_.credit_read(reload_bytes());
  return false;
}

void EntitySnapshots::erase(std::string_view id, std::uint64_t hash) {
  const Entity* entity = entities_.find(id, hash);
  // The tombstone lowers the count.
  if (entity != nullptr && ShardEntities::durable(*entity).is_uncounted) states_.ledger().count_new();
  states_.erase(id, hash);
}

std::size_t EntitySnapshots::append_active(Entity& entity, Target target) {
  const WatchedState watch = context_.watched_state(entity.id());
  if (!entities_.is_active(entity) || ShardEntities::durable(entity).revision == 0 || !save(entity)) return 0;
  if (target != Target::store) append(saved(entity));
  if (target != Target::log && states_.ledger().has_store())
    store(entity, saved(entity), context_.journal->needed());
  return snapshot_.size();
}

void EntitySnapshots::append(const journal::StoredState& state) {
  const std::size_t snapshot_bytes_max = context_.journal->log().snapshot_bytes_max();
  if (state.bytes.size() > snapshot_bytes_max) {
    return unrecovered_.cannot_checkpoint(
        state.entity,
        fmt::format("it has {} bytes, but a snapshot holds at most {}; split it among several entities",
                    state.bytes.size(), snapshot_bytes_max));
  }
  context_.journal->append_snapshot(state);
}

// The state also goes to the store, once its snapshot is committed.
void EntitySnapshots::append(const journal::StoredState& state, std::uint64_t hash) {
  append(state);
  if (states_.ledger().has_store()) states_.ledger().put(state, hash, context_.journal->appended());
}

void EntitySnapshots::append_checked(const Turn& turn, const journal::SharedState& state,
                                     StuckEntities& stuck) {
  const std::uint64_t hash = hash_of(state->entity);
  const Generations& generations = context_.generations();
  if (context_.guard().bars(state->entity, generations[generations.side_of(hash)]))
    return append(state->view());
  const WatchedTurn watch = context_.watched(state->entity);
  const WatchedState access = context_.watched_state(state->entity);
  const EntitySwitch::Adapted adapted = switches_.adapt(turn, state, generations.side_of(hash));
  if (adapted.state != state) {
    // An outdated state is a valid base for the records that follow, but must not overwrite the store's.
    const auto newest = states_.ledger().peek(state->entity, hash);
    const bool is_newest = newest && newest->revision == state->revision &&
                           newest->version == state->version && newest->bytes == state->bytes;
    if (states_.ledger().was_put(state->entity, hash) && !is_newest) return append(adapted.state->view());
    states_.ledger().replace(adapted.state->view(), hash);
    // An entity that has fetched its state may not run until the other generation is gone.
    const Entity* entity = entities_.find(state->entity, hash);
    Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
    if (attachment != nullptr && attachment->returned != nullptr) attachment->returned = adapted.state;
    return append(adapted.state->view(), hash);
  }
  append(state->view());
  if (adapted.why_stuck.empty()) return;
  if (!context_.generations().resets()) return stuck.add(state->entity, adapted.why_stuck);
  unrecovered_.add(turn, state->entity, with_another_module(adapted.why_stuck));
}

void EntitySnapshots::append_again(Turn& turn, const Entity& entity) {
  ShardJournal& journal = *context_.journal;
  if (!journal.checkpoint().is_under_way()) return;
  const journal::SharedState state = state_at_hand(entity);
  if (state == nullptr) return;
  append(state->view(), entity.hash());
  journal.add_part(turn);
  turn.set_tag(journal.number_emits());
}

}  // namespace shoal::engine
