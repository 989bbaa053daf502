#include "host/engine/entities/memory/inactive_states.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "host/engine/shard_tables/row_keys.hpp"

namespace shoal::engine {

namespace {

// Small writes hold up neither the lane, which copies and frees their states, nor the store's reads. With two
// in flight, the store need not wait for the lane.
constexpr std::size_t write_bytes = 512 * 1024;
constexpr std::uint64_t writes_in_flight_max = 2;
constexpr const char* lost_start = "the light checkpoint at which the log was read";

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

journal::ReadFrom InactiveStates::choose_start(const journal::StoreMark& mark) {
  start_ = mark.resume.settings == context_.journal->light_settings() ? mark.resume : journal::ResumePoint{};
  return {std::max(start_.begin, journal::Sequence{1}), start_.bookmark};
}

journal::ReadFrom InactiveStates::find_start() {
  if (!stored_.has_store()) return {};
  const auto mark = context_.shared_state->store->state_store().mark(context_.journal->log_shard());
  const bool has_mark = mark && mark.value();
  needed_epoch_ = has_mark ? std::optional(mark.value()->epoch) : std::nullopt;
  return choose_start(has_mark ? *mark.value() : journal::StoreMark{});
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
  context_.journal->store().open(*context_.shared_state->store, store_shard(),
                                 context_.shared_state->turn_watch);
  is_store_open_ = is_start_unchecked_ = true;
  is_store_as_left_ = mark.has_value();
  is_store_outdated_ = is_resumed_ = false;
  found_mark_ = mark.value_or(journal::StoreMark{});
  are_rows_outdated_ = !found_mark_.row_counts.empty();
  mark_.checkpoint_begin = found_mark_.checkpoint_begin;
  mark_.checkpoint_end = found_mark_.checkpoint_end;
  mark_.index = found_mark_.index;
  ChangedIds* changed = context_.journal->changed_ids();
  // A reader does not maintain indexes, so they would keep the values of erased entities.
  const bool keeps_index = changed != nullptr && !context_.journal->is_reading_ahead();
  if (!keeps_index) drop_index();
  if (changed != nullptr) changed->resume(keeps_index ? mark_.index.through : journal::Sequence{});
  if (!context_.journal->is_reading_ahead()) return context_.journal->read(choose_start(found_mark_));
  // A reader has asked for the log before the mark was validated. An earlier reader may have advanced it.
  if (found_mark_.resume.begin < start_.begin) discard_store(lost_start);
}

void InactiveStates::close_store() {
  is_store_open_ = false;
  context_.shared_state->store->close(store_shard());
}

void InactiveStates::discard_store(const std::string& what) {
  context_.journal->store().fail(fmt::format("it has lost {}", what));
}

// A store that has just been rebuilt from the log cannot have lost the state.
bool InactiveStates::accept_absence(std::string_view id) {
  if (!is_store_as_left_ || !stored_.knows_ids()) return true;
  discard_store(fmt::format("the state of entity {}", id));
  return false;
}

void InactiveStates::check_start(const journal::RecordHeader& first) {
  ShardJournal& journal = *context_.journal;
  const bool is_light = first.kind == journal::RecordKind::light_begin;
  if (first.sequence.value > 1 && (is_light || first.sequence == start_.begin)) {
    if (!is_light || first.sequence != start_.begin) return discard_store(lost_start);
    is_resumed_ = true;
    are_rows_outdated_ = false;
    mark_.resume = start_;
    mark_.row_counts = found_mark_.row_counts;
    journal.checkpoint().resume(mark_.resume.log);
    journal.tables().resume_stored(mark_.row_counts);
    return stored_.forget_ids(journal.store(), found_mark_.state_count);
  }
  // A store that is older than the log's first record may hold entities whose erasures the log no longer has.
  // It would save no work either, because the log begins with a newer checkpoint than the store's.
  if (!is_store_as_left_ || first.sequence.value <= std::max<std::uint64_t>(mark_.checkpoint_begin.value, 1))
    return;
  mark_.checkpoint_begin = mark_.checkpoint_end = {};
  is_store_as_left_ = false;
  is_store_outdated_ = true;
}

std::optional<journal::ReadState> InactiveStates::read_now(std::string_view id, std::uint64_t hash) const {
  // A store that is as it was left may have states whose ids the recovery has not passed yet.
  const bool may_have =
      stored_.knows_ids() && !(is_store_as_left_ && !context_.is_open())
          ? stored_.may_be_in_store(id, hash)
          : stored_.has_store() && !stored_.is_filtered_out(hash) && !stored_.peek(id, hash);
  return may_have ? context_.journal->store().state(id) : std::nullopt;
}

// A store that is about to be emptied must not answer. The first replayed record decides whether it is.
void InactiveStates::forget_ids() {
  const bool may_be_emptied =
      (is_start_unchecked_ && !context_.is_open()) || is_store_outdated_ || written_ < emptying_write_;
  if (!stored_.knows_ids()) return stored_.drop_filter();
  if (!is_store_open() || may_be_emptied) return;
  if (context_.is_open() || !is_store_as_left_) stored_.filter_ids();
  stored_.forget_ids(
      context_.journal->store(),
      std::max<std::size_t>(stored_.stored_count(), is_store_as_left_ ? found_mark_.state_count : 0));
}

bool InactiveStates::is_in_stored_checkpoint(const journal::Record& record) const {
  if (context_.is_open()) return false;
  const bool is_snapshot = record.header.kind == journal::RecordKind::snapshot;
  return record.header.sequence <= (is_snapshot ? mark_.checkpoint_end : mark_.checkpoint_begin) &&
         mark_.checkpoint_end.value > 0;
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

void InactiveStates::light_checkpoint_ended(journal::ResumePoint point, journal::Sequence last) {
  ended_light_ = EndedLight{std::move(point), last, stored_.puts()};
}

bool InactiveStates::has_rows_to_write() const {
  return rows_write_ ||
         std::ranges::any_of(context_.journal->tables().write_backs(), &RowWriteBack::has_work);
}

bool InactiveStates::has_writes() const {
  return is_store_open() && (!stored_.given_out(stored_.puts()) || appended_checkpoint_ || ended_light_ ||
                             is_store_outdated_ || index_write_ || has_rows_to_write());
}

void InactiveStates::write_index(std::vector<journal::RowWrite> rows, const journal::IndexMark& mark) {
  index_write_ = {std::move(rows), mark, context_.journal->needed()};
}

void InactiveStates::drop_index() {
  index_write_.reset();
  if (mark_.index.definition == 0) return;
  index_write_ = IndexWrite{
      {{table_begin(RowTable::index_entries), {}, true}, {table_begin(RowTable::indexed_values), {}, true}},
      {}};
}

// No write may precede the first replayed record, which decides whether the stored rows are kept.
bool InactiveStates::add_index_write(journal::StoreWrite& next) {
  const bool is_early = is_start_unchecked_ && !context_.is_open();
  if (!index_write_ || is_early || index_write_->needs > context_.journal->committed()) return false;
  next.rows.insert(next.rows.end(), std::make_move_iterator(index_write_->rows.begin()),
                   std::make_move_iterator(index_write_->rows.end()));
  mark_.index = std::exchange(index_write_, std::nullopt)->mark;
  last_index_write_ = writes_ + 1;
  return true;
}

bool InactiveStates::write_back_rows(double share) {
  ShardJournal& journal = *context_.journal;
  if (journal.tables().row_bytes() == 0) share = 0;
  if (!rows_write_ && (share > 0 || has_rows_to_write())) {
    RowsWrite& next = rows_write_.emplace(RowsWrite{.needs = journal.needed()});
    for (RowWriteBack* table : journal.tables().write_backs()) table->collect(share, next.rows);
    if (next.rows.empty()) {
      rows_written();
      return true;
    }
    journal.rows().write_back().stored().save(RowTable::rows, next.counts);
    journal.reminders().write_back().stored().save(RowTable::reminders, next.counts);
    journal.tables().keys.write_back().stored().save(RowTable::request_keys, next.counts);
  }
  if (rows_write_ && rows_write_->number == 0 && rows_write_->needs <= journal.committed()) write();
  return false;
}

void InactiveStates::rows_written() {
  rows_write_.reset();
  for (RowWriteBack* table : context_.journal->tables().write_backs()) table->written();
}

void InactiveStates::written(std::uint64_t number) {
  written_ = number;
  stored_.written(number);
  if (is_store_open() && rows_write_ && rows_write_->number != 0 && rows_write_->number <= number)
    rows_written();
}

void InactiveStates::write() {
  do {
    is_behind_ = writes_ - written_ >= writes_in_flight_max;
  } while (!is_behind_ && is_store_open() && write_some());
}

// The mark names a checkpoint once all of its states that the store lacked are in this write or an earlier
// one. Returns whether the mark has changed.
bool InactiveStates::advance_mark(std::uint64_t committed) {
  const auto is_covered = [&](const auto& checkpoint) {
    return checkpoint && checkpoint->end.value <= committed && stored_.given_out(checkpoint->puts);
  };
  const bool has_full = is_covered(appended_checkpoint_);
  if (has_full) {
    mark_.checkpoint_begin = appended_checkpoint_->begin;
    mark_.checkpoint_end = appended_checkpoint_->end;
    appended_checkpoint_.reset();
  }
  const bool has_light = is_covered(ended_light_);
  if (has_light) mark_.resume = std::exchange(ended_light_, std::nullopt)->point;
  return has_full || has_light;
}

bool InactiveStates::write_some() {
  // A waiting state is replaced by a newer one, so that each entity takes memory only once.
  if (context_.shared_state->is_store_stuck && written_ < writes_) return false;
  const std::uint64_t committed = context_.journal->committed();
  journal::StoreWrite next;
  bool is_due = stored_.next_write(committed, write_bytes, writes_ + 1, next.states);
  if (rows_write_ && rows_write_->number == 0 && rows_write_->needs <= committed) {
    rows_write_->number = writes_ + 1;
    next.rows = std::move(rows_write_->rows);
    mark_.row_counts = std::move(rows_write_->counts);
    is_due = true;
  }
  is_due = add_index_write(next) || is_due;
  is_due = advance_mark(committed) || is_due;
  next.drops_earlier = std::exchange(is_store_outdated_, false);
  if (!is_due && !next.drops_earlier) return false;
  next.drops_rows = std::exchange(are_rows_outdated_, false) && !next.drops_earlier;
  if (next.drops_earlier || next.drops_rows) {
    // The indexes are rows too. This write's entries may stay, so the mark's definition does.
    mark_.index.through = {};
    index_write_.reset();
    if (context_.journal->changed_ids() == nullptr) mark_.index = {};
    if (ChangedIds* changed = context_.journal->changed_ids()) changed->lose();
  }
  mark_.committed = journal::Sequence{committed};
  mark_.state_count = stored_.stored_count();
  next.of = store_shard();
  next.number = ++writes_;
  if (next.drops_earlier) emptying_write_ = writes_;
  next.mark = mark_;
  // A reader may be behind the states that it has found in the store.
  if (context_.journal->has_read_ahead() && mark_.committed < found_mark_.committed) {
    next.mark.epoch = found_mark_.epoch;
    next.mark.owner = found_mark_.owner;
    next.mark.committed = found_mark_.committed;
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
  ended_light_.reset();
  rows_write_.reset();
  index_write_.reset();
  mark_ = {};
  replayed_ = {};
  is_start_unchecked_ = is_resumed_ = false;
  to_fetch_.clear();
  awaited_ = 0;
  stored_.clear();
}

}  // namespace shoal::engine
