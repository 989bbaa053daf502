#pragma once
// StoredStates: the serialized states of a shard's inactive entities that have not reached the state store
// yet, and an index of those that have.
//
//   put ─► (its batch ends) stamp ─► (it is committed) next_write ─► written: freed
//
// Without a store, states stay in memory. States of active entities may pass through here too.
//
// Owned by the shard and used only on its lane. It uses memory for the unwritten states, which the lane
// bounds by `backlog`, and 8 to 16 bytes for each entity that it has ever seen.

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
  bool has(std::uint64_t hash) const;
  std::size_t size() const { return size_; }
  std::size_t bytes() const { return cells_.size() * sizeof(std::uint64_t); }

 private:
  std::size_t place_of(std::uint64_t hash) const;

  std::vector<std::uint64_t> cells_;  // the size is a power of two; 0: free
  std::size_t size_ = 0;
};

class StoredStates {
 public:
  // The `needs` of a state that the current batch will append.
  static constexpr std::uint64_t not_appended = 0;
  // The `needs` of a state that will be put again before it may be written.
  static constexpr std::uint64_t held = UINT64_MAX;

  // `backlog` counts the unwritten bytes of all shards of the lane. It is null if there is no store.
  explicit StoredStates(std::size_t* backlog) : backlog_(backlog) {}
  ~StoredStates() { clear(); }
  StoredStates(const StoredStates&) = delete;
  StoredStates& operator=(const StoredStates&) = delete;

  bool has_store() const { return backlog_ != nullptr; }
  // The number of states in memory.
  std::size_t size() const { return entries_.size(); }
  // The memory of those states and of the hashes.
  std::size_t bytes() const { return bytes_ + hashes_.bytes(); }

  // `needs` is the sequence of the log record with this state. Replaces the entity's previous state, in place
  // unless that is being written.
  void put(journal::SharedState state, std::uint64_t hash, std::uint64_t needs);
  // Replaces the state with another encoding of the same revision, which waits for the same record. Returns
  // false if the entity has no state here.
  bool replace(journal::SharedState state, std::uint64_t hash);
  // A scan of the store sees a snapshot from its start. While puts are tracked, an entity's state in the
  // store is known to be unchanged unless `was_put`.
  void track_puts() { tracked_.emplace(); }
  void stop_tracking() { tracked_.reset(); }
  bool is_tracking() const { return tracked_.has_value(); }
  bool was_put(std::uint64_t hash) const { return tracked_ && tracked_->has(hash); }
  // Returns null if the state is not in memory. It may still be in the store.
  journal::SharedState find(std::string_view id) const;
  // Whether only the store has the entity's state.
  bool is_in_store(std::string_view id, std::uint64_t hash) const {
    return has_store() && hashes_.has(hash) && !index_.contains(id);
  }
  // Notes that the store has a state for this hash.
  void note_in_store(std::uint64_t hash) { hashes_.add(hash); }
  // A lower bound on the number of states in the store, once all pending writes are done.
  std::size_t in_store_min() const { return hashes_.size(); }
  // Called when the entity is active again. Its state is dropped, unless it has yet to be written to the
  // store, which must have everything that a checkpoint has.
  void activated(std::string_view id);

  // Called when the batch has ended, having appended all records up to and including `through`.
  void stamp(std::uint64_t through);
  // Fills `states` with about `bytes` of committed states that are not being written yet, in `put` order, as
  // write `number`. Returns false if there are none.
  bool next_write(std::uint64_t committed, std::size_t bytes, std::uint64_t number,
                  std::vector<journal::SharedState>& states);
  void written(std::uint64_t number);

  // A counter of puts. `given_out` tells whether all puts up to such a value, or their replacements, have
  // been handed to writes.
  std::uint64_t puts() const { return puts_; }
  bool given_out(std::uint64_t puts) const;

  // The ids of at most `limit` of the states that are in memory.
  std::vector<std::string> ids(std::size_t limit) const;
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (const Entry& entry : entries_) visit(*entry.state);
  }
  // Frees up to `count` states, written or not. Returns true when none is left.
  bool drop(std::size_t count);
  void clear();

 private:
  struct Entry {
    journal::SharedState state;
    std::uint64_t needs;
    std::uint64_t put;
    std::uint64_t write;  // the write that has it; 0: none
  };
  using Entries = std::list<Entry>;

  void erase(Entries::iterator entry);
  void count_out(const Entry& entry);
  static std::size_t bytes_of(const Entry& entry);

  std::size_t* backlog_;
  std::size_t bytes_ = 0;  // of the entries
  // In `put` order, so the entries that are being written come first.
  Entries entries_;
  std::unordered_map<std::string_view, Entries::iterator> index_;  // the keys point into the states
  // the first entry that is not being written
  Entries::iterator next_ = entries_.end();
  IdHashes hashes_;
  std::optional<IdHashes> tracked_;
  std::uint64_t puts_ = 0;
  std::vector<std::string> unstamped_;  // ids that were put since the last stamp
};

}  // namespace shoal::lanes
