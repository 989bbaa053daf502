// Entities of a durable type: how what the log holds makes them again, where they are while they are not
// active, and what they were before a turn that failed.

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/lanes/entities/shard_receive.hpp"
#include "host/lanes/messages/lane_clock.hpp"
#include "shoal/base/assert.hpp"
#include "shoal/base/bytes.hpp"

namespace shoal::lanes {
namespace {

// Of the event that made the entity's revision `revision`.
std::string why_not_applied(const modules::EntityType& type, const journal::Event& event,
                            std::uint64_t revision) {
  const modules::EventTable::Identity identity{event.number, event.version};
  const std::string which = type.events.name(identity) + " (revision " + std::to_string(revision) + ") ";
  if (type.events.find(identity)) return which + "could not be applied";
  const modules::Generation& module = *type.generation;
  const auto newest = type.events.newest_version(event.number);
  return which + "is unknown to module " + module.id() + " " + module.version() +
         (newest ? ", which has version " + std::to_string(*newest) : "");
}

std::string why_not_loaded(const modules::EntityType& type, std::uint32_t version) {
  const std::uint32_t newest = type.behaviour.state_version();
  if (version <= newest) return "its state could not be read";
  const modules::Generation& module = *type.generation;
  return "its state has version " + std::to_string(version) + ", module " + module.id() + " " +
         module.version() + " reads up to " + std::to_string(newest);
}

std::string with_another_module(std::string_view why) {
  return std::string(why) + ": load a module that can read it and restart the host";
}

}  // namespace

Entity& Shard::insert(std::string_view id, std::uint64_t hash) {
  Entity& entity = entities_.insert(id, hash);
  if (options_.journal) durable(entity) = {};
  return entity;
}

// A turn of a durable entity, or the first one after such a turn that is of none: where it sends.
void Shard::begin_near_log(Turn& turn) const {
  if (options_.journal) return turn.set_tag(options_.journal->begin(turn));
  turn.send_to(options_.surroundings->outputs, nullptr);
}

// An object of the entity is in its slot. False where it cannot have the state that it had.
bool Shard::enter_durable(Turn& turn, Entity& entity, bool is_new) {
  if (is_new && !load_state(turn, entity)) return false;
  options_.journal->enter(entities_.slot(entity));
  return true;
}

// The effects of the turn go to the log. Requires: there is an object in the slot.
shoal_status Shard::record(Turn& turn, Entity& entity) {
  return options_.journal->turn_ended(turn, entity.id(), entities_.slot(entity), durable(entity));
}

// Gives a new object the state its entity had when it left memory. False where it cannot read it: then there
// is no object.
bool Shard::load_state(Turn& turn, Entity& entity) {
  durable(entity) = {};
  const journal::SharedState stored = state_at_hand(entity);
  if (Attachment* attachment = attachment_of(entity)) attachment->returned.reset();
  if (stored == nullptr) return true;
  const shoal_status status = options_.type->behaviour.load(entities_.slot(entity), stored->version,
                                                            to_bytes(std::string_view(stored->bytes)));
  if (status != SHOAL_STATUS_OK) {
    not_recovered(turn, entity, why_not_loaded(*options_.type, stored->version));
    return false;
  }
  durable(entity) = {stored->revision, state_hash(stored->bytes, stored->version), 0};
  stored_.activated(entity.id());
  return true;
}

// The state of an entity that has no object; null where the log has none.
journal::SharedState Shard::state_at_hand(const Entity& entity) const {
  journal::SharedState state = stored_.find(entity.id());
  const Attachment* attachment = attachment_of(entity);
  if (state == nullptr && attachment != nullptr) state = attachment->returned;
  return state == nullptr || state->revision == 0 ? nullptr : state;
}

// An entity that has no message runs: its object is made, and gets the state it had. Requires: its turn has
// begun.
TurnResult Shard::make_active(Turn& turn, Entity& entity) {
  prepare(turn, entity);
  if (!construct(turn, entity)) return {DeadLetterReason::construct_failed};
  if (!enter_durable(turn, entity, true)) return {};
  if (attachment_of(entity) != nullptr) make_ready(entity);
  return own_ended(turn, entity, SHOAL_STATUS_OK);
}

// Writes the entity's state into `snapshot_`; events may have made it of any size.
bool Shard::save(const Entity& entity) {
  snapshot_.clear();
  if (options_.type->behaviour.save(entities_.slot(entity), SIZE_MAX, snapshot_) == SHOAL_STATUS_OK)
    return true;
  stands_only_in_log(entity.id(), "`save` failed");
  return false;
}

// Gives the bytes of the snapshot; none of an entity of which nothing is in the log.
std::size_t Shard::snapshot(const Entity& entity) {
  const DurableState& state = durable(entity);
  if (!is_made(entity) || state.revision == 0 || !save(entity)) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(snapshot_.data()), snapshot_.size());
  const std::uint32_t version = options_.type->behaviour.state_version();
  if (stored_.has_store()) {
    append_state(std::make_shared<const journal::ReadState>(journal::ReadState{
                     std::string(entity.id()), state.revision, version, std::string(bytes)}),
                 entity.hash());
  } else {
    append_state({entity.id(), state.revision, version, bytes});
  }
  return bytes.size();
}

