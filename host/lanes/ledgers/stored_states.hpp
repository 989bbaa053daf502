#pragma once
// StoredStates holds the serialized states of a shard's passivated entities until they are written to the
// state store (a local RocksDB cache). It also remembers which entities have a state in the store. A state
// goes through these calls:
//
//   put ─► (its batch ends) stamp ─► (it is committed) next_write ─► written: freed
//
// Without a store, the states stay in memory. States of active entities may pass through this class too. An
// erased entity's state is replaced by a tombstone, a state with revision 0, which deletes it from the store.
//
// An instance is owned by the shard and used only on the shard's lane (worker thread). It uses memory for the
// unwritten states, which the lane limits by watching `backlog`, and 8 to 16 bytes for each entity in the
// store.

#include <cstddef>
#include <cstdint>
#include <list>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "journal/lane_store.hpp"

namespace shoal::lanes {

// A set of id hashes. The probability of a false positive is 2^-64 per pair of ids.
class IdHashes {
 public:
  void add(std::uint64_t hash);
  void remove(std::uint64_t hash);
  bool has(std::uint64_t hash) const;
  std::size_t size() const { return size_; }
  std::size_t bytes() const { return cells_.size() * sizeof(std::uint64_t); }

 private:
  std::size_t place_of(std::uint64_t hash) const;
  std::size_t home_of(std::uint64_t hash) const;
  void resize(std::size_t cells);

  std::vector<std::uint64_t> cells_;  // the size is a power of two; 0 marks a free cell
  std::size_t size_ = 0;
};

class StoredStates {
 public:
  // A value for the `needs` argument of `put`: the state will be appended to the log by the current batch.
  static constexpr std::uint64_t not_appended = 0;
  // A value for the `needs` argument of `put`: the state must not be written to the store until it is put
  // again.
  static constexpr std::uint64_t held = UINT64_MAX;

  // `backlog` counts the unwritten bytes of all shards of the lane. It is null if there is no store.
  explicit StoredStates(std::size_t* backlog) : backlog_(backlog) {}
  ~StoredStates() { clear(); }
  StoredStates(const StoredStates&) = delete;
  StoredStates& operator=(const StoredStates&) = delete;

  bool has_store() const { return backlog_ != nullptr; }
  // The number of states in memory.
  std::size_t size() const { return entries_.size(); }
  // The memory used by the states in memory and by the id hashes.
  std::size_t bytes() const { return bytes_ + hashes_.bytes(); }

  // Adds a state. `needs` is the sequence number of the log record that must be committed before the state
  // may be written to the store. The state replaces the entity's previous state, and takes its place in the
  // write order unless the previous state is being written.
  void put(journal::SharedState state, std::uint64_t hash, std::uint64_t needs);
  // Like `put`, for an erased entity. Without a store, it only frees the entity's state.
  void put_tombstone(std::string_view id, std::uint64_t hash, std::uint64_t needs);
  // Replaces the entity's state with another encoding of the same revision, which waits for the same log
  // record. Returns false if the entity has no state in memory.
  bool replace(journal::SharedState state, std::uint64_t hash);
  // Starts recording the entities for which `put` is called. A scan of the store returns the states as they
  // were when the scan began. The scanning code can then use `was_put` to tell whether a scanned state has
  // been superseded since.
  void track_puts() { tracked_.emplace(); }
  void stop_tracking() { tracked_.reset(); }
  bool is_tracking() const { return tracked_.has_value(); }
  bool was_put(std::uint64_t hash) const { return tracked_ && tracked_->has(hash); }
  // Likewise records the entities that get a tombstone, whose scanned states are obsolete.
  void track_erasures() { erased_.emplace(); }
  void stop_tracking_erasures() { erased_.reset(); }
  bool was_erased(std::uint64_t hash) const { return erased_ && erased_->has(hash); }
  std::size_t tracked_erasures() const { return erased_ ? erased_->size() : 0; }
  // Returns null if the state is not in memory. It may still be in the store.
  journal::SharedState find(std::string_view id) const;
  // Whether only the store has the entity's state.
  bool is_in_store(std::string_view id, std::uint64_t hash) const {
    return has_store() && hashes_.has(hash) && !index_.contains(id);
  }
  // Note that the store has a state for this hash, or has none.
  void note_in_store(std::uint64_t hash) { hashes_.add(hash); }
  void note_not_in_store(std::uint64_t hash) { hashes_.remove(hash); }
  // A lower bound on the number of states in the store, once all pending writes are done.
  std::size_t in_store_min() const { return hashes_.size(); }
  // Called when the entity is active again. Its state is dropped from memory unless the state has yet to be
  // written to the store, because the store must contain everything that a checkpoint contains.
  void activated(std::string_view id);

  // Called when a batch of messages has ended, and its log records up to sequence number `through` have been
  // appended.
  void stamp(std::uint64_t through);
  // Fills `states` with about `bytes` of committed states that are not being written yet, in `put` order.
  // `number` identifies this write in the later call of `written`. Returns false if there are no such states.
  bool next_write(std::uint64_t committed, std::size_t bytes, std::uint64_t number,
                  std::vector<journal::SharedState>& states);
  // Called when the store has completed the writes up to `number`. Frees their states.
  void written(std::uint64_t number);

  // `puts` counts the calls of `put`. Given an earlier value of this counter, `given_out` tells whether
  // `next_write` has returned all states that were put until then, or their replacements.
  std::uint64_t puts() const { return puts_; }
  bool given_out(std::uint64_t puts) const;

  // The ids of at most `limit` of the states that are in memory.
  std::vector<std::string> ids(std::size_t limit) const;
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (const Entry& entry : entries_) visit(*entry.state);
  }
  // Frees up to `count` states, written or not. Returns true when no state is left.
  bool drop(std::size_t count);
  void clear();

 private:
  struct Entry {
    journal::SharedState state;
    std::uint64_t needs;
    std::uint64_t put;
    std::uint64_t write;  // the number of the write that contains this state, or 0
  };
  using Entries = std::list<Entry>;

  void erase(Entries::iterator entry);
  void count_out(const Entry& entry);
  static std::size_t bytes_of(const Entry& entry);

  std::size_t* backlog_;
  std::size_t bytes_ = 0;  // the total size of the entries
  // In `put` order, so the entries that are being written come first.
  Entries entries_;
  std::unordered_map<std::string_view, Entries::iterator> index_;  // the keys point into the states
  // The first entry that is not being written.
  Entries::iterator next_ = entries_.end();
  IdHashes hashes_;
  std::optional<IdHashes> tracked_;
  std::optional<IdHashes> erased_;
  std::uint64_t puts_ = 0;
  std::vector<std::string> unstamped_;  // ids that were put since the last stamp
};

}  // namespace shoal::lanes
