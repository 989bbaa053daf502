#include "host/engine/entities/edits/entity_edits.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "host/api/edit_parts.hpp"
#include "host/engine/entities/replacement/constructor_turn.hpp"
#include "host/engine/turns/turn_capture.hpp"

namespace shoal::engine {
namespace {

using management::Edit;
using management::EditOptions;
using management::EditOutcome;

constexpr std::size_t edit_fetches_max = 16;
constexpr std::size_t edit_fetch_ids_max = 256;
constexpr std::size_t edit_batch_bytes_max = 256 * 1024;  // keeps a batch from delaying the lane's turns
constexpr std::size_t edit_queue_max = 64;                // of a blocking entity's own turns

Error entity_is_busy() {
  return error(ErrorCode::unavailable,
               "the entity is busy, loading or stopping: try again, or park it first");
}

EditOutcome outcome_of_draft(Result<EditDraft> draft) {
  return draft ? std::move(draft).value().outcome : management::failed_edit(draft.error());
}

void show_edit_to_watch(const ShardContext& context, const Turn& turn, const Edit& edit,
                        const EditDraft& draft) {
  EntityWatches& watches = context.shared_state->watches;
  const auto capture = watches.begin(context.type->name, edit.id, nullptr, turn.steady_now_ns());
  if (!capture) return;
  capture->set_edit(turn, edit.is_row() ? fmt::format("{}[{}]", edit.map, edit.key) : "", draft.before,
                    draft.after);
  watches.end(*capture);
}

// Edits a non-durable entity. If it has no `object`, and the draft applies, one is constructed in `in`.
Result<EditDraft> edit_in_place(Turn& turn, const TypedSlot& in, const void* object, const Edit& edit,
                                const EditOptions& options) {
  TemporaryObject result(*in.type);
  SHOAL_TRY(draft, draft_state(turn, {object}, edit, options, result));
  if (!draft.applies) return draft;
  const shoal_bytes state = to_bytes(draft.state.bytes);
  if (object == nullptr) {
    SHOAL_TRYV(load_object(turn, in, draft.state.version, state));
  } else if (in.type->behaviour.load(in.slot, draft.state.version, state) != SHOAL_STATUS_OK) {
    return error(ErrorCode::unreachable, "the entity may be partly changed: {}",
                 why_not_loaded(*in.type, draft.state.version));
  }
  return draft;
}

}  // namespace

void EntityEdits::fetch(const management::EditBatch& batch, OnStored next) {
  std::vector<std::string> ids;
  for (const Edit& edit : batch.edits) {
    if (edit.is_row() || ids.size() == edit_fetch_ids_max) continue;
    const Entity* entity = needs_.entities.find(edit.id, hash_of(edit.id));
    if ((entity == nullptr || !needs_.entities.is_made(*entity)) &&
        needs_.snapshots.is_in_store(entity, edit.id, hash_of(edit.id)))
      ids.push_back(edit.id);
  }
  const journal::StatesRead none;
  if (ids.empty()) return next(&none);
  if (fetches_.size() == edit_fetches_max || !needs_.states.is_store_open()) return next(nullptr);
  needs_.states.read(ids);
  fetches_.push_back({std::move(ids), std::move(next)});
}

// If an activation has requested the same ids, it gets the other of two equivalent outcomes.
bool EntityEdits::states_fetched(const journal::StatesRead& outcome) {
  const auto has_id = [](const std::string& id, const auto& state) { return state.first == id; };
  if (fetches_.empty() || !std::ranges::equal(fetches_.front().ids, outcome.states, has_id)) return false;
  const OnStored next = std::move(fetches_.front().next);
  fetches_.pop_front();
  next(&outcome);
  return true;
}

void EntityEdits::clear() {
  for (const Fetch& pending : std::exchange(fetches_, {})) pending.next(nullptr);
}

management::EditOutcomes EntityEdits::apply(Turn& turn, const management::EditBatch& batch,
                                            const journal::StatesRead& stored) {
  std::vector<EditOutcome> outcomes;
  EditOutcome deferred{management::EditStatus::unavailable, "the shard has yielded to other work: try again"};
  std::size_t bytes = 0;
  for (const Edit& edit : batch.edits) {
    const WatchedTurn watch = needs_.context.watched(edit.id);
    const WatchedState access = needs_.context.watched_state(edit.id);
    needs_.context.begin(turn, {edit.id});
    Result<EditDraft> draft = edit.is_row()            ? edit_row(turn, edit, batch.options)
                              : needs_.context.journal ? edit_durable(turn, edit, batch.options, stored)
                                                       : edit_volatile(turn, edit, batch.options);
    turn.roll_back();  // whatever has not been recorded
    // No edit may overtake one that will be retried.
    if (!draft && draft.error().code == ErrorCode::unavailable) {
      deferred.detail = draft.error().message;
      break;
    }
    if (draft) bytes += draft.value().before.size() + draft.value().after.size();
    if (draft && draft.value().applies) show_edit_to_watch(needs_.context, turn, edit, draft.value());
    outcomes.push_back(outcome_of_draft(std::move(draft)));
    if (bytes > edit_batch_bytes_max) break;
  }
  turn.begin();  // the turn must not keep a view of an id
  outcomes.resize(batch.edits.size(), deferred);
  return {std::move(outcomes)};
}

void EntityEdits::submit(Turn& turn, const management::EditBatch& batch, OnEdited done) {
  const auto pending = std::make_shared<management::PendingOutcomes>(
      batch.edits.size(), management::failed_edit(entity_is_busy()), std::move(done));
  for (std::size_t index = 0; index < batch.edits.size(); ++index) {
    const Edit& edit = batch.edits[index];
    const Result<Entity*> entity = find_or_add_volatile(turn, edit);
    if (!entity) {
      pending->outcomes[index] = management::failed_edit(entity.error());
      continue;
    }
    const auto applied = std::make_shared<EditDraft>();
    const auto run = [pending, index, applied, edit, options = batch.options](Turn& pooled, void* slot,
                                                                              const void* object) {
      Result<EditDraft> draft = edit_in_place(pooled, {pooled.entity().type, slot}, object, edit, options);
      const bool is_applied = draft && draft.value().applies;
      if (is_applied) *applied = draft.value();
      pending->outcomes[index] = outcome_of_draft(std::move(draft));
      return is_applied;
    };
    const auto on_applied = [this, applied, edit](const Turn& ended) {
      show_edit_to_watch(needs_.context, ended, edit, *applied);
    };
    needs_.waiting.add_own(*entity.value(), EditTurn{run, on_applied});
  }
}

// Returns null if the entity is not in the table.
Result<Entity*> EntityEdits::find_editable(std::string_view id) const {
  Entity* entity = needs_.entities.find(id, hash_of(id));
  const Attachment* attachment = entity == nullptr ? nullptr : needs_.entities.attachment_of(*entity);
  if (needs_.reloads.includes(id) || (attachment != nullptr && (holds_what_waits(attachment->mode) ||
                                                                attachment->own.size() >= edit_queue_max)))
    return entity_is_busy();
  return entity;
}

// An added entity is removed again if it has no object when it is next examined.
Result<Entity*> EntityEdits::find_or_add_volatile(Turn& turn, const Edit& edit) {
  if (edit.is_row()) return error(ErrorCode::refused, "type {} has no rows", needs_.context.type->name);
  SHOAL_TRY(entity, find_editable(edit.id));
  if (entity != nullptr && needs_.entities.is_made(*entity)) return entity;
  if (needs_.life.check_new(turn, edit.id) != DeadLetterReason::none)
    return error(ErrorCode::refused, "the entity has no state, and cannot be created: {}", turn.error());
  if (entity != nullptr) return entity;
  entity = &needs_.entities.insert(edit.id, hash_of(edit.id));
  needs_.entities.attach(*entity).mode = EntityMode::backing_off;
  return entity;
}

const modules::EntityType& EntityEdits::type_for(const Entity* entity, std::string_view id) const {
  const Generations& generations = needs_.context.generations();
  const bool is_made = entity != nullptr && needs_.entities.is_made(*entity);
  return generations[is_made ? entity->side() : generations.side_of(hash_of(id))];
}

std::size_t EntityEdits::erase_rows(Turn& turn, const std::string& id, std::string_view prefix,
                                    std::size_t count_max) {
  needs_.context.begin(turn, {id});
  turn.entity().type = &type_for(needs_.entities.find(id, hash_of(id)), id);
  RowChanges& changes = turn.durable()->rows();
  std::size_t count = 0;
  for (; count < count_max; ++count) {
    const Row* row = changes.rows()->seek(id, prefix, SHOAL_SEEK_AT_OR_AFTER);
    if (row == nullptr || !row->key().starts_with(prefix) ||
        changes.erase(id, std::string(row->key())) != SHOAL_STATUS_OK)
      break;
  }
  if (count > 0 && !needs_.context.journal->rows_edited(turn, id)) count = 0;
  turn.roll_back();  // whatever has not been recorded
  turn.begin();      // the turn must not keep a view of the id
  return count;
}

Result<void> EntityEdits::publish(Turn& turn, const std::string& id) {
  const WatchedTurn watch = needs_.context.watched(id);
  const WatchedState access = needs_.context.watched_state(id);
  needs_.context.begin(turn, {id});
  Result<void> staged = stage_existing(turn, id);
  turn.roll_back();  // whatever has not been recorded
  turn.begin();      // the turn must not keep a view of the id
  return staged;
}

Result<void> EntityEdits::stage_existing(Turn& turn, const std::string& id) {
  SHOAL_TRY(entity, find_editable(id));
  ShardJournal& journal = *needs_.context.journal;
  turn.entity().type = &type_for(entity, id);
  if (entity != nullptr && needs_.entities.is_made(*entity)) {
    const DurableState& state = ShardEntities::durable(*entity);
    return state.revision == 0 ? success()
                               : journal.stage_existing(turn, ShardEntities::slot(*entity), state);
  }
  journal::StatesRead stored;
  auto read = needs_.states.read_now(id, hash_of(id));
  stored.states.emplace_back(id,
                             read ? std::make_shared<const journal::ReadState>(std::move(*read)) : nullptr);
  ConstructorTurn constructor(needs_.context, turn, id);
  TemporaryObject inactive(*turn.entity().type);
  SHOAL_TRY(current, load_inactive(constructor.get(), entity, stored, inactive));
  if (journal.store().has_failed()) return error(ErrorCode::unavailable, std::string(why_store_failed));
  if (current.durable.revision == 0) return success();
  if (current.former.object == nullptr) return error(ErrorCode::refused, "its state cannot be read");
  return journal.stage_existing(turn, current.former.object, current.durable);
}

Result<EditDraft> EntityEdits::edit_row(Turn& turn, const Edit& edit, const EditOptions& options) {
  turn.entity().type = &type_for(needs_.entities.find(edit.id, hash_of(edit.id)), edit.id);
  SHOAL_TRY(draft, draft_row(turn, edit, options));
  if (!draft.applies) return draft;
  SHOAL_TRYV(needs_.context.journal->rows_edited(turn, edit.id));
  needs_.life.retries().expedite(edit.id);
  return draft;
}

Result<EditDraft> EntityEdits::edit_volatile(Turn& turn, const Edit& edit, const EditOptions& options) {
  SHOAL_TRY(found, find_or_add_volatile(turn, edit));
  const bool is_made = needs_.entities.is_made(*found);
  Entity& entity = is_made ? *found : needs_.life.place(turn, *found);
  needs_.context.prepare(turn, entity, needs_.entities.attachment_of(entity));
  void* slot = ShardEntities::slot(entity);
  Result<EditDraft> draft =
      edit_in_place(turn, {turn.entity().type, slot}, is_made ? slot : nullptr, edit, options);
  if (draft && draft.value().applies) needs_.life.edited(turn, entity);
  if (!is_made) needs_.waiting.make_ready(entity);
  return draft;
}

Result<EditDraft> EntityEdits::edit_durable(Turn& turn, const Edit& edit, const EditOptions& options,
                                            const journal::StatesRead& stored) {
  SHOAL_TRY(entity, find_editable(edit.id));
  const bool is_made = entity != nullptr && needs_.entities.is_made(*entity);
  const modules::EntityType& type = type_for(entity, edit.id);
  ConstructorTurn constructor(needs_.context, turn, edit.id);
  TemporaryObject inactive(type);
  SHOAL_TRY(current,
            is_made ? Result<Stored>(Stored{{ShardEntities::slot(*entity)}, ShardEntities::durable(*entity)})
                    : load_inactive(constructor.get(), entity, stored, inactive));
  TemporaryObject result(type);
  SHOAL_TRY(draft, draft_state(constructor.get(), current.former, edit, options, result));
  const LogAppender& log = needs_.context.journal->log();
  if (draft.state.bytes.size() > log.state_bytes_max(current.durable.state_bytes))
    return error(ErrorCode::refused, "the state has {} bytes, which exceeds {}", draft.state.bytes.size(),
                 TurnLimit::description);
  if (!draft.applies) return draft;
  turn.entity().type = &type;
  SHOAL_TRYV(needs_.context.journal->state_edited(turn, edit.id, result.slot().slot, current.durable));
  draft.state.revision = current.durable.revision;
  if (is_made) needs_.entities.set_durable(*entity, current.durable);
  install(constructor.get(), entity, draft.state);
  return draft;
}

Result<EntityEdits::Stored> EntityEdits::load_inactive(Turn& constructor, const Entity* entity,
                                                       const journal::StatesRead& stored,
                                                       TemporaryObject& into) const {
  const std::string_view id = to_view(constructor.abi()->entity_id);
  journal::SharedState state =
      entity == nullptr ? needs_.states.ledger().find(id) : needs_.snapshots.state_at_hand(*entity);
  if (needs_.snapshots.is_in_store(entity, id, hash_of(id))) {
    const auto found = std::ranges::find_if(stored.states, [id](const auto& one) { return one.first == id; });
    if (found == stored.states.end()) return entity_is_busy();
    state = found->second;
    if (state == nullptr && !needs_.states.accept_absence(id)) return entity_is_busy();
  }
  const std::uint64_t revision = state == nullptr ? 0 : state->revision;
  Stored current{.durable = {.revision = std::max(revision, needs_.unrecovered.logged_revision(id))}};
  if (current.durable.revision == 0) return current;
  if (state != nullptr) current.durable.state_bytes = static_cast<std::uint32_t>(state->bytes.size());
  current.former.unreadable = fmt::format("revision {}", current.durable.revision);
  if (revision < current.durable.revision || needs_.context.guard().bars(id, *into.slot().type))
    return current;
  const Generations& generations = needs_.context.generations();
  if (generations.are_two() && !generations.is_standby())
    state = needs_.switches.adapt(constructor, state, generations.side_of(hash_of(id))).state;
  if (into.load(constructor, *state)) current.former = {into.slot().slot};
  return current;
}

// An active entity gets a new object, so that nothing which it has derived from its old state survives.
void EntityEdits::install(Turn& constructor, Entity* entity, const journal::ReadState& state) {
  const std::uint64_t hash = hash_of(state.entity);
  needs_.context.notify_followers(hash);
  ShardJournal& journal = *needs_.context.journal;
  // Until the next checkpoint, each recovery would report the entity's old records again.
  if (needs_.unrecovered.logged_revision(state.entity) > 0) journal.checkpoint().request();
  needs_.unrecovered.forget(state.entity);
  needs_.life.retries().expedite(state.entity);
  if (entity != nullptr && needs_.entities.is_made(*entity)) {
    needs_.life.destroy_object(*entity);
    needs_.context.prepare(constructor, *entity, nullptr);
    if (load_object(constructor, {constructor.entity().type, ShardEntities::slot(*entity)}, state.version,
                    to_bytes(state.bytes))) {
      if (constructor.changed()) needs_.timers.merge(constructor, *entity, needs_.entities.attach(*entity));
      needs_.life.constructed(constructor, *entity);
      return needs_.waiting.make_ready(*entity);
    }
    needs_.life.end(*entity);
  } else if (entity != nullptr) {
    needs_.entities.attachment_of(*entity)->returned.reset();
  }
  needs_.states.retain(state.view(), hash, StoredStates::not_appended);
  if (needs_.context.policy.remembers()) journal.remembered().start_again(state.entity, hash);
}

}  // namespace shoal::engine
