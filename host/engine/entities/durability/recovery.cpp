#include "host/engine/entities/durability/recovery.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "host/modules/logged_error.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::engine {

namespace {

// A recovery from a light checkpoint passes few ids, but a changed partitioner misplaces at least half of
// all.
constexpr std::size_t placement_sample_size = 64;

// `revision` is the one that the event made.
std::string why_not_applied(const modules::EntityType& type, const journal::Event& event,
                            std::uint64_t revision) {
  const modules::EventTable::Identity identity{event.number, event.version};
  const std::string which = fmt::format("{} (revision {})", type.events.name(identity), revision);
  if (type.events.find(identity))
    return modules::with_logged_error(fmt::format("{} could not be applied", which));
  const auto newest = type.events.newest_version(event.number);
  return fmt::format("{} is unknown to module {} {}{}", which, type.module_id, type.module_version,
                     newest ? fmt::format(", which has version {}", *newest) : "");
}

}  // namespace

void Recovery::replay(Turn& turn, const journal::Record& record) {
  if (!is_abandoned()) replay_entities(turn, record);
  if (context_.is_open()) return;
  ShardJournal& journal = *context_.journal;
  if (const auto* turn_record = std::get_if<journal::TurnRecord>(&record.body)) {
    journal.replay(record.header, turn_record->effects);
  } else if (const auto* states = std::get_if<journal::States>(&record.body)) {
    journal.replay(record.header, states->effects);
  } else if (const auto* part = std::get_if<journal::CheckpointPart>(&record.body)) {
    journal.replay(*part);
  } else if (const auto* renew = std::get_if<journal::Renew>(&record.body)) {
    journal.emits().replay_done(renew->emits_done);
  } else if (const auto* producer = std::get_if<journal::Producer>(&record.body)) {
    journal.transactions().replay(*producer);
  } else if (const auto* watermarks = std::get_if<Watermarks>(&record.body)) {
    journal.watermarks().replay(*watermarks);
  } else if (const auto* annotation = std::get_if<journal::Annotation>(&record.body)) {
    // Only hosts of 0.3.0 and earlier note lost timers.
    if (annotation->kind != Annotations::Kind::lost_timer) journal.annotations().replay(*annotation);
  }
}

void Recovery::replay_entities(Turn& turn, const journal::Record& record) {
  if (!context_.is_open()) states_.note_replayed(record.header);
  if (states_.is_resumed() && !std::exchange(is_sampled_, true)) [[unlikely]] {
    for (const auto& [id, size] : context_.journal->store().sample(placement_sample_size))
      check_placement(id);
  }
  if (context_.journal->has_read_ahead()) replay_checkpoint(record);
  for (const std::string_view id : journal::erased_by(record.body)) replay_erasure(id, record);
  const bool is_in_store = states_.is_in_stored_checkpoint(record);
  const auto replay_stored = [&](const journal::StoredState& state) {
    check_placement(state.entity);
    if (is_in_store) {
      states_.ledger().note_in_store(state.entity);
    } else if (is_replayed(state.entity) || supersedes_unreadable(state)) {
      if (state.revision == 1 && !context_.is_open()) states_.ledger().count_new();
      replay_state(state);
    }
  };
  if (const auto* turn_record = std::get_if<journal::TurnRecord>(&record.body)) {
    if (turn_record->revision == turn_record->events.size()) check_placement(turn_record->entity);
    if (is_in_store) {
      if (!turn_record->events.empty()) states_.ledger().note_in_store(turn_record->entity);
    } else if (unrecovered_.find(turn_record->entity) != nullptr) {
      if (unrecovered_.logged_revision(turn_record->entity) > 0 && is_wanted(turn_record->entity))
        unrecovered_.keep_whole_log(turn_record->entity, turn_record->revision);
    } else if (is_wanted(turn_record->entity)) {
      replay_events(turn, *turn_record, record.header.sequence);
    }
  } else if (const auto* states = std::get_if<journal::States>(&record.body)) {
    for (auto rest = states->entities; !rest.empty();) {
      const auto group = rest.first(std::min(rest.size(), StoredStates::prefetched_max));
      states_.ledger().prefetch(group);
      std::for_each(group.begin(), group.end(), replay_stored);
      rest = rest.subspan(group.size());
    }
  } else if (const auto* snapshot = std::get_if<journal::Snapshot>(&record.body)) {
    // A state that has reached the store since the replay began is the same or newer.
    const std::string_view id = snapshot->state.entity;
    if (context_.is_open() || is_in_store) return replay_stored(snapshot->state);
    if (checkpoint_ || !states_.ledger().knows_ids()) return replay_snapshot(snapshot->state);
    if (!states_.ledger().is_in_store(id, hash_of(id))) replay_stored(snapshot->state);
  }
}

