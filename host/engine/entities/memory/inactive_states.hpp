#pragma once
// InactiveStates keeps the serialized states of a durable shard's passivated entities, and is the shard's
// client of the state store (a local RocksDB cache). It decides what to read from the store and what to
// write, for rows and reminders too. Each write carries a mark, which says how much of the shard's log the
// store reflects. Without a store, and for a replicated type, the states stay in memory.
//
// An instance is owned by the shard and used only on the shard's lane. It deals only with ids and bytes, not
// with entity objects.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/engine/entities/memory/stored_states.hpp"
#include "host/engine/entities/shard_context.hpp"
#include "journal/lane_store.hpp"

namespace shoal::engine {

class InactiveStates {
 public:
  static constexpr std::size_t dropped_at_once = 2'048;

  explicit InactiveStates(const ShardContext& context);

  // Holds the states that are in memory, and knows which other states the store has.
  StoredStates& ledger() { return stored_; }
  const StoredStates& ledger() const { return stored_; }

  // Returns where a claim or a read-ahead may start to read the log, judging by the store's mark, which
  // nothing has validated yet. Waits for the store.
  journal::ReadFrom find_start();
  // The oldest epoch that a claim must report, so that this mark can be validated.
  journal::Epoch oldest_needed_epoch() const { return needed_epoch_.value_or(journal::Epoch{UINT64_MAX}); }
  // Called when the shard has taken ownership of its log. The log is read only after the store has reported
  // whether the store's content is still valid.
  void open_store(const journal::Claimed& outcome);
  // Opens the store for a shard that is read ahead. The store is emptied unless it matches `epochs`.
  // Requires: there is a store.
  journal::StoreShard open_store_ahead(std::vector<journal::OwnedEpoch> epochs);
  // Sets the epoch of the last committed log record, for the marks of the following writes.
  void set_epoch(const journal::OwnedEpoch& epoch) {
    mark_.epoch = epoch.epoch;
    mark_.owner = epoch.owner;
  }
  void store_opened(const std::optional<journal::StoreMark>& mark);
  void close_store();
  // Called when the store has lost `what`. The store and the shard are then rebuilt from the log.
  void discard_store(const std::string& what);
  // Called when the store has no state for a wanted entity. Returns false, and discards the store, if it
  // should have had one.
  bool accept_absence(std::string_view id);
  bool is_store_open() const { return is_store_open_ && !context_.journal->store().has_failed(); }
  // Whether the store still had valid data for the shard when the store was last opened, so that the data did
  // not have to be rebuilt from the log.
  bool is_store_as_left() const { return is_store_as_left_; }
  // Called for each log record of a recovery. The first one decides what the store is good for.
  void note_replayed(const journal::RecordHeader& header) {
    replayed_ = header.sequence;
    if (std::exchange(is_start_unchecked_, false)) check_start(header);
  }
  // The entities' objects cover all log records before this one.
  journal::Sequence position() const {
    return context_.is_open() ? journal::Sequence{context_.journal->appended()} : replayed_;
  }
  // Whether the store was found to have changes that the replay has not reached yet.
  bool is_store_ahead() const {
    return is_store_as_left_ && context_.journal->committed() < found_mark_.committed.value;
  }
  // Whether the recovery has started at a light checkpoint.
  bool is_resumed() const { return is_resumed_; }
  // The last light checkpoint that the store and the pending writes cover. It may be unset.
  const journal::ResumePoint& resume_point() const { return mark_.resume; }
  // Makes recoveries read the whole log, until the next light checkpoint ends.
  void forget_resume_point() {
    mark_.resume = {};
    ended_light_.reset();
  }
  // Returns the entity's state if only the store has it. Waits for the store.
  std::optional<journal::ReadState> read_now(std::string_view id, std::uint64_t hash) const;
  // Replaces the set of stored ids with a filter, and at the next call frees that too. Does nothing unless
  // the store can answer in their place.
  void forget_ids();
  // Whether the store already has the states that a replayed log record contains, or newer states.
  bool is_in_stored_checkpoint(const journal::Record& record) const;

