#pragma once
// StagedRows buffers the changes to rows and reminders for a shard's next log record. That record gets only
// the last change of each row or reminder, and none that an erasure of its entity follows. The same holds for
// the items of StoredKeys, except that an erasure leaves the keys.
//
// It is a part of NextRecord. Its buffers are reused, so it stops allocating once they have warmed up.

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "journal/record.hpp"

namespace shoal::engine {

class StagedRows {
 public:
  bool empty() const { return entries_.empty(); }
  void add(const journal::Reminder& change);
  // Drops the changes of this entity so far.
  void erase(std::string_view entity);
  // Returns the changes in order. The result is valid until the next call of any function.
  std::span<const journal::Reminder> coalesce();
  void clear() {
    entries_.clear();
    text_.clear();
  }

 private:
  enum class Kind : std::uint8_t { row, reminder, request_key, request_reply, erasure };
  // The id, the name and the payload are in `text_`.
  struct Entry {
    std::size_t at;
    std::size_t entity_size;
    std::size_t name_size;
    std::size_t payload_size;
    std::int64_t due_ms;
    Kind kind;
  };

  void add(const journal::Reminder& change, Kind kind);
  journal::Reminder view_of(const Entry& entry) const;
  const Entry*& find_later(const journal::Reminder& change, Kind kind);

  std::vector<Entry> entries_;
  std::string text_;
  std::vector<const Entry*> later_;  // a hash table of the entries that `coalesce` has passed
  std::vector<journal::Reminder> views_;
};

}  // namespace shoal::engine
