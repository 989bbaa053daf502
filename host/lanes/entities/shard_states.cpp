// States of a shard's entities that are not in memory as objects: how they come into the state store, into
// the checkpoints of the log, and back.

#include <algorithm>
#include <utility>

#include "host/lanes/entities/shard_receive.hpp"
#include "journal/record_codec.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::lanes {

namespace {

constexpr std::size_t write_bytes = 4 * 1024 * 1024;
constexpr std::size_t snapshot_bytes_max = journal::record_bytes_max_default / 2;

}  // namespace

journal::StoreShard Shard::store_shard() const {
  return {options_.journal->log_shard(), options_.journal->ownership()};
}

void Shard::open_store(const journal::Claimed& outcome) {
  if (!stored_.has_store()) return options_.journal->read();
  mark_ = {};
  mark_.epoch = outcome.epoch;
  if (!outcome.epochs.empty()) mark_.owner = outcome.epochs.back().owner;
  options_.surroundings->store->open(store_shard(), outcome.epochs);
}

void Shard::store_opened(const std::optional<journal::StoreMark>& mark) {
  is_store_open_ = true;
  is_store_as_left_ = mark.has_value();
  if (mark) {
    mark_.checkpoint_begin = mark->checkpoint_begin;
    mark_.checkpoint_end = mark->checkpoint_end;
  }
  options_.journal->read();
}

void Shard::close_store() {
  is_store_open_ = false;
  options_.surroundings->store->close(store_shard());
}

void Shard::forget_store() {
  is_store_open_ = false;
  written_ = writes_;
  appended_checkpoint_.reset();
  to_fetch_.clear();
  deferred_.clear();
  deferred_ids_.clear();
}

// It is made again from the log, and the shard with it.
void Shard::store_lacks(const std::string& what) {
  is_store_open_ = false;
  options_.surroundings->store->discard(store_shard(), "it has lost " + what);
}

// --- into the store

void Shard::keep_state(journal::ReadState state, std::uint64_t hash, std::uint64_t needs) {
  stored_.put(std::make_shared<const journal::ReadState>(std::move(state)), hash, needs);
  if (needs == StoredStates::not_appended && stored_.has_store() && !std::exchange(is_to_stamp_, true))
    options_.surroundings->lists.add(ShardList::to_stamp, *this);
}

void Shard::stamp_states() {
  is_to_stamp_ = false;
  stored_.stamp(options_.journal->appended());
}

// The mark follows a checkpoint when all that it said, and the store did not have, is in the same write or an
// earlier one.
void Shard::write_states() {
  if (!is_store_open_) return;
  while (write_some()) {
  }
  if (!to_reload_.empty()) options_.surroundings->lists.add(ShardList::to_reload, *this);
}

bool Shard::write_some() {
  // A state that waits here is replaced by a newer one, so that each entity takes memory once.
  if (options_.surroundings->is_store_stuck && written_ < writes_) return false;
  const std::uint64_t counted = options_.journal->counted();
  journal::StoreWrite write;
  bool is_due = stored_.next_write(counted, write_bytes, writes_ + 1, write.states);
  if (appended_checkpoint_ && appended_checkpoint_->end.value <= counted &&
      stored_.given_out(appended_checkpoint_->puts)) {
    mark_.checkpoint_begin = appended_checkpoint_->begin;
    mark_.checkpoint_end = appended_checkpoint_->end;
    appended_checkpoint_.reset();
    is_due = true;
  }
  if (!is_due) return false;
  mark_.counted = journal::Sequence{counted};
  write.of = store_shard();
  write.number = ++writes_;
  write.mark = mark_;
  options_.surroundings->store->write(std::move(write));
  return true;
}

// --- into a checkpoint

// The state stands in the log once more.
void Shard::append_state(const journal::StoredState& state) {
  if (state.bytes.size() > snapshot_bytes_max) {
    return stands_only_in_log(state.entity, "it has " + std::to_string(state.bytes.size()) +
                                                " bytes, more than one holds (" +
                                                std::to_string(snapshot_bytes_max) +
                                                ") and should be divided among several entities");
  }
  options_.journal->append_snapshot(state);
}

