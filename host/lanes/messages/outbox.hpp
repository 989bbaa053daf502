#pragma once
// Outbox: buffers the records that a lane's turns emit to Kafka, until the turn has succeeded and the
// producer has accepted them.
//
// Owned and used by one lane. Records are copied into one reused arena, so a lane in a steady state does not
// allocate. A failed turn is rolled back to the mark taken before it. The outbox is bounded in bytes, and
// refuses a record that would exceed the bound.

#include <cstdint>
#include <span>
#include <vector>

#include "shoal/abi/entity.h"

namespace shoal::lanes {

inline constexpr std::size_t outbox_bytes_max = 64 * 1024 * 1024;

// A record's destination: the index of a sink or a dead-letter topic in the lane's table of outputs.
using OutputIndex = std::uint32_t;
// Marks an emit to a sink that only other members have. Such a record has an extra last header, whose name is
// the sink's name.
inline constexpr OutputIndex foreign_sink = UINT32_MAX;

// A record to be sent. The views are valid until the outbox changes.
struct OutboxRecord {
  OutputIndex output;
  std::uint64_t tag;  // comes back with the delivery report
  shoal_bytes key;
  shoal_bytes value;
  std::span<const shoal_header> headers;
  std::int64_t timestamp_ms;  // -1: the time it is sent

  // Removes that header and returns the name. Requires: the output is `foreign_sink`.
  shoal_bytes take_foreign_sink() {
    const shoal_bytes name = headers.back().name;
    headers = headers.first(headers.size() - 1);
    return name;
  }
};

// Whether key, value and headers together have at most `bytes_max` bytes. Safe against overflow.
bool fits(const OutboxRecord& record, std::size_t bytes_max);

class Outbox {
 public:
  struct Mark {
    std::size_t records;
    std::size_t headers;
    std::size_t bytes;
  };

  explicit Outbox(std::size_t bytes_max = outbox_bytes_max) : bytes_max_(bytes_max) {}

  Mark mark() const { return {records_.size(), headers_.size(), bytes_.size()}; }
  void roll_back(const Mark& mark);

  // Copies the record. Returns false, without a change, if it would exceed the bound.
  bool add(const OutboxRecord& record);

  // Calls `visit(const OutboxRecord&)` for `count` records from the mark on. Each view is valid during its
  // call.
  template <class Visit>
  void for_each(const Mark& from, std::size_t count, Visit&& visit) {
    for (std::size_t at = from.records; at < from.records + count; ++at) visit(record_at(at));
  }

  std::size_t records_since(const Mark& mark) const { return records_.size() - mark.records; }
  std::size_t bytes() const { return bytes_.size(); }
  bool empty() const { return next_ == records_.size(); }
  // The number of records removed since the outbox was last empty. Marks include them.
  std::size_t taken() const { return next_; }

  // Returns the oldest record, valid until the next call of any member except `pop`. Requires: not empty.
  OutboxRecord front() { return record_at(next_); }
  // Removes the oldest record. Removing the last one resets the arena.
  void pop();

 private:
  struct Range {
    std::size_t at;
    std::size_t size;  // null_size: null bytes
  };
  struct Stored {
    OutputIndex output;
    std::uint32_t header_count;
    std::uint64_t tag;
    std::int64_t timestamp_ms;
    Range key;
    Range value;
    std::size_t first_header;
  };
  struct StoredHeader {
    Range name;
    Range value;
  };

  OutboxRecord record_at(std::size_t at);
  Range store(shoal_bytes bytes);
  shoal_bytes view(Range range) const;

  std::vector<Stored> records_;
  std::vector<StoredHeader> headers_;
  std::vector<std::uint8_t> bytes_;
  std::vector<shoal_header> front_headers_;
  std::size_t next_ = 0;
  std::size_t bytes_max_;
};

}  // namespace shoal::lanes
