#pragma once
// LastChanges knows when each entity of a durable shard last changed, whether the entity is in memory or not.
// It learns that from the shard's log records alone, in the same way when they are appended and when they are
// replayed, so a restart or a move alters no time. host/features/expiry/README.md describes the design.
//
// An instance is owned by the shard's journal and used only on the shard's lane. An entity costs its id, as
// one allocation, and 28 to 41 bytes. Only `clear` takes time in proportion to the number of entities. All
// times are Unix times.

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string_view>
#include <vector>

#include "host/base/hash_index.hpp"
#include "host/engine/shard_tables/checkpoint_writer.hpp"
#include "journal/record.hpp"

namespace shoal::engine {

class LastChanges {
 public:
  // Whether the log remembers an entity that has merely run a turn.
  enum class Starts : std::uint8_t { ignored, remembered };

  explicit LastChanges(Starts starts) : starts_(starts) {}

  // Notes the changes and erasures in a log record. This function alone defines what a change is.
  void apply(const journal::RecordBody& body);
  // The log may name an entity without saying when it changed, for example in a checkpoint that was written
  // before expiry was enabled. The next sweep or walk gives such an entity this time.
  void set_time(std::int64_t now_ms) { now_ms_ = now_ms; }

  std::size_t size() const { return entries_.size(); }
  std::size_t bytes() const { return entries_.size() * sizeof(Entry) + id_bytes_ + index_.bytes(); }

  // Examines the next `count` entities of an endless cycle, and calls `visit` for those that last changed
  // before `before_ms`, until it returns false. Returns how many were examined. Requires: `visit` does not
  // modify this object.
  std::size_t sweep(std::int64_t before_ms, std::size_t count,
                    const std::function<bool(std::string_view)>& visit);

  // --- Walking (iterating in steps) for a checkpoint
  // The walk returns each entity that exists throughout it, some perhaps twice.
  void begin_walk() { unwalked_ = entries_.size(); }
  bool is_walking() const { return unwalked_ > 0; }
  // Returns the next entities, until they fill `bytes` of a log record. The views are valid until `apply`.
  std::vector<journal::ChangeTime> walk(std::size_t bytes);
  void begin_checkpoint(const CheckpointWriter&) { begin_walk(); }
  bool write_checkpoint(const CheckpointWriter& writer);

  // Frees some entries, and returns true when none is left.
  bool drop_some();
  void clear() { *this = LastChanges(starts_); }

 private:
  static constexpr std::int64_t unknown_ms = 0;

  struct FreeId {
    void operator()(char* id) const { ::operator delete(id); }
  };
  struct Entry {
    std::unique_ptr<char, FreeId> sized_id;  // two bytes for the id's size, and then the id
    std::int64_t changed_ms = unknown_ms;

    std::string_view id() const;
  };
  using Index = HashIndex<std::uint32_t>;

  void apply(const journal::Effects& effects);
  void note(std::string_view id, std::int64_t changed_ms);
  void remove(std::uint32_t position);
  std::uint32_t find(std::string_view id, std::uint64_t hash) const;
  std::int64_t time_of(Entry& entry) const;

  Starts starts_;
  std::int64_t now_ms_ = unknown_ms;
  // In no particular order. The last entry fills the gap of a removed one, so a scan from the back to the
  // front misses no entry.
  std::deque<Entry> entries_;
  Index index_;  // of positions in `entries_`
  std::size_t id_bytes_ = 0;
  // The sweep and the walk have yet to visit the entries below these positions.
  std::size_t unswept_ = 0;
  std::size_t unwalked_ = 0;
};

}  // namespace shoal::engine
