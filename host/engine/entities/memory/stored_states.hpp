#pragma once
// StoredStates holds the serialized states of a shard's passivated entities until they are written to the
// state store (a local RocksDB cache). While they are few, it also remembers which entities have a state in
// the store. A state goes through these calls:
//
//   put ─► (its batch ends) stamp ─► (it is committed) next_write ─► written: freed
//
// Without a store, the states stay in memory. States of active entities may pass through this class too. An
// erased entity's state is replaced by a tombstone, a state with revision 0, which deletes it from the store.
//
// An instance is owned by the shard and used only on the shard's lane. It uses memory for the unwritten
// states, which the lane limits by watching its backlogs, and 15 to 35 bytes for each remembered id. An
// unwritten state is one allocation, and takes about 100 bytes in addition to its id and its bytes. Only
// `clear`, `ids`, `filter_ids` and `for_each` take time in proportion to the number of states.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/base/hash_index.hpp"
#include "host/engine/entities/memory/id_set.hpp"
#include "host/engine/shard_tables/store_reader.hpp"
#include "journal/lane_store.hpp"

namespace shoal::engine {

class StoredStates {
 public:
  // A value for the `needs` argument of `put`: the state will be appended to the log by the current batch.
  static constexpr std::uint64_t not_appended = 0;
  // A value for the `needs` argument of `put`: the state must not be written to the store until it is put
  // again.
  static constexpr std::uint64_t held = UINT64_MAX;

  // The counters of the unwritten bytes of all shards of the lane. They are null if there is no store.
  struct Backlogs {
    std::size_t* live = nullptr;
    std::size_t* recovered = nullptr;  // the states that were put during a recovery
  };

  explicit StoredStates(Backlogs backlogs) : backlogs_(backlogs) {}
  ~StoredStates() { clear(); }
  StoredStates(const StoredStates&) = delete;
  StoredStates& operator=(const StoredStates&) = delete;

  bool has_store() const { return backlogs_.live != nullptr; }
  // Counts the states in another backlog from now on. Requires: `has_store()`, and all states are recovered.
  void move_to(std::size_t* recovered) {
    *std::exchange(backlogs_.recovered, recovered) -= bytes_;
    *recovered += bytes_;
  }
  // The number of states in memory.
  std::size_t size() const { return index_.size(); }
  // The memory used by the states in memory and by the set of stored ids.
  std::size_t bytes() const { return bytes_ + id_bytes(); }
  std::size_t id_bytes() const { return ids_.bytes() + (filter_ ? filter_->bytes() : 0); }
  // Keeps a filter of the stored ids, which saves most questions to the store after `forget_ids`.
  // Requires: `knows_ids()`, and the store has no other ids.
  void filter_ids() { filter_ = ids_.to_filter(); }
  void drop_filter() { filter_.reset(); }
  // Whether the filter shows that the store has no state for the id with this hash.
  bool is_filtered_out(std::uint64_t hash) const {
    return filter_ && !filter_->may_have(static_cast<std::uint32_t>(hash >> 32));
  }
  // Frees the set of stored ids, and asks `store`, which must outlive this object, from now on. `count` is an
  // estimate of the stored states.
  void forget_ids(StoreReader& store, std::size_t count) {
    reader_ = &store;
    count_ = count;
    ids_ = {};
  }
  bool knows_ids() const { return reader_ == nullptr; }

  // Adds a copy of a state. `needs` is the sequence number of the log record that must be committed before
  // the state may be written to the store. The state replaces the entity's previous state, and takes its
  // place in the write order unless the previous state is being written.
  // Requires: `hash` is hash_of(state.entity), and `state` does not point into this object.
  void put(const journal::StoredState& state, std::uint64_t hash, std::uint64_t needs);
  // Like `put`, for a committed state or tombstone of a recovery. It counts toward the `recovered` backlog.
  void put_recovered(const journal::StoredState& state, std::uint64_t hash);
  // Prefetches what a lookup or a `put` of these states will touch. Requires: at most `prefetched_max`.
  void prefetch(std::span<const journal::StoredState> states) const;
  static constexpr std::size_t prefetched_max = 16;
  // Like `put`, for an erased entity. Without a store, it only frees the entity's state.
  void put_tombstone(std::string_view id, std::uint64_t hash, std::uint64_t needs);
  // Replaces the entity's state with another encoding of the same revision, which waits for the same log
  // record. Returns false if the entity has no state in memory.
  bool replace(const journal::StoredState& state, std::uint64_t hash);
  // Starts recording the entities for which `put` is called. A scan of the store returns the states as they
  // were when the scan began. The scanning code can then use `was_put` to tell whether a scanned state has
  // been superseded since.
  void track_puts() { tracked_.emplace(); }
  void stop_tracking() { tracked_.reset(); }
  bool is_tracking() const { return tracked_.has_value(); }
  bool was_put(std::string_view id, std::uint64_t hash) const { return tracked_ && tracked_->has(id, hash); }
  // Likewise records the entities that get a tombstone, whose scanned states are obsolete.
  void track_erasures() { erased_.emplace(); }
  void stop_tracking_erasures() { erased_.reset(); }
  bool was_erased(std::string_view id, std::uint64_t hash) const { return erased_ && erased_->has(id, hash); }
  // Forgets the recorded entities whose puts the store has confirmed, if they are many. A scan that is
  // requested from now on sees those puts.
  void prune_tracking();
  // The number of tombstones so far.
  std::uint64_t erasures() const { return erasures_; }
  // Returns a copy of the state, or null if the state is not in memory. It may still be in the store.
  journal::SharedState find(std::string_view id) const;
  // Like `find`, without the copy. The views are valid until this object is modified.
  std::optional<journal::StoredState> peek(std::string_view id, std::uint64_t hash) const {
    const Entry* entry = entry_of(id, hash);
    return entry == nullptr ? std::nullopt : std::optional(entry->view());
  }
  // Whether only the store has the entity's state. Unless `knows_ids`, this waits for a read, and returns
  // true if the read fails.
  bool is_in_store(std::string_view id, std::uint64_t hash) const {
    return may_be_in_store(id, hash) && (knows_ids() || reader_->state(id) || reader_->has_failed());
  }
  // Does not wait. Unless `knows_ids`, it may wrongly return true, and two calls may disagree.
  bool may_be_in_store(std::string_view id, std::uint64_t hash) const {
    return has_store() && entry_of(id, hash) == nullptr &&
           (knows_ids() ? ids_.has(id, hash) : !is_filtered_out(hash) && reader_->may_have(id));
  }
  // Note that the store has a state for this entity, or has none.
  void note_in_store(std::string_view id) {
    if (knows_ids()) ids_.add(id, hash_of(id));
  }
  void note_not_in_store(std::string_view id) { ids_.remove(id, hash_of(id)); }
  // A lower bound on the number of states in the store, once all pending writes are done.
  std::size_t in_store_min() const { return ids_.size(); }
  // An estimate of that number. Unless `knows_ids`, it relies on the two functions below.
  std::size_t stored_count() const { return knows_ids() ? ids_.size() : count_; }
  void count_new() { ++count_; }
  void recount(std::size_t count) { count_ = count; }
  // Called when the entity is active again. Its state is dropped from memory unless the state has yet to be
  // written to the store, because the store must contain everything that a checkpoint contains.
  void activated(std::string_view id, std::uint64_t hash);