// And in the store when that counts.
void Shard::append_state(const journal::SharedState& state, std::uint64_t hash) {
  append_state(state->view());
  if (stored_.has_store()) stored_.put(state, hash, options_.journal->appended());
}

// An entity without an object may become one where the checkpoint has been already, from where it will not
// look any more. Requires: its turn has done nothing yet.
void Shard::append_again(Turn& turn, const Entity& entity) {
  ShardJournal& journal = *options_.journal;
  if (!journal.checkpoint().is_under_way()) return;
  const journal::SharedState state = state_at_hand(entity);
  if (state == nullptr) return;
  append_state(state, entity.hash());
  journal.add_part(turn);
  turn.set_tag(journal.number_emits());
}

// Entities that are not active, for about so many bytes; true when all have been written. What is on its way
// into the store when the walk begins is in the walk.
bool Shard::append_inactive(std::size_t bytes) {
  if (checkpoint_.step == CheckpointStep::active) {
    checkpoint_.step = CheckpointStep::settling;
    checkpoint_.puts = stored_.puts();
    checkpoint_.in_store_min = stored_.in_store_min();
    if (!stored_.has_store())
      stored_.for_each([&](const auto& state) { checkpoint_.in_memory.push_back(state.entity); });
  }
  if (!stored_.has_store()) {
    for (std::size_t appended = 0; appended < bytes && !checkpoint_.in_memory.empty();) {
      const journal::SharedState state = stored_.find(checkpoint_.in_memory.back());
      checkpoint_.in_memory.pop_back();
      if (state == nullptr) continue;
      append_state(state->view());
      appended += state->bytes.size();
    }
    return checkpoint_.in_memory.empty();
  }
  if (checkpoint_.step == CheckpointStep::settling && !stored_.given_out(checkpoint_.puts)) return false;
  if (checkpoint_.step == CheckpointStep::walked) append_chunk();
  if (checkpoint_.step == CheckpointStep::appended) return true;
  if (checkpoint_.step != CheckpointStep::walking) {
    checkpoint_.step = CheckpointStep::walking;
    options_.surroundings->store->walk(store_shard(), bytes);
  }
  return false;
}

void Shard::states_walked(const journal::StatesWalked& outcome) {
  if (checkpoint_.step != CheckpointStep::walking) return;
  checkpoint_.walked += outcome.states.size();
  // A state that the walk does not find would be gone with the log before the checkpoint.
  if (outcome.is_end && checkpoint_.walked < checkpoint_.in_store_min) {
    return store_lacks(std::to_string(checkpoint_.in_store_min - checkpoint_.walked) + " of " +
                       std::to_string(checkpoint_.in_store_min) + " states");
  }
  checkpoint_.step = CheckpointStep::walked;
  checkpoint_.chunk = outcome.states;
  checkpoint_.is_last_chunk = outcome.is_end;
}

// Active entities are in the checkpoint as they are now.
void Shard::append_chunk() {
  for (const journal::ReadState& state : std::exchange(checkpoint_.chunk, {})) {
    const Entity* entity = entities_.find(state.entity, hash_of(state.entity));
    if (entity != nullptr && is_made(*entity)) continue;
    append_state(state.view());
  }
  checkpoint_.step = checkpoint_.is_last_chunk ? CheckpointStep::appended : CheckpointStep::settling;
}

// --- and back

// Whether the store has to be asked for its state first.
bool Shard::is_in_store(const Entity* entity, std::string_view id, std::uint64_t hash) const {
  const Attachment* attachment = entity == nullptr ? nullptr : attachment_of(*entity);
  return (attachment == nullptr || attachment->returned == nullptr) && stored_.is_in_store(id, hash);
}

