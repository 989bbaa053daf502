#include "host/engine/entities/durability/entity_checkpoint.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include <fmt/core.h>

namespace shoal::engine {

namespace {

using Target = EntitySnapshots::Target;

constexpr std::size_t snapshot_bytes_beside = 48;  // about what a snapshot's record has beside id and state
constexpr std::size_t free_block_bytes = 8;        // what skipping a free block counts for in a step
// Copying a state to the store costs about as much processor time as the turns that write this much log.
constexpr std::size_t log_bytes_per_copy = 128;
// Copies are negligible while they add at most this fraction to the time of the turns.
constexpr std::size_t negligible_copies_divisor = 8;
constexpr std::uint32_t sampled_states = 32;

// The median, unlike the mean, is not raised by one huge state that happens to be in the sample.
std::size_t median_snapshot_bytes(std::vector<std::size_t> sizes) {
  if (sizes.empty()) return 0;
  std::sort(sizes.begin(), sizes.end());
  return sizes[(sizes.size() - 1) / 2] + snapshot_bytes_beside;
}

}  // namespace

bool EntityCheckpoint::write(std::size_t bytes, const Check* check) {
  ShardJournal& journal = *context_.journal;
  // A closing shard may have ended an entity that waited for its reload, whose state only the log has.
  if (unrecovered_.needs_whole_log() || context_.flags().is_closing || journal.store().has_failed())
    return false;
  // Erasures add little to the log, so they alone would never free the space of the erased entities.
  if (2 * state_count() < progress_.state_count_max) journal.checkpoint().request_smaller();
  if (journal.checkpoint().is_due() && journal.checkpoint().may_postpone()) {
    journal.checkpoint().postpone(estimate_bytes());
    progress_.target = Target::log;  // nothing is copied to the store
    progress_.state_count_max = state_count();
  }
  if (journal.store().has_failed()) return false;
  if (journal.checkpoint().is_due()) {
    journal.checkpoint().begin();
    journal.crashes().append_to_checkpoint();
    begin_pass(check);
  }
  if (!journal.checkpoint().is_under_way()) return false;
  progress_.state_count_max = std::max(progress_.state_count_max, state_count());
  const std::uint64_t last_record = journal.appended();
  const Step step = progress_.step;
  append_entities(bytes, check);
  return journal.appended() != last_record || progress_.step != step;
}

// Copying the active entities' states to the store lets the store's mark advance, so that a restart need not
// rebuild the store. That pays only if the copies are few, or if most states are in the store anyway. A
// module replacement always copies, so that the store keeps no state in the old format.
void EntityCheckpoint::begin_pass(const Check* check) {
  progress_ = {};
  progress_.block_end = entities_.block_count();
  const std::size_t negligible =
      context_.journal->checkpoint().interval_bytes_min() / log_bytes_per_copy / negligible_copies_divisor;
  const std::size_t copies_max = std::max(negligible, states_.ledger().stored_count() / 2);
  if (check == nullptr && entities_.size() > copies_max) progress_.target = Target::log;
}

// After a checkpoint that has copied all states to the store, only erasures lower the count. After any other,
// passivation can at most halve it.
std::size_t EntityCheckpoint::state_count() const {
  const StoredStates& stored = states_.ledger();
  if (!stored.has_store()) return entities_.size() + stored.size();
  return std::max<std::size_t>(stored.stored_count(), progress_.target == Target::log ? entities_.size() : 0);
}

// Estimates the size of a checkpoint from the numbers of states and rows, and from samples of their sizes.
std::size_t EntityCheckpoint::estimate_bytes() const {
  const StoredStates& ledger = states_.ledger();
  std::vector<std::size_t> active;  // of the entities that the ledger does not count
  const std::uint32_t stride = entities_.block_count() / sampled_states + 1;
  for (std::uint32_t block = stride - 1; block < entities_.block_count(); block += stride) {
    Entity* entity = entities_.in_block(block);
    if (entity == nullptr || !entities_.is_active(*entity)) continue;
    const DurableState& state = ShardEntities::durable(*entity);
    if (state.revision > 0 && (state.is_uncounted || !ledger.has_store()))
      active.push_back(entity->id().size() + state.state_bytes);
  }
  const std::size_t inactive_count = ledger.has_store() ? ledger.stored_count() : ledger.size();
  std::vector<std::size_t> inactive;
  if (2 * ledger.size() >= inactive_count) {
    for (const std::string& id : ledger.ids(sampled_states))
      inactive.push_back(id.size() + ledger.peek(id, hash_of(id))->bytes.size());
  } else {
    for (const auto& [id, size] : context_.journal->store().sample(sampled_states))
      inactive.push_back(id.size() + size);
  }
  std::size_t bytes = active.size() * stride * median_snapshot_bytes(active) +
                      inactive_count * median_snapshot_bytes(inactive);
  for (const RowWriteBack* table : context_.journal->tables().write_backs()) bytes += table->estimate_bytes();
  return bytes;
}

void EntityCheckpoint::append_entities(std::size_t bytes, const Check* check) {
  ShardJournal& journal = *context_.journal;
  std::size_t appended = 0;
  const std::uint32_t block_end = std::min(progress_.block_end, entities_.block_count());
  for (; appended < bytes && progress_.block < block_end; ++progress_.block) {
    Entity* entity = entities_.in_block(progress_.block);
    appended += entity == nullptr ? free_block_bytes
                                  : snapshots_.append_active(*entity, progress_.target) +
                                        entity->id().size() + snapshot_bytes_beside;
  }
  if (appended >= bytes) return;
  // Entities that fail from now on are already in the checkpoint, and are appended again after their reload.
  if (!progress_.reloads) progress_.reloads = reloads_.wanted();
  if (reloads_.finished() < *progress_.reloads) return;
  if (!append_inactive(bytes - appended, check) || unrecovered_.needs_whole_log()) return;
  if (progress_.starts_over) {
    begin_pass(check);
    return;
  }
  const journal::Sequence begin = *journal.checkpoint().first_record();
  if (journal.try_end_checkpoint() && progress_.target == Target::log_and_store)
    states_.checkpoint_appended(begin);
}

// The store runs one scan at a time, so the current one has to finish first.
void EntityCheckpoint::start_over() { progress_.starts_over = true; }

// Appends about `bytes`, and returns true when all inactive entities are written. The scan includes the
// states that were being written to the store when it began.
bool EntityCheckpoint::append_inactive(std::size_t bytes, const Check* check) {
  if (progress_.step == Step::active) {
    progress_.step = Step::settling;
    progress_.puts = states_.ledger().puts();
    progress_.in_store_min = states_.ledger().in_store_min();
    progress_.erasures = states_.ledger().erasures();
    if (states_.ledger().has_store()) states_.ledger().track_erasures();
    if ((check != nullptr || progress_.target == Target::log) && states_.ledger().has_store())
      states_.ledger().track_puts();
    if (!states_.ledger().has_store())
      states_.ledger().for_each([&](const auto& state) { progress_.in_memory.emplace_back(state.entity); });
  }
  if (!states_.ledger().has_store()) {
    for (std::size_t appended = 0; appended < bytes && !progress_.in_memory.empty();) {
      const journal::SharedState state = states_.ledger().find(progress_.in_memory.back());
      progress_.in_memory.pop_back();
      if (state == nullptr) continue;
      append_state(state, check);
      appended += state->bytes.size() + state->entity.size() + snapshot_bytes_beside;
    }
    return progress_.in_memory.empty();
  }
  if (progress_.step == Step::settling && !states_.ledger().given_out(progress_.puts)) return false;
  if (progress_.step == Step::walked) append_chunk(check);
  if (progress_.step == Step::appended) return true;
  if (progress_.step != Step::walking) {
    progress_.step = Step::walking;
    states_.ledger().prune_tracking();
    states_.walk(bytes);
  }
  return false;
}

void EntityCheckpoint::states_walked(const journal::StatesWalked& outcome) {
  if (progress_.step != Step::walking) return;
  progress_.walked += outcome.states.size();
  // A state that the scan misses would be lost when the log before the checkpoint is deleted.
  const std::size_t accounted = progress_.walked + (states_.ledger().erasures() - progress_.erasures);
  if (outcome.is_end && accounted < progress_.in_store_min) {
    return states_.discard_store(
        fmt::format("{} of {} states", progress_.in_store_min - accounted, progress_.in_store_min));
  }
  if (outcome.is_end && !states_.ledger().knows_ids()) {
    states_.ledger().recount(progress_.walked);
    progress_.state_count_max = 0;  // it was an estimate
  }
  progress_.step = Step::walked;
  progress_.chunk = outcome.states;
  progress_.is_last_chunk = outcome.is_end;
}

// Active entities are written with their current state. The scan's snapshot of them may be outdated. A
// snapshot that followed its entity's erasure in the log would bring the entity back.
void EntityCheckpoint::append_chunk(const Check* check) {
  for (journal::ReadState& state : std::exchange(progress_.chunk, {})) {
    const std::uint64_t hash = hash_of(state.entity);
    const Entity* entity = entities_.find(state.entity, hash);
    if ((entity != nullptr && entities_.is_active(*entity)) ||
        states_.ledger().was_erased(state.entity, hash))
      continue;
    // An entity that has been active during the checkpoint is in the log already. Without its copy, the
    // scan's state may be older than the checkpoint, and a reader of the log must not take that for a valid
    // base.
    if (progress_.target == Target::log &&
        (states_.ledger().was_put(state.entity, hash) || is_reloading(entity)))
      continue;
    if (check == nullptr || !states_.ledger().is_tracking()) {
      snapshots_.append(state.view());
    } else if (const journal::SharedState newer = states_.ledger().find(state.entity)) {
      append_state(newer, check);
    } else {
      append_state(std::make_shared<const journal::ReadState>(std::move(state)), check);
    }
  }
  if (progress_.is_last_chunk) {
    states_.ledger().stop_tracking();
    states_.ledger().stop_tracking_erasures();
  }
  progress_.step = progress_.is_last_chunk ? Step::appended : Step::settling;
}

bool EntityCheckpoint::is_reloading(const Entity* entity) const {
  const Attachment* attachment = entity == nullptr ? nullptr : entities_.attachment_of(*entity);
  return attachment != nullptr &&
         (attachment->mode == EntityMode::reloading || attachment->mode == EntityMode::rebuilding);
}

// An entity that is being reloaded has failed since the checkpoint visited it, or will be appended after the
// reload. Its state here may be outdated, or even that of an erased entity with the same id.
void EntityCheckpoint::append_state(const journal::SharedState& state, const Check* check) {
  if (is_reloading(entities_.find(state->entity, hash_of(state->entity)))) return;
  if (check == nullptr) return snapshots_.append(state->view());
  snapshots_.append_checked(check->turn, state, check->stuck);
}

}  // namespace shoal::engine