// A reader copies each checkpoint to the store, as the owner does, so that the store's mark advances.
void Recovery::replay_checkpoint(const journal::Record& record) {
  if (record.header.kind == journal::RecordKind::checkpoint_begin) {
    checkpoint_ = record.header.sequence;
    if (states_.ledger().knows_ids()) states_.ledger().track_puts();
  } else if (const auto* end = std::get_if<journal::CheckpointEnd>(&record.body)) {
    const bool is_whole = std::exchange(checkpoint_, std::nullopt) == end->begin;
    states_.ledger().stop_tracking();
    if (is_whole && problem().empty()) states_.checkpoint_replayed(end->begin, record.header.sequence);
  }
}

// Whether the store has the snapshot's state, or a newer one. One with the same revision may differ, because
// a module replacement may have changed its format.
bool Recovery::is_stored(const journal::StoredState& snapshot, std::uint64_t hash) {
  StoredStates& ledger = states_.ledger();
  // Only a state that has been put since the checkpoint began can be newer than the snapshot.
  if (ledger.knows_ids())
    return ledger.was_put(snapshot.entity, hash) && ledger.is_in_store(snapshot.entity, hash);
  ledger.stop_tracking();
  if (ledger.peek(snapshot.entity, hash)) return false;
  auto stored = states_.read_now(snapshot.entity, hash);
  if (!stored) ledger.count_new();
  if (stored) stored->as_of = snapshot.as_of;
  return stored && (stored->revision > snapshot.revision || stored->view() == snapshot);
}

void Recovery::replay_snapshot(journal::StoredState state) {
  state.as_of = context_.journal->checkpoint().last_begin();
  check_placement(state.entity);
  if (!is_replayed(state.entity) && !supersedes_unreadable(state)) return;
  StoredStates& ledger = states_.ledger();
  const std::uint64_t hash = hash_of(state.entity);
  if (entities_.find(state.entity, hash) != nullptr) {
    replay_state(state);
    if (!ledger.has_store()) return;
  } else if (is_stored(state, hash)) {
    return;
  }
  if (!stateless_.empty()) stateless_.erase(std::string(state.entity));
  const auto known = ledger.peek(state.entity, hash);
  if (!known || known->revision <= state.revision) ledger.put_recovered(state, hash);
}

// Revisions begin at 1 again after an erasure, so they cannot tell an erased entity from its successor. All
// that is known about the id is therefore dropped, even a newer state in the store: the rest of the log has
// the successor's whole history.
void Recovery::replay_erasure(std::string_view id, const journal::Record& record) {
  const std::uint64_t hash = hash_of(id);
  if (states_.is_in_stored_checkpoint(record)) return states_.ledger().note_not_in_store(id);
  if (context_.is_open() && !reloads_.includes(id)) return;
  if (context_.is_open()) {
    states_.ledger().put_tombstone(id, hash, StoredStates::held);
  } else {
    states_.ledger().put_recovered({id, 0, 0, {}}, hash);
  }
  unrecovered_.forget(id);
  stateless_.erase(std::string(id));
  Entity* entity = entities_.find(id, hash);
  if (entity != nullptr && entities_.is_made(*entity)) {
    const WatchedState watch = context_.watched_state(id);
    life_.destroy_object(*entity);
    if (!context_.is_open()) life_.end(*entity);
  }
  if (context_.is_open()) await_reload(id);
}

// Queues the entity's messages until its reload has ended. Requires: the entity has no object.
Attachment& Recovery::await_reload(std::string_view id) {
  Entity* found = entities_.find(id, hash_of(id));
  Attachment& attachment = entities_.attach(found != nullptr ? *found : entities_.insert(id, hash_of(id)));
  attachment.mode = EntityMode::reloading;
  attachment.returned.reset();
  return attachment;
}