// Messages for the entity wait from now on.
Entity& Shard::fetch(Entity* entity, std::string_view id, std::uint64_t hash) {
  if (entity == nullptr) entity = &insert(id, hash);
  attach(*entity).mode = EntityMode::returning;
  if (to_fetch_.empty()) options_.surroundings->lists.add(ShardList::to_fetch, *this);
  to_fetch_.emplace_back(id);
  return *entity;
}

void Shard::fetch_states() {
  if (!to_fetch_.empty()) options_.surroundings->store->read(store_shard(), std::exchange(to_fetch_, {}));
}

void Shard::states_fetched(Turn& turn, const journal::StatesRead& outcome) {
  static const auto nothing = std::make_shared<const journal::ReadState>();
  const bool is_recovery = !is_open();
  for (const auto& [id, state] : outcome.states) {
    const std::uint64_t hash = hash_of(id);
    if (is_recovery) {
      const journal::SharedState known = stored_.find(id);
      if (state != nullptr && (known == nullptr || known->revision < state->revision))
        stored_.put(state, hash, 1);
      continue;
    }
    Entity* entity = entities_.find(id, hash);
    const Attachment* attachment = entity == nullptr ? nullptr : attachment_of(*entity);
    if (attachment == nullptr || attachment->mode != EntityMode::returning) continue;
    // An entity of which nothing was ever there may have the hash of another one: once in 2^64. The second
    // answer is believed.
    if (state == nullptr && is_store_as_left_) return store_lacks("the state of entity " + id);
    returned(turn, *entity, state == nullptr ? nothing : state);
  }
  if (!is_recovery) return;
  deferred_ids_.clear();
  journal::RecordDecoder decoder;
  for (const std::string& bytes : std::exchange(deferred_, {})) {
    const auto record = decoder.decode(bytes);
    SHOAL_ASSERT(record);
    replay_events(turn, std::get<journal::TurnRecord>(record.value()->body));
  }
}

// An entity for which no message waits becomes active at once: something else wants it.
void Shard::returned(Turn& turn, Entity& entity, journal::SharedState state) {
  Attachment& attachment = *attachment_of(entity);
  attachment.returned = std::move(state);
  attachment.mode = EntityMode::backing_off;
  attachment.mode_due = {};
  if (!attachment.waiting.empty()) return make_ready(entity);
  begin(turn, start_of(SHOAL_PHASE_RECEIVE, entity));
  make_active(turn, entity);
}

// Whether the store has what the record says of entities, or something newer.
bool Shard::is_in_stored_checkpoint(const journal::Record& record) const {
  if (is_open()) return false;
  const bool is_snapshot = record.header.kind == journal::RecordKind::snapshot;
  return record.header.sequence <= (is_snapshot ? mark_.checkpoint_end : mark_.checkpoint_begin) &&
         mark_.checkpoint_end.value > 0;
}

// A turn that changes what only the store has, or may have, waits for it; so do all that follow of the same
// entity. One that leaves memory while the log is read may have come into the store since.
bool Shard::defer(const journal::TurnRecord& record, std::string_view bytes) {
  if (is_open() || !stored_.has_store() || record.events.empty()) return false;
  if (!deferred_ids_.contains(std::string(record.entity))) {
    const std::uint64_t hash = hash_of(record.entity);
    const bool is_first = record.revision == record.events.size();
    const bool may_be_there = stored_.is_in_store(record.entity, hash) ||
                              (mark_.checkpoint_end.value > 0 && !is_first && !stored_.find(record.entity));
    if (!may_be_there || entities_.find(record.entity, hash) != nullptr) return false;
    deferred_ids_.emplace(record.entity);
  }
  deferred_.emplace_back(bytes);
  return true;
}

bool Shard::fetch_deferred() {
  if (deferred_.empty()) return false;
  options_.surroundings->store->read(store_shard(), {deferred_ids_.begin(), deferred_ids_.end()});
  return true;
}

}  // namespace shoal::lanes