  // Keeps a state, which may be written to the store once the log record with sequence number `needs` is
  // committed. During a recovery, `needs` is ignored.
  void retain(const journal::StoredState& state, std::uint64_t hash, std::uint64_t needs);
  // Deletes the state of an entity whose erasure is in the current batch.
  void erase(std::string_view id, std::uint64_t hash);
  // Called for a closing shard. Such a shard activates no more entities, and its log has their states, so the
  // states need not be kept.
  void stop_retaining() { retains_ = false; }
  bool retains() const { return retains_; }
  // Called when the current batch of messages has appended its log records. Labels the states passivated in
  // that batch with the last sequence number, which must be committed before they may go to the store.
  void stamp();
  // Called when the last log record of the checkpoint that began at `begin` has been appended.
  void checkpoint_appended(journal::Sequence begin);
  // Called when a replay has put all states of the checkpoint with these first and last log records.
  void checkpoint_replayed(journal::Sequence begin, journal::Sequence last);
  // Called when all changes before the light checkpoint have been put, or have been written if they are rows.
  // `last` is its last log record.
  void light_checkpoint_ended(journal::ResumePoint point, journal::Sequence last);
  bool awaits_light_checkpoint() const { return ended_light_.has_value(); }
  // Collects the next write of rows and reminders, unless one is pending, and moves their clock hands over
  // this fraction of their memory. Returns true if it may have more to do at once. Requires: is_store_open(),
  // and no turn is running.
  bool write_back_rows(double share);
  // Whether a write of rows is pending, or there is more to write besides what eviction finds.
  bool has_rows_to_write() const;
  // Adds changes of the indexes to a write, once the turns so far are committed. Requires: the shard is open,
  // and no such write is pending.
  void write_index(std::vector<journal::RowWrite> rows, const journal::IndexMark& mark);
  // Deletes the stored indexes, if there are any, and cancels a write of them that has not been issued.
  void drop_index();
  bool is_writing_index() const { return index_write_ || written_ < last_index_write_; }
  // The mark that the issued writes leave.
  const journal::IndexMark& index_mark() const { return mark_.index; }
  // Whether `write` or `write_back_rows` has anything to do, now or after a commit.
  bool has_writes() const;
  // Writes committed states and rows to the store, as far as the limit on unfinished writes allows.
  // Requires: is_store_open().
  void write();
  // Whether the last `write` stopped at that limit, and should be repeated when a write has finished.
  bool is_behind() const { return is_behind_; }
  void written(std::uint64_t number);

  // Adds the entity to the next `fetch` from the store.
  void want(std::string_view id);
  void fetch();
  // Called when the store has answered for `count` of the wanted entities.
  void fetched(std::size_t count) { awaited_ -= std::min(awaited_, count); }
  bool awaits_states() const { return awaited_ > 0; }
  // Requests the states of these entities from the store immediately.
  void read(std::vector<std::string> ids) const;
  // Requests the next states from a scan of the store, about `bytes` in total.
  void walk(std::size_t bytes) const;

  // Frees up to `dropped_at_once` states, and stops writing. Returns true when no state is left.
  bool drop_some();
  // Forgets all states, and all pending requests to the store.
  void clear();

 private:
  // A checkpoint that has been appended to the log, and that the store's mark does not reflect yet.
  struct AppendedCheckpoint {
    journal::Sequence begin;
    journal::Sequence end;
    std::uint64_t puts = 0;
  };

  struct EndedLight {
    journal::ResumePoint point;
    journal::Sequence end;
    std::uint64_t puts = 0;
  };
  struct RowsWrite {
    std::vector<journal::RowWrite> rows{};
    std::vector<journal::RowCount> counts{};
    std::uint64_t needs = 0;   // the log record that must be committed first
    std::uint64_t number = 0;  // of the StoreWrite; 0 until it is issued
  };

  struct IndexWrite {
    std::vector<journal::RowWrite> rows;
    journal::IndexMark mark;
    std::uint64_t needs = 0;
  };

  journal::StoreShard store_shard() const;
  bool add_index_write(journal::StoreWrite& next);
  journal::ReadFrom choose_start(const journal::StoreMark& mark);
  void check_start(const journal::RecordHeader& first);
  bool write_some();
  void rows_written();
  bool advance_mark(std::uint64_t committed);
  void enlist_to_stamp();

  const ShardContext& context_;
  StoredStates stored_;
  bool retains_ = true;
  bool is_store_open_ = false;
  bool is_store_as_left_ = false;
  bool is_start_unchecked_ = false;
  bool is_resumed_ = false;
  bool is_store_outdated_ = false;  // the next write empties the store first
  bool are_rows_outdated_ = false;  // likewise for its rows
  std::uint64_t emptying_write_ = 0;
  journal::Sequence replayed_;
  journal::ResumePoint start_;  // from which the log has been requested; may be unset
  std::optional<journal::Epoch> needed_epoch_;
  std::optional<EndedLight> ended_light_;
  std::optional<RowsWrite> rows_write_;
  std::optional<IndexWrite> index_write_;  // until it is issued
  std::uint64_t last_index_write_ = 0;
  journal::StoreMark mark_;        // the mark for the next write
  journal::StoreMark found_mark_;  // the mark with which the store was opened
  std::optional<AppendedCheckpoint> appended_checkpoint_;
  std::uint64_t writes_ = 0;
  std::uint64_t written_ = 0;  // the number of completed writes
  bool is_behind_ = false;
  bool is_to_stamp_ = false;
  std::vector<std::string> to_fetch_;
  std::size_t awaited_ = 0;  // the wanted states that have not arrived
};

}  // namespace shoal::engine
