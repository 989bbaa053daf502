#pragma once
// Remembered holds the ids of a shard's remembered entities (as in Akka's "remember entities"), oldest first,
// and tracks which of these entities have yet to be started. The class does no I/O: its callers report which
// entities the log remembers, and which entities are running.
//
// An instance is owned by the shard's journal and used only on the shard's lane (worker thread). An entity
// costs the bytes of its id, 2 bytes of header and 9 to 16 bytes of hash table. Ids that were removed, or
// moved to the end, can double that cost until they are compacted. Compaction is done all at once, after at
// least half as many changes as there are ids. The only limit is 4 GiB of ids per shard.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::lanes {

class Remembered {
 public:
  // Remembers the entity as the most recent one, and marks it as running. Returns false if the entity was
  // already remembered. In all methods, `hash` is hash_of(id).
  bool add(std::string_view id, std::uint64_t hash);
  // Returns false if the entity was not remembered.
  bool remove(std::string_view id, std::uint64_t hash);
  bool has(std::string_view id, std::uint64_t hash) const { return find(id, hash) != no_id; }
  std::size_t size() const { return size_; }
  // The memory in use.
  std::size_t bytes() const { return ids_.capacity() + cells_.capacity() * sizeof(Cell); }
  void clear();

  // --- Starting entities
  // Marks all entities as waiting to be started.
  void start_all();
  // Notes that the entity is running, or that something else will start it.
  void started(std::string_view id, std::uint64_t hash);
  // Queues a restart, ahead of all other starts, for an entity that ended without stopping itself. Does
  // nothing if the entity is not remembered.
  void start_again(std::string_view id, std::uint64_t hash);
  // Cancels all pending starts.
  void start_none();
  // The number of pending starts.
  std::size_t waiting() const { return waiting_ + again_.size(); }
  // Removes and returns the next pending start, the most recent entity first.
  std::optional<std::string> next_start();

  // --- Walking (iterating in steps) over the ids, oldest first
  // Entities that are added or removed during the walk may be skipped. No id moves until the walk has ended.
  void begin_walk();
  bool is_walking() const { return walked_.has_value(); }
  // Returns the next ids: at least one, and at most `bytes` in total, counting an overhead of `beside` bytes
  // for each id. The string views are valid until the next change. An empty result ends the walk.
  std::vector<std::string_view> walk(std::size_t bytes, std::size_t beside);

 private:
  // Each entry of `ids_` is a 2-byte header (the size and these flags), followed by the id.
  static constexpr std::uint32_t gone_flag = 0x8000;
  static constexpr std::uint32_t waiting_flag = 0x4000;
  static constexpr std::uint32_t size_mask = 0x07ff;
  struct Cell {
    std::uint32_t tag;  // some bits of the id's hash
    std::uint32_t at;   // the id's offset in `ids_`, or no_id
  };
  static constexpr std::uint32_t no_id = UINT32_MAX;

  std::uint32_t head(std::size_t at) const;
  void set_head(std::size_t at, std::uint32_t head);
  std::string_view id_at(std::size_t at) const { return {ids_.data() + at + 2, head(at) & size_mask}; }
  std::size_t end_of(std::size_t at) const { return at + 2 + (head(at) & size_mask); }
  std::size_t home_of(std::uint64_t hash) const;
  std::size_t after(std::size_t place) const { return place + 1 == cells_.size() ? 0 : place + 1; }
  // Returns the id's cell, or the free cell that it would take. Requires: the table has cells.
  std::size_t place_of(std::string_view id, std::uint64_t hash) const;
  // Returns the id's offset in `ids_`, or no_id.
  std::uint32_t find(std::string_view id, std::uint64_t hash) const;
  std::uint32_t append(std::string_view id);
  void mark_gone(std::size_t at);
  void stop_waiting(std::size_t at);
  void free_cell(std::size_t place);
  void make_table(std::size_t cells);
  void pack_if_due();
  void divide_starts();

  std::vector<char> ids_;
  std::size_t gone_bytes_ = 0;  // the bytes in `ids_` that belong to removed or moved ids
  std::vector<Cell> cells_;     // a hash table with open addressing and linear probing
  std::size_t size_ = 0;
  std::size_t waiting_ = 0;            // the number of ids with `waiting_flag`
  std::deque<std::string> again_;      // the entities queued by `start_again`; `waiting_` does not count them
  std::vector<std::uint32_t> starts_;  // offsets of ids that may be waiting; the next to start is at the back
  std::vector<std::size_t> parts_;     // start offsets of the unscanned parts of `ids_`
  std::size_t parts_end_ = 0;
  std::optional<std::size_t> walked_;  // the offset in `ids_` that the walk has reached
  std::size_t walk_end_ = 0;
};

}  // namespace shoal::lanes