// Active entities first, then those that are not: one that leaves memory meanwhile is among these, or has
// been written.
void Shard::checkpoint(std::size_t bytes) {
  ShardJournal& journal = *options_.journal;
  // What has ended while its state was to be read again stands in the log only.
  if (is_only_in_log_ || stopping_) return;
  if (journal.checkpoint().is_due()) {
    journal.checkpoint().begin();
    checkpoint_ = {};
  }
  if (!journal.checkpoint().is_under_way()) return;
  std::size_t appended = 0;
  for (; appended < bytes && checkpoint_.block < entities_.block_count(); ++checkpoint_.block) {
    if (const Entity* entity = entities_.in_block(checkpoint_.block)) appended += snapshot(*entity);
  }
  if (appended >= bytes) return;
  // Entities that fail from now on are in the checkpoint, and come into it once more when they have been
  // read.
  if (!checkpoint_.reloads)
    checkpoint_.reloads = reloads_ + (reloading_.empty() ? 0 : 1) + (to_reload_.empty() ? 0 : 1);
  if (reloads_ < *checkpoint_.reloads) return;
  if (!append_inactive(bytes - appended) || is_only_in_log_) return;
  const journal::Sequence begin = *journal.checkpoint().first_record();
  if (journal.checkpoint().try_end())
    appended_checkpoint_ = AppendedCheckpoint{begin, journal::Sequence{journal.appended()}, stored_.puts()};
}

// Keeps the state of an entity that leaves memory. Requires: there is an object in the slot.
void Shard::retain_state(Turn& turn, Entity& entity) {
  const DurableState& state = durable(entity);
  if (state.revision == 0) return;  // nothing of it is in the log
  if (save(entity)) {
    return keep_state({std::string(entity.id()), state.revision, options_.type->behaviour.state_version(),
                       std::string(snapshot_.begin(), snapshot_.end())},
                      entity.hash(), StoredStates::not_appended);
  }
  turn.set_error("`save` failed");
  cannot_recover(turn, entity.id(), with_another_module("its state could not be written as it ended"));
}

// A turn has failed: what the entity was before is read from the log, or is at hand. Requires: the object is
// gone.
void Shard::reload_later(Turn& turn, Entity& entity) {
  DurableState& state = durable(entity);
  if (const auto staged = options_.journal->staged_state(state)) {
    keep_state({std::string(entity.id()), state.revision, options_.type->behaviour.state_version(),
                std::string(to_view(*staged))},
               entity.hash(), StoredStates::not_appended);
    return settle_failure(turn, entity);
  }
  if (std::exchange(state, DurableState{}).revision == 0) return settle_failure(turn, entity);
  Attachment& attachment = attach(entity);
  cancel_timers(attachment);
  attachment.mode = EntityMode::reloading;
  attachment.failure = turn.error();
  entities_.renew(entity);
  to_reload_.emplace(entity.id());
  options_.surroundings->lists.add(ShardList::to_reload, *this);
}

