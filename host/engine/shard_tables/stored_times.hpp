#pragma once
// StoredTimes is a cursor in an index by time that the state store has of a shard's reminders, or of its
// alarms. No reminder before the cursor is only in the store, apart from delayed ones. Reading an entry
// merely brings the reminder into memory, where it has its true time, so an obsolete entry fires nothing.
//
// An instance is owned by Reminders. [lane]

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "host/engine/shard_tables/row_keys.hpp"
#include "host/engine/shard_tables/store_reader.hpp"

namespace shoal::engine {

class StoredTimes {
 public:
  struct Entry {
    std::string key{};
    std::int64_t time_ms = INT64_MAX;  // INT64_MAX stands for no entry
    std::string_view entity() const;
  };

  // `store` may be null, and must outlive this object.
  StoredTimes(RowTable table, StoreReader* store) : table_(table), store_(store) {}

  std::string key_of(const RowView& reminder, std::int64_t time_ms) const;
  // Moves the cursor to the start of the index.
  void rewind() { next_ = {key_of({}, INT64_MIN).substr(0, journal::row_prefix_bytes), 0}; }
  // Called when a reminder leaves memory. If it was delayed until `retry_ms`, on the wall clock, the cursor
  // does not return to it at once, so that many failing reminders cannot starve the later ones.
  void evicted(const RowView& reminder, std::int64_t time_ms, std::optional<std::int64_t> retry_ms);
  // Moves the cursor back to the delayed reminders, if their delay is over and no others are before `end_ms`.
  void retry(std::int64_t now_ms, std::int64_t end_ms);

  // Whether the cursor is before this time.
  bool is_before(std::int64_t end_ms) const { return next_.time_ms < end_ms; }
  // No reminder that is only in the store is earlier than this entry.
  const Entry& earliest() const { return delayed_.time_ms < next_.time_ms ? delayed_ : next_; }
  // Advances the cursor over some entries before `end_ms`, and passes each to `load`.
  void read(std::int64_t end_ms, const std::function<void(const RowView&)>& load);
  void clear() { *this = {table_, store_}; }

 private:
  RowTable table_;
  StoreReader* store_;
  Entry next_;
  Entry delayed_;              // the first delayed reminder that was evicted
  std::int64_t retry_ms_ = 0;  // when to return to it
};

}  // namespace shoal::engine