// Messages for a misplaced entity would go to another shard.
void Recovery::check_placement(std::string_view id) {
  if (context_.is_open() || !misplaced_.empty() || context_.placement->admits(to_bytes(id), context_.id))
    return;
  misplaced_ = fmt::format(
      "this shard holds the state of entity {}, but {}: set types.{}.partitioner, id_separator and workers "
      "to the values that placed it, or start with an empty journal, and restart the host",
      id, context_.why_elsewhere(id), context_.type->name);
}

bool Recovery::is_replayed(std::string_view id) const {
  return unrecovered_.find(id) == nullptr && is_wanted(id);
}

// A later state, such as an operator's repair, does not depend on the records that could not be replayed.
bool Recovery::supersedes_unreadable(const journal::StoredState& state) {
  const std::uint64_t unreadable = unrecovered_.logged_revision(state.entity);
  if (unreadable == 0 || state.revision <= unreadable || !is_wanted(state.entity)) return false;
  unrecovered_.forget(state.entity);
  if (context_.is_open()) await_reload(state.entity);
  return true;
}

// Events that a snapshot covers are skipped. So are events after a gap, whose snapshot is still to come, and
// events that precede the stored state without being part of it, whose entity's erasure is still to come.
void Recovery::replay_events(Turn& turn, const journal::TurnRecord& record, journal::Sequence sequence) {
  if (record.events.empty()) return;
  const std::uint64_t first = record.revision - record.events.size() + 1;
  const std::uint64_t hash = hash_of(record.entity);
  Entity* known = entities_.find(record.entity, hash);
  const bool has_state = known != nullptr && entities_.is_made(*known);
  // The entity may have been evicted during the replay, or be older than the replay's start.
  if (!has_state && !context_.is_open() &&
      (first > 1 || states_.ledger().may_be_in_store(record.entity, hash))) {
    if (const auto read = states_.read_now(record.entity, hash))
      states_.ledger().put_recovered(read->view(), hash);
  }
  const auto stored = has_state ? std::nullopt : states_.ledger().peek(record.entity, hash);
  const std::uint64_t revision = has_state ? ShardEntities::durable(*known).revision
                                 : stored  ? stored->revision
                                           : 0;
  if (record.revision <= revision) return;
  if (first > revision + 1 || (stored && sequence < stored->as_of)) {
    stateless_[std::string(record.entity)] = record.revision;
    return;
  }
  const WatchedState watch = context_.watched_state(record.entity);
  std::optional<Side> recorder = recorder_of(record);
  if (context_.guard().screens() && !avoid_barred(record.entity, recorder)) [[unlikely]] {
    unrecovered_.keep_whole_log(record.entity, record.revision);
    if (has_state) return life_.not_recovered(turn, *known, "its state has crashed a host");
    return unrecovered_.add(turn, record.entity, context_.guard().why_parked(record.entity));
  }
  Entity* entity = has_state ? known : recover(turn, record.entity, known, recorder);
  if (entity != nullptr && recorder && entity->side() != *recorder)
    entity = switch_to(turn, *entity, *recorder);
  if (entity == nullptr) {
    // A checkpoint would store its state from before these events.
    unrecovered_.keep_whole_log(record.entity, record.revision);
    return;
  }
  const modules::EntityType& type = context_.type_of(*entity);
  turn.entity().type = &type;
  turn.enter(SHOAL_PHASE_APPLY);
  for (std::uint64_t at = revision + 1 - first; at < record.events.size(); ++at) {
    const journal::Event& event = record.events[at];
    const auto index = type.events.find({event.number, event.version});
    shoal_status status = SHOAL_STATUS_NOT_FOUND;
    if (index) {
      modules::clear_logged_error();
      status =
          type.behaviour.apply(ShardEntities::slot(*entity), *index, event.version, to_bytes(event.bytes));
    }
    if (status != SHOAL_STATUS_OK) [[unlikely]] {
      unrecovered_.keep_whole_log(record.entity, record.revision);
      return life_.not_recovered(turn, *entity, why_not_applied(type, event, first + at));
    }
  }
  ShardEntities::durable(*entity).revision = record.revision;
}