// States on their way into the store stay here meanwhile: the events that are read go on from them.
void Shard::start_reload() {
  reloading_.swap(to_reload_);
  for (const std::string& id : reloading_) {
    if (const journal::SharedState state = stored_.find(id))
      stored_.put(state, hash_of(id), StoredStates::held);
  }
}

bool Shard::is_replayed(std::string_view id) const {
  if (is_open()) return reloading_.contains(std::string(id));
  return unrecovered_.empty() || !unrecovered_.contains(std::string(id));
}

// The entity, as it was found, with an object; null where that could not be made.
Entity* Shard::recover(Turn& turn, std::string_view id, std::uint64_t hash, Entity* entity) {
  if (entity == nullptr) entity = &insert(id, hash);
  begin(turn, start_of(SHOAL_PHASE_RECEIVE, *entity));
  prepare(turn, *entity);
  turn.enter(SHOAL_PHASE_CONSTRUCT);
  const modules::EntityType& type = *options_.type;
  const shoal_status status = type.behaviour.construct(entities_.slot(*entity), turn.abi());
  turn.enter(SHOAL_PHASE_RECEIVE);
  if (status != SHOAL_STATUS_OK) {
    cannot_recover(turn, id, with_another_module("the entity could not be made"));
    spdlog::error("type {} entity {}: it could not be made again from the log: {}", type.name, id,
                  turn.error());
    end(*entity);
    return nullptr;
  }
  constructed(turn, *entity, status);
  // It may have left memory while the log is read, for want of room.
  if (!load_state(turn, *entity)) return nullptr;
  if (!is_open() && turn.durable()->reminders() > 0) to_make_anew_.emplace_back(id);
  if (!is_open() && turn.changed()) apply(turn, *entity, []() -> Retained { SHOAL_ASSERT(false); });
  return entity;
}

void Shard::cannot_recover(const Turn& turn, std::string_view id, std::string_view why) {
  unrecovered_.insert_or_assign(
      std::string(id), FailureBudget::Parked{turn.steady_now_ns() / ns_per_ms, 0,
                                             "the entity could not be recovered: " + std::string(why)});
}

bool Shard::has_found_all(Turn& turn) {
  if (!stateless_.empty() && is_store_as_left_) {
    store_lacks("the state of entity " + *stateless_.begin());
    return false;
  }
  park_stateless(turn);
  // Reminders that constructors have set count with a turn only: the next turn makes these entities anew.
  for (const std::string& id : std::exchange(to_make_anew_, {})) {
    Entity* entity = entities_.find(id, hash_of(id));
    if (entity != nullptr && is_made(*entity)) unload(turn, *entity);
  }
  return true;
}

// Each would begin anew as if it had never been.
void Shard::park_stateless(const Turn& turn) {
  for (const std::string& id : std::exchange(stateless_, {})) {
    constexpr std::string_view why =
        "the log has events of it, but not the state that they follow: restore a backup of the journal";
    spdlog::error("type {} entity {}: {}", options_.type->name, id, why);
    cannot_recover(turn, id, why);
    is_only_in_log_ = true;
  }
}

// The object is gone, and nothing more is done with the entity until somebody can read what it was.
void Shard::not_recovered(Turn& turn, Entity& entity, std::string_view what) {
  const std::string why = with_another_module(what);
  spdlog::error("type {} entity {}: {}", options_.type->name, entity.id(), why);
  turn.set_error(what);
  cannot_recover(turn, entity.id(), why);
  destroy_object(entity);
  end(entity);
}

