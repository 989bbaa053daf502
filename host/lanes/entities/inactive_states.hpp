#pragma once
// InactiveStates: the states of a durable shard's entities that have no object, and the shard's side of the
// state store: what it writes there, with which mark, and what it asks for. Without a store states stay in
// memory.
//
// Owned by the shard and used only on its lane. It knows ids and bytes, and no entities.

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

  // The log has been claimed. It is read once the store has said whether its states may be believed.
  void open_store(const journal::Claimed& outcome);
  void store_opened(const std::optional<journal::StoreMark>& mark);
  void close_store();
  // The store has lost `what`: it is made again from the log, and the shard with it.
  void discard_store(const std::string& what);
  bool is_store_open() const { return is_store_open_; }
  // The store was not made again since the log was claimed.
  bool is_store_as_left() const { return is_store_as_left_; }
  // The store has all states of a checkpoint.
  bool has_stored_checkpoint() const { return mark_.checkpoint_end.value > 0; }
  // Whether the store has what a record of the recovery says of entities, or something newer.
  bool is_in_stored_checkpoint(const journal::Record& record) const;

  // Keeps a state, which may go to the store when the record `needs` counts.
  void retain(journal::ReadState state, std::uint64_t hash, std::uint64_t needs);
  // A shard that closes makes no entity again, and its log has their states: entities that end leave none.
  void stop_retaining() { retains_ = false; }
  bool retains() const { return retains_; }
  // The batch has appended what its turns did.
  void stamp();
  // The last record of the log ends the checkpoint that began at `begin`.
  void checkpoint_appended(journal::Sequence begin);
  // Gives the store the states that count. Requires: is_store_open().
  void write();
  void written(std::uint64_t number) {
    written_ = number;
    stored_.written(number);
  }

  // The next `fetch` asks the store for the state of this entity.
  void want(std::string_view id);
  void fetch();
  // Asks the store for these states at once.
  void read(std::vector<std::string> ids) const;
  // Asks the store for the next states of a walk over all, about so many bytes.
  void walk(std::size_t bytes) const;

  // Frees up to `dropped_at_once` states, and writes none from now on. True when none is left.
  bool drop_some();
  // Forgets all states, and all that was asked of the store.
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
  journal::StoreMark mark_;  // as it is written next
  std::optional<AppendedCheckpoint> appended_checkpoint_;
  std::uint64_t writes_ = 0;
  std::uint64_t written_ = 0;  // of these
  bool is_to_stamp_ = false;
  std::vector<std::string> to_fetch_;
};

}  // namespace shoal::lanes