// Another `apply` might produce a state that nobody has seen. Returns nullopt if the entity's own generation
// applies the events: there is only one build, or the file that recorded them is not loaded.
std::optional<Side> Recovery::recorder_of(const journal::TurnRecord& record) const {
  const Generations& generations = context_.generations();
  if (!generations.are_two() || generations[0].build == generations[1].build) return std::nullopt;
  for (const Side side : {generations.old_side(), generations.new_side()}) {
    if (generations[side].build == record.effects.module_version) return side;
  }
  return std::nullopt;
}

// Replaces a generation that must not touch the entity's state with the one that the entity belongs to.
// Returns false if that one is barred too.
bool Recovery::avoid_barred(std::string_view id, std::optional<Side>& side) const {
  const Generations& generations = context_.generations();
  const Side own = generations.side_of(hash_of(id));
  if (side && context_.guard().bars(id, generations[*side])) side = own;
  return !context_.guard().bars(id, generations[side.value_or(own)]);
}

// Returns null, and marks the entity as unreadable, if it can't switch.
Entity* Recovery::switch_to(Turn& turn, Entity& entity, Side side) {
  if (side != context_.generations().side_of(entity.hash())) switches_.note_stray();
  context_.begin(turn, SHOAL_PHASE_RECEIVE, entity);
  const Result<Entity*> switched = switches_.switch_entity(turn, entity);
  if (switched) return switched.value();
  life_.not_recovered(turn, entity,
                      fmt::format("it can't switch to the generation that recorded its events: {}",
                                  switched.error().message));
  return nullptr;
}

// A state creates no object: it is retained as bytes if its entity has none.
void Recovery::replay_state(const journal::StoredState& state) {
  if (!stateless_.empty()) stateless_.erase(std::string(state.entity));
  const std::uint64_t hash = hash_of(state.entity);
  Entity* entity = entities_.find(state.entity, hash);
  const auto retain = [&] {
    if (!context_.is_open()) return states_.ledger().put_recovered(state, hash);
    // Reloaded states are held until the end, because a checkpoint may have an older one after a newer one.
    states_.retain(state, hash, StoredStates::held);
  };
  if (entity == nullptr || !entities_.is_made(*entity)) {
    const auto known = states_.ledger().peek(state.entity, hash);
    if (!known || state.revision > known->revision) retain();
    return;
  }
  if (state.revision <= ShardEntities::durable(*entity).revision) return;
  const WatchedState watch = context_.watched_state(state.entity);
  // The state may need the other generation, and the object may hold data that was derived from a state which
  // an operator has replaced. So the state is loaded like that of an entity without an object.
  life_.destroy_object(*entity);
  if (context_.is_open()) {
    entities_.attachment_of(*entity)->mode = EntityMode::reloading;
  } else {
    life_.end(*entity);
  }
  retain();
}

// Returns the entity with an object, on `side` if that can load its state, or null if its constructor failed.
// `entity` may be null.
Entity* Recovery::recover(Turn& turn, std::string_view id, Entity* entity, std::optional<Side> side) {
  if (entity == nullptr) entity = &entities_.insert(id, hash_of(id));
  context_.begin(turn, SHOAL_PHASE_RECEIVE, *entity);
  entity = side ? &life_.place_on(turn, *entity, *side) : &life_.place(turn, *entity);
  context_.prepare(turn, *entity, entities_.attachment_of(*entity));
  turn.enter(SHOAL_PHASE_CONSTRUCT);
  const modules::EntityType& type = context_.type_of(*entity);
  const shoal_status status = type.behaviour.construct(ShardEntities::slot(*entity), turn.abi());
  turn.enter(SHOAL_PHASE_RECEIVE);
  if (status != SHOAL_STATUS_OK) {
    unrecovered_.add(turn, id, with_another_module("its constructor failed"));
    spdlog::error("type {} entity {}: its constructor failed during recovery from the log: {}", type.name, id,
                  turn.error());
    life_.end(*entity);
    return nullptr;
  }
  life_.constructed(turn, *entity);
  if (context_.is_open()) entities_.attach(*entity).mode = EntityMode::rebuilding;
  // The entity may have been evicted during the replay.
  if (!life_.load_state(turn, *entity)) return nullptr;
  if (context_.is_open()) return entity;
  // A reader has no timers.
  const bool drops_changes = turn.changed() && context_.journal->is_reading_ahead();
  if (drops_changes || turn.durable()->reminders() > 0) to_reconstruct_.emplace_back(id);
  if (!drops_changes && turn.changed()) life_.apply_own(turn, *entity);
  return entity;
}