// No checkpoint could say what it is: none ends from now on, so that nothing of the log is deleted.
void Shard::stands_only_in_log(std::string_view id, std::string_view why) {
  if (std::exchange(is_only_in_log_, true)) return;
  spdlog::error(
      "type {} shard {}: the state of entity {} cannot be written to a checkpoint: {}: the shard goes on, "
      "but its log only grows until the host is restarted and can write it",
      options_.type->name, options_.id.value, id, why);
}

void Shard::replay(Turn& turn, const journal::Record& record, std::string_view bytes) {
  replay_entities(turn, record, bytes);
  if (is_open()) return;
  ShardJournal& journal = *options_.journal;
  if (const auto* turn_record = std::get_if<journal::TurnRecord>(&record.body)) {
    journal.replay(record.header, turn_record->effects);
  } else if (const auto* states = std::get_if<journal::States>(&record.body)) {
    journal.replay(record.header, states->effects);
  } else if (const auto* part = std::get_if<journal::CheckpointPart>(&record.body)) {
    journal.replay(*part);
  } else if (const auto* renew = std::get_if<journal::Renew>(&record.body)) {
    journal.emits().replay_done(renew->emits_done);
  }
}

// Messages for the entity would go to another shard.
void Shard::look_at_home(std::string_view id) {
  if (is_open() || !misplaced_.empty() || options_.placement->admits(to_bytes(id), options_.id)) return;
  misplaced_ = "entity " + std::string(id) + " has its state here, but " + why_elsewhere(id) +
               ": name the partitioner that it was placed by in types." + options_.type->name +
               ".partitioner, or begin with an empty journal, and restart the host";
}

void Shard::replay_entities(Turn& turn, const journal::Record& record, std::string_view bytes) {
  const bool is_in_store = is_in_stored_checkpoint(record);
  const auto replay_stored = [&](const journal::StoredState& state) {
    look_at_home(state.entity);
    if (is_in_store) {
      stored_.note_in_store(hash_of(state.entity));
    } else if (is_replayed(state.entity)) {
      replay_state(turn, state);
    }
  };
  if (const auto* turn_record = std::get_if<journal::TurnRecord>(&record.body)) {
    if (turn_record->revision == turn_record->events.size()) look_at_home(turn_record->entity);
    if (is_in_store) {
      if (!turn_record->events.empty()) stored_.note_in_store(hash_of(turn_record->entity));
    } else if (is_replayed(turn_record->entity) && !defer(*turn_record, bytes)) {
      replay_events(turn, *turn_record);
    }
  } else if (const auto* states = std::get_if<journal::States>(&record.body)) {
    std::for_each(states->entities.begin(), states->entities.end(), replay_stored);
  } else if (const auto* snapshot = std::get_if<journal::Snapshot>(&record.body)) {
    // A state that has come into the store since the reading began is there as it was, or newer.
    const std::string_view id = snapshot->state.entity;
    if (is_open() || !stored_.is_in_store(id, hash_of(id))) replay_stored(snapshot->state);
  }
}

// Events that the entity has had already are passed over: a snapshot held them. What begins behind what is
// known has its snapshot still to come.
void Shard::replay_events(Turn& turn, const journal::TurnRecord& record) {
  if (record.events.empty()) return;
  const std::uint64_t first = record.revision - record.events.size() + 1;
  const std::uint64_t hash = hash_of(record.entity);
  Entity* known = entities_.find(record.entity, hash);
  const bool has_state = known != nullptr && is_made(*known);
  const journal::SharedState stored = has_state ? nullptr : stored_.find(record.entity);
  const std::uint64_t revision = has_state ? durable(*known).revision : stored ? stored->revision : 0;
  if (record.revision <= revision) return;
  if (first > revision + 1) {
    stateless_.emplace(record.entity);
    return;
  }
  Entity* const entity = has_state ? known : recover(turn, record.entity, hash, known);
  if (entity == nullptr) {
    is_only_in_log_ = true;  // a checkpoint would say what it was before these events
    return;
  }
  const modules::EntityType& type = *options_.type;
  turn.enter(SHOAL_PHASE_APPLY);
  for (std::uint64_t at = revision + 1 - first; at < record.events.size(); ++at) {
    const journal::Event& event = record.events[at];
    const auto index = type.events.find({event.number, event.version});
    shoal_status status = SHOAL_STATUS_NOT_FOUND;
    if (index) {
      status = type.behaviour.apply(entities_.slot(*entity), *index, event.version, to_bytes(event.bytes));
    }
    if (status != SHOAL_STATUS_OK) [[unlikely]] {
      is_only_in_log_ = true;
      return not_recovered(turn, *entity, why_not_applied(type, event, first + at));
    }
  }
  durable(*entity).revision = record.revision;
}

