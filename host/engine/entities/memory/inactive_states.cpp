#include "host/engine/entities/memory/inactive_states.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

namespace shoal::engine {

namespace {

// Small writes hold up neither the lane, which copies and frees their states, nor the store's reads. With two
// in flight, the store need not wait for the lane.
constexpr std::size_t write_bytes = 512 * 1024;
constexpr std::uint64_t writes_in_flight_max = 2;

StoredStates::Backlogs backlogs_of(const ShardContext& context) {
  ShardSharedState& lane = *context.shared_state;
  if (lane.store == nullptr || context.policy.is_replicated()) return {};
  const bool is_reader = context.journal && context.journal->is_reading_ahead();
  return {&lane.store_backlog, is_reader ? &lane.read_ahead_backlog : &lane.recovered_backlog};
}

}  // namespace

InactiveStates::InactiveStates(const ShardContext& context)
    : context_(context), stored_(backlogs_of(context)) {}

journal::StoreShard InactiveStates::store_shard() const {
  return {context_.journal->log_shard(), context_.journal->ownership()};
}

void InactiveStates::open_store(const journal::Claimed& outcome) {
  if (!stored_.has_store()) return context_.journal->read();
  const bool is_open = context_.journal->has_read_ahead();
  if (!is_open) mark_ = {};
  mark_.epoch = outcome.epoch;
  if (!outcome.epochs.empty()) mark_.owner = outcome.epochs.back().owner;
  if (is_open) return context_.journal->read();
  context_.shared_state->store->open(store_shard(), outcome.epochs);
}

journal::StoreShard InactiveStates::open_store_ahead(std::vector<journal::OwnedEpoch> epochs) {
  context_.shared_state->store->open(store_shard(), std::move(epochs));
  return store_shard();
}

void InactiveStates::store_opened(const std::optional<journal::StoreMark>& mark) {
  is_store_open_ = true;
  is_store_as_left_ = is_age_unchecked_ = mark.has_value();
  is_store_outdated_ = false;
  if (mark) {
    mark_.checkpoint_begin = mark->checkpoint_begin;
    mark_.checkpoint_end = mark->checkpoint_end;
  }
  found_mark_ = mark.value_or(journal::StoreMark{});
  if (!context_.journal->is_reading_ahead()) context_.journal->read();
}

void InactiveStates::close_store() {
  is_store_open_ = false;
  context_.shared_state->store->close(store_shard());
}

void InactiveStates::discard_store(const std::string& what) {
  is_store_open_ = false;
  context_.shared_state->store->discard(store_shard(), fmt::format("it has lost {}", what));
}

// Such a store would save no work either, because the log begins with a newer checkpoint than the store's.
void InactiveStates::drop_if_older_than(journal::Sequence first) {
  if (first.value <= std::max<std::uint64_t>(mark_.checkpoint_begin.value, 1)) return;
  mark_.checkpoint_begin = mark_.checkpoint_end = {};
  is_store_as_left_ = false;
  is_store_outdated_ = true;
}

bool InactiveStates::is_in_stored_checkpoint(const journal::Record& record) const {
  if (context_.is_open()) return false;
  const bool is_snapshot = record.header.kind == journal::RecordKind::snapshot;
  return record.header.sequence <= (is_snapshot ? mark_.checkpoint_end : mark_.checkpoint_begin) &&
         has_stored_checkpoint();
}

void InactiveStates::retain(const journal::StoredState& state, std::uint64_t hash, std::uint64_t needs) {
  // An entity that leaves memory during a recovery has only committed changes.
  if (context_.journal->is_recovering() || context_.journal->has_read_ahead())
    return stored_.put_recovered(state, hash);
  stored_.put(state, hash, needs);
  if (needs == StoredStates::not_appended) enlist_to_stamp();
}

void InactiveStates::erase(std::string_view id, std::uint64_t hash) {
  stored_.put_tombstone(id, hash, StoredStates::not_appended);
  enlist_to_stamp();
}

void InactiveStates::enlist_to_stamp() {
  if (stored_.has_store() && !std::exchange(is_to_stamp_, true)) context_.enlist(ShardList::to_stamp);
}

void InactiveStates::stamp() {
  is_to_stamp_ = false;
  stored_.stamp(context_.journal->appended());
}

void InactiveStates::checkpoint_appended(journal::Sequence begin) {
  appended_checkpoint_ =
      AppendedCheckpoint{begin, journal::Sequence{context_.journal->appended()}, stored_.puts()};
}

void InactiveStates::checkpoint_replayed(journal::Sequence begin, journal::Sequence last) {
  if (last > mark_.checkpoint_end) appended_checkpoint_ = AppendedCheckpoint{begin, last, stored_.puts()};
}

void InactiveStates::write() {
  do {
    is_behind_ = writes_ - written_ >= writes_in_flight_max;
  } while (!is_behind_ && write_some());
}

// The mark names a checkpoint once all of its states that the store lacked are in this write or an earlier
// one.
bool InactiveStates::write_some() {
  // A waiting state is replaced by a newer one, so that each entity takes memory only once.
  if (context_.shared_state->is_store_stuck && written_ < writes_) return false;
  const std::uint64_t committed = context_.journal->committed();
  journal::StoreWrite next;
  bool is_due = stored_.next_write(committed, write_bytes, writes_ + 1, next.states);
  if (appended_checkpoint_ && appended_checkpoint_->end.value <= committed &&
      stored_.given_out(appended_checkpoint_->puts)) {
    mark_.checkpoint_begin = appended_checkpoint_->begin;
    mark_.checkpoint_end = appended_checkpoint_->end;
    appended_checkpoint_.reset();
    is_due = true;
  }
  next.drops_earlier = std::exchange(is_store_outdated_, false);
  if (!is_due && !next.drops_earlier) return false;
  mark_.committed = journal::Sequence{committed};
  next.of = store_shard();
  next.number = ++writes_;
  next.mark = mark_;
  // A reader may be behind the states that it has found in the store.
  if (context_.journal->has_read_ahead() && mark_.committed < found_mark_.committed) {
    next.mark = {found_mark_.epoch, found_mark_.owner, found_mark_.committed, mark_.checkpoint_begin,
                 mark_.checkpoint_end};
  }
  context_.shared_state->store->write(std::move(next));
  return true;
}

void InactiveStates::want(std::string_view id) {
  if (to_fetch_.empty()) context_.enlist(ShardList::to_fetch);
  to_fetch_.emplace_back(id);
  ++awaited_;
}

void InactiveStates::fetch() {
  if (!to_fetch_.empty()) read(std::exchange(to_fetch_, {}));
}

void InactiveStates::read(std::vector<std::string> ids) const {
  context_.shared_state->store->read(store_shard(), std::move(ids));
}

void InactiveStates::walk(std::size_t bytes) const {
  context_.shared_state->store->walk(store_shard(), bytes);
}

bool InactiveStates::drop_some() {
  is_store_open_ = false;
  return stored_.drop(dropped_at_once);
}

void InactiveStates::clear() {
  is_store_open_ = false;
  written_ = writes_;
  appended_checkpoint_.reset();
  to_fetch_.clear();
  awaited_ = 0;
  stored_.clear();
}

}  // namespace shoal::engine