bool Recovery::has_found_all(Turn& turn) {
  if (is_abandoned() || context_.journal->store().has_failed()) return false;
  if (!stateless_.empty() && states_.is_store_as_left()) {
    states_.discard_store(fmt::format("the state of entity {}", stateless_.begin()->first));
    return false;
  }
  add_stateless(turn);
  unload_reconstructed(turn);
  if (std::exchange(checkpoint_, std::nullopt)) states_.ledger().stop_tracking();
  return true;
}

// A constructor's reminders are logged only with a turn, so the next turn constructs these entities again.
void Recovery::unload_reconstructed(Turn& turn) {
  for (const std::string& id : std::exchange(to_reconstruct_, {})) {
    Entity* entity = entities_.find(id, hash_of(id));
    if (entity != nullptr && entities_.is_made(*entity)) life_.unload(turn, *entity);
  }
}

std::string Recovery::problem() const {
  if (!misplaced_.empty()) return misplaced_;
  if (!unrecovered_.all().empty()) {
    const auto& [id, parked] = *unrecovered_.all().begin();
    return fmt::format("entity {}: {}", id, parked.reason);
  }
  // The store may lack a state because of an erasure that is still to come.
  if (checkpoint_ || stateless_.empty() || states_.is_store_ahead() || context_.journal->store().has_failed())
    return "";
  return fmt::format("entity {} has events, but no state precedes them", stateless_.begin()->first);
}

// An entity without its state would otherwise silently start empty.
void Recovery::add_stateless(const Turn& turn) {
  for (const auto& [id, revision] : std::exchange(stateless_, {})) {
    constexpr std::string_view why =
        "the log has its events, but not the snapshot that precedes them: restore a backup of the journal "
        "(docs/operations/backup.md)";
    spdlog::error("type {} entity {}: {}", context_.type->name, id, why);
    unrecovered_.add(turn, id, why);
    unrecovered_.keep_whole_log(id, revision);
  }
}

void Recovery::reloaded(Turn& turn) {
  // The replayed states are older than their entities were, so they stay held, and never reach the store.
  if (is_abandoned() || context_.journal->store().has_failed()) return;
  add_stateless(turn);
  reloads_.finish(unrecovered_.needs_whole_log(), [&](const std::string& id) {
    Entity* entity = entities_.find(id, hash_of(id));
    Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
    if (attachment == nullptr) return;
    const WatchedState watch = context_.watched_state(id);
    context_.begin(turn, SHOAL_PHASE_RECEIVE, *entity);
    turn.set_error(attachment->failure);
    if (has_object(attachment->mode)) {
      snapshots_.retain(turn, *entity);
      life_.destroy_object(*entity);
    }
    const Generations& generations = context_.generations();
    const Side side = generations.side_of(entity->hash());
    if (generations.are_two() && !context_.guard().bars(id, generations[side]))
      snapshots_.adapt(turn, *entity, side);
    snapshots_.append_again(turn, *entity);
    if (std::exchange(attachment->is_reread, false)) return life_.end(*entity);
    if (attachment->retries == 0) return life_.settle_failure(turn, *entity);
    attachment->mode = EntityMode::backing_off;
    if (attachment->retry_due == TimerId{}) life_.retries().expedite(id);
  });
}

bool Recovery::may_reread() const {
  return std::ranges::none_of(unrecovered_.all(),
                              [this](const auto& parked) { return reloads_.includes(parked.first); });
}

void Recovery::reread() {
  for (const auto& [id, unreadable] : unrecovered_.all()) {
    life_.retries().expedite(id);
    if (!unrecovered_.needs_whole_log()) continue;
    await_reload(id).is_reread = true;
    reloads_.add(id);
  }
  unrecovered_.clear();
}

void Recovery::clear() {
  checkpoint_.reset();
  stateless_.clear();
  to_reconstruct_.clear();
  is_sampled_ = false;
}

}  // namespace shoal::engine