// An entity that is no object becomes none for it.
void Shard::replay_state(Turn& turn, const journal::StoredState& state) {
  if (!stateless_.empty()) stateless_.erase(std::string(state.entity));
  const std::uint64_t hash = hash_of(state.entity);
  Entity* entity = entities_.find(state.entity, hash);
  if (entity == nullptr || !is_made(*entity)) {
    const journal::SharedState known = stored_.find(state.entity);
    if (known != nullptr && state.revision <= known->revision) return;
    // States that are read again wait for the end: a checkpoint may have an older one behind a newer one.
    const std::uint64_t needs = is_open() ? StoredStates::held : 1;
    return keep_state({std::string(state.entity), state.revision, state.version, std::string(state.bytes)},
                      hash, needs);
  }
  DurableState& known = durable(*entity);
  if (state.revision <= known.revision) return;
  begin(turn, start_of(SHOAL_PHASE_RECEIVE, *entity));
  prepare(turn, *entity);
  const shoal_status status =
      options_.type->behaviour.load(entities_.slot(*entity), state.version, to_bytes(state.bytes));
  if (status != SHOAL_STATUS_OK) {
    is_only_in_log_ = true;
    return not_recovered(turn, *entity, why_not_loaded(*options_.type, state.version));
  }
  known.revision = state.revision;
  known.saved_hash = state_hash(state.bytes, state.version);
}

void Shard::reloaded(Turn& turn) {
  ++reloads_;
  park_stateless(turn);
  for (const std::string& id : std::exchange(reloading_, {})) {
    if (const journal::SharedState state = stored_.find(id)) stored_.put(state, hash_of(id), 1);
    Entity* entity = entities_.find(id, hash_of(id));
    Attachment* attachment = entity == nullptr ? nullptr : attachment_of(*entity);
    if (attachment == nullptr) continue;
    begin(turn, start_of(SHOAL_PHASE_RECEIVE, *entity));
    turn.set_error(attachment->failure);
    if (has_object(attachment->mode)) {
      retain_state(turn, *entity);
      destroy_object(*entity);
    }
    append_again(turn, *entity);
    settle_failure(turn, *entity);
  }
  reload_puts_ = stored_.puts();
  if (!to_reload_.empty()) options_.surroundings->lists.add(ShardList::to_reload, *this);
}

void Shard::throw_away(const Drop& drop) {
  for (Entity* entity : all_entities()) {
    if (Attachment* attachment = attachment_of(*entity)) drop_waiting(*attachment, drop);
    if (is_made(*entity)) destroy_object(*entity);
    detach(*entity);
    entities_.erase(*entity);
  }
  const ShardJournal* journal = options_.journal.get();
  const std::uint64_t counted = journal == nullptr                      ? 0
                                : journal->log_ownership().is_leaving() ? journal->appended()
                                                                        : journal->counted();
  options_.memory->requests.forget_behind(options_.id, counted);
  stored_.clear();
  forget_store();
  unrecovered_.clear();
  stateless_.clear();
  to_make_anew_.clear();
  is_only_in_log_ = false;
  to_reload_.clear();
  reloading_.clear();
}

}  // namespace shoal::lanes
