#pragma once
// Remembered: the ids of a shard's remembered entities, oldest first, and which of them have yet to be
// started. Pure: the log determines which are remembered, and the shard which are running.
//
// Owned by the shard's journal and used only on its lane. An entity costs its id, 2 bytes of header and 9 to
// 16 bytes of hash table. Removed and moved ids take up to as much again until they are compacted, all at
// once, after at least half as many changes as there are ids. The only limit is 4 GiB of ids per shard.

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
  // Remembers the entity as the most recent one, and as running. Returns false if it was already remembered.
  // `hash` is hash_of(id), here and below.
  bool add(std::string_view id, std::uint64_t hash);
  // Returns false if it was not remembered.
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
  // Queues an entity that ended involuntarily for a restart, ahead of all others, if it is remembered.
  void start_again(std::string_view id, std::uint64_t hash);
  // Cancels all pending starts.
  void start_none();
  // The number of pending starts.
  std::size_t waiting() const { return waiting_ + again_.size(); }
  // Removes and returns the next pending start, the most recent entity first.
  std::optional<std::string> next_start();

  // --- Incremental iteration, oldest first
  // Entities that are added or removed meanwhile may be skipped. No id moves until the walk has ended.
  void begin_walk();
  bool is_walking() const { return walked_.has_value(); }
  // Returns the next ids: at least one, and at most `bytes` with an overhead of `beside` each. The views are
  // valid until the next change. An empty result ends the walk.
  std::vector<std::string_view> walk(std::size_t bytes, std::size_t beside);

 private:
  // Each entry of `ids_` is a 2-byte header (the size and these flags), followed by the id.
  static constexpr std::uint32_t gone_flag = 0x8000;
  static constexpr std::uint32_t waiting_flag = 0x4000;
  static constexpr std::uint32_t size_mask = 0x07ff;
  struct Cell {
    std::uint32_t tag;  // of the hash
    std::uint32_t at;   // offset in `ids_`, or no_id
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
  // Returns its offset in `ids_`, or no_id.
  std::uint32_t find(std::string_view id, std::uint64_t hash) const;
  std::uint32_t append(std::string_view id);
  void mark_gone(std::size_t at);
  void stop_waiting(std::size_t at);
  void free_cell(std::size_t place);
  void make_table(std::size_t cells);
  void pack_if_due();
  void divide_starts();

  std::vector<char> ids_;
  std::size_t gone_bytes_ = 0;  // of removed or moved ids in `ids_`
  std::vector<Cell> cells_;     // open addressing, linear probing
  std::size_t size_ = 0;
  std::size_t waiting_ = 0;            // ids with `waiting_flag`
  std::deque<std::string> again_;      // restarts, in addition to those
  std::vector<std::uint32_t> starts_;  // offsets of ids that may be waiting, the next one last
  std::vector<std::size_t> parts_;     // start offsets of the unscanned parts of `ids_`
  std::size_t parts_end_ = 0;
  std::optional<std::size_t> walked_;  // the walk's position
  std::size_t walk_end_ = 0;
};

}  // namespace shoal::lanes
