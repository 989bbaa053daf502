#pragma once
// InactiveStates: the states of a durable shard's inactive entities, and the shard's client of the state
// store: it decides what to write, with which mark, and what to read. Without a store, states stay in memory.
//
// Owned by the shard and used only on its lane. It deals with ids and bytes, not with entities.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/ledgers/stored_states.hpp"
#include "journal/lane_store.hpp"

namespace shoal::lanes {

class InactiveStates {
 public:
  static constexpr std::size_t dropped_at_once = 2'048;

  explicit InactiveStates(const ShardContext& context);

  // The states that are in memory, and which others the store has.
  StoredStates& ledger() { return stored_; }
  const StoredStates& ledger() const { return stored_; }

  // Called when the log has been claimed. The log is read once the store has reported whether it is still
  // valid.
  void open_store(const journal::Claimed& outcome);
  void store_opened(const std::optional<journal::StoreMark>& mark);
  void close_store();
  // Called when the store has lost `what`. The store and the shard are then rebuilt from the log.
  void discard_store(const std::string& what);
  bool is_store_open() const { return is_store_open_; }
  // Whether the store has not been rebuilt since the log was claimed.
  bool is_store_as_left() const { return is_store_as_left_; }
  // Whether the store has all states of a checkpoint.
  bool has_stored_checkpoint() const { return mark_.checkpoint_end.value > 0; }
  // Whether the store already has the states in a replayed record, or newer ones.
  bool is_in_stored_checkpoint(const journal::Record& record) const;

  // Retains a state, which may be written to the store once the record `needs` is committed.
  void retain(journal::ReadState state, std::uint64_t hash, std::uint64_t needs);
  // A closing shard activates no more entities, and its log has their states, so it need not retain any.
  void stop_retaining() { retains_ = false; }
  bool retains() const { return retains_; }
  // Called when the batch has appended its turns' records.
  void stamp();
  // Called when the log's last record ends the checkpoint that began at `begin`.
  void checkpoint_appended(journal::Sequence begin);
  // Writes the committed states to the store. Requires: is_store_open().
  void write();
  void written(std::uint64_t number) {
    written_ = number;
    stored_.written(number);
  }

  // Adds the entity to the next `fetch` from the store.
  void want(std::string_view id);
  void fetch();
  // Requests these states from the store immediately.
  void read(std::vector<std::string> ids) const;
  // Requests about `bytes` of further states from a scan of the store.
  void walk(std::size_t bytes) const;

  // Frees up to `dropped_at_once` states, and stops writing. Returns true when none is left.
  bool drop_some();
  // Forgets all states, and all pending requests to the store.
  void clear();

 private:
  // A checkpoint that has been written, for the store's mark.
  struct AppendedCheckpoint {
    journal::Sequence begin;
    journal::Sequence end;
    std::uint64_t puts = 0;
  };

  journal::StoreShard store_shard() const;
  bool write_some();

  const ShardContext& context_;
  StoredStates stored_;
  bool retains_ = true;
  bool is_store_open_ = false;
  bool is_store_as_left_ = false;
  journal::StoreMark mark_;  // for the next write
  std::optional<AppendedCheckpoint> appended_checkpoint_;
  std::uint64_t writes_ = 0;
  std::uint64_t written_ = 0;  // completed writes
  bool is_to_stamp_ = false;
  std::vector<std::string> to_fetch_;
};

}  // namespace shoal::lanes