  // Called when a batch of messages has ended, and its log records up to sequence number `through` have been
  // appended.
  void stamp(std::uint64_t through);
  // Copies about `bytes` of committed states that are not being written yet to `states`, in `put` order.
  // `number` identifies this write in the later call of `written`. Returns false if there are no such states.
  bool next_write(std::uint64_t committed, std::size_t bytes, std::uint64_t number,
                  std::vector<journal::ReadState>& states);
  // Called when the store has completed the writes up to `number`. Frees their states.
  void written(std::uint64_t number);

  // `puts` counts the calls of `put`. Given an earlier value of this counter, `given_out` tells whether
  // `next_write` has returned all states that were put until then, or their replacements.
  std::uint64_t puts() const { return first_ + order_.size(); }
  bool given_out(std::uint64_t puts) const { return next_ >= puts; }

  // The ids of at most `limit` of the states that are in memory.
  std::vector<std::string> ids(std::size_t limit) const;
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (const Slot& slot : order_) {
      if (slot.entry != nullptr) visit(slot.entry->view());
    }
  }
  // Calls `visit(tag, id)` for the states and tombstones in memory in the range (see HashIndex::for_each).
  template <class Visit>
  void for_each_id(TagRange range, Visit&& visit) const {
    index_.for_each(range, [&](std::uint32_t tag, const Entry* entry) { visit(tag, entry->id()); });
  }
  // Frees up to `count` states, written or not. Returns true when no state is left.
  bool drop(std::size_t count);
  void clear();

 private:
  // The id and the bytes of the state follow this header in the same allocation.
  struct Entry {
    std::uint64_t position;  // in the write order
    std::uint64_t needs;
    std::uint64_t revision;
    journal::Sequence as_of;
    std::size_t size;
    std::uint32_t version;
    std::uint16_t id_size;
    bool is_recovered;

    std::string_view id() const { return {reinterpret_cast<const char*>(this + 1), id_size}; }
    journal::StoredState view() const {
      return {id(), revision, version, {id().data() + id_size, size}, as_of};
    }
  };
  struct FreeEntry {
    void operator()(Entry* entry) const { ::operator delete(entry); }
  };
  struct Slot {
    std::unique_ptr<Entry, FreeEntry> entry;  // null if the state was replaced while it was being written
    std::uint64_t hash = 0;
  };
  struct Write {
    std::uint64_t number;
    std::uint64_t end;  // the position after its last state
  };

  Entry* entry_of(std::string_view id, std::uint64_t hash) const {
    return index_.find(hash, [id](const Entry* entry) { return entry->id() == id; });
  }
  Slot& slot_at(std::uint64_t position) { return order_[position - first_]; }
  Entry& assign(const journal::StoredState& state, std::uint64_t hash);
  void allocate(const journal::StoredState& state, Slot& slot, std::uint64_t position);
  void release(Slot& slot);
  void erase_unordered(std::string_view id, std::uint64_t hash);
  void pop_front();
  void count_in(const Entry& entry);
  void count_out(const Entry& entry);
  static std::size_t allocated_bytes(const journal::StoredState& state);

  Backlogs backlogs_;
  std::size_t bytes_ = 0;  // the total size of the entries
  // In `put` order, so the entries that are being written come first. Without a store, in any order.
  std::deque<Slot> order_;
  std::uint64_t first_ = 0;  // the position of the first slot
  std::uint64_t next_ = 0;   // the position of the first slot that is not being written
  std::vector<Write> writes_;
  HashIndex<Entry*> index_;
  IdSet ids_;
  std::optional<IdFilter> filter_;
  StoreReader* reader_ = nullptr;  // replaces `ids_` unless it is null
  std::size_t count_ = 0;
  std::uint64_t erasures_ = 0;
  std::optional<IdSet> tracked_;
  std::optional<IdSet> erased_;
  std::vector<std::uint64_t> unstamped_;  // the positions of the states that were put since the last stamp
};

}  // namespace shoal::engine
