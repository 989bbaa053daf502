#pragma once
// Remembered holds the ids of a shard's remembered entities (as in Akka's "remember entities"), oldest first,
// and tracks which of these entities have yet to be started. The class does no I/O: its callers report which
// entities the log remembers, and which entities are running.
//
// An instance is owned by the shard's journal and used only on the shard's lane. An entity costs the bytes of
// its id, 2 bytes of header and 10 to 23 bytes of hash table. Ids that were removed, or moved to the end, can
// double the cost of the ids until they are compacted, which is done a page at a time. The only limit is 4
// GiB of ids per shard.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/base/hash_index.hpp"

namespace shoal::engine {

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
  std::size_t bytes() const { return allocated_bytes_ + index_.bytes(); }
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
  // The ids are stored in pages, oldest first. Each entry is a 2-byte header (the size and these flags),
  // followed by the id. An entry's address is its page's number times `page_bytes`, plus its offset.
  static constexpr std::uint32_t gone_flag = 0x8000;
  static constexpr std::uint32_t start_flag = 0x4000;  // see `waiting_mark_`
  static constexpr std::uint32_t size_mask = 0x07ff;
  static constexpr std::size_t page_bytes = 16 * 1024;
  static constexpr std::uint32_t no_id = HashIndex<std::uint32_t>::no_value;
  using Page = std::vector<char>;

  // A compaction in progress. The pages between `to` and `from` are empty.
  struct Compaction {
    std::size_t from = 0;          // the next page to compact
    std::size_t to = 0;            // the page that receives its ids
    std::size_t credit_bytes = 0;  // a page is compacted for each `page_bytes` of credit
  };

  const char* entry(std::size_t at) const { return pages_[at / page_bytes].data() + at % page_bytes; }
  std::uint32_t head(std::size_t at) const;
  void set_head(std::size_t at, std::uint32_t head);
  std::string_view id_at(std::size_t at) const { return {entry(at) + 2, head(at) & size_mask}; }
  std::size_t end_of(std::size_t at) const { return at + 2 + (head(at) & size_mask); }
  std::size_t end_of_page(std::size_t page) const { return page * page_bytes + pages_[page].size(); }
  std::size_t end() const { return pages_.empty() ? 0 : end_of_page(pages_.size() - 1); }
  bool is_waiting(std::size_t at) const { return (head(at) & (gone_flag | start_flag)) == waiting_mark_; }
  // Returns the address of the first entry at or after `at`, or at least `end()` if there is none.
  std::size_t entry_from(std::size_t at) const;
  // Returns the id's address, or no_id.
  std::uint32_t find(std::string_view id, std::uint64_t hash) const;
  std::uint32_t append(std::string_view id);
  std::uint32_t append_to(std::size_t& page, std::string_view id, std::uint32_t flags);
  void discard(std::size_t at);
  void stop_waiting(std::size_t at);
  void stop_all_waiting();
  void compact_page();

  std::vector<Page> pages_;
  std::size_t allocated_bytes_ = 0;  // of all pages
  std::size_t live_bytes_ = 0;
  std::size_t gone_bytes_ = 0;      // the entries of removed or moved ids
  HashIndex<std::uint32_t> index_;  // of the ids' addresses
  std::optional<Compaction> compaction_;
  std::size_t size_ = 0;
  // An entity waits to be started if its `start_flag` has this value. Inverting it marks all entities at
  // once.
  std::uint32_t waiting_mark_ = start_flag;
  std::size_t waiting_ = 0;
  std::deque<std::string> again_;  // the entities queued by `start_again`; `waiting_` does not count them
  // Each waiting entity is in one of the first `unscanned_pages_` pages, or in `starts_`, which lists
  // addresses in the page after those. The next to start is at the back.
  std::size_t unscanned_pages_ = 0;
  std::vector<std::uint32_t> starts_;
  std::optional<std::size_t> walked_;  // the address that the walk has reached
  std::size_t walk_end_ = 0;
};

}  // namespace shoal::engine
