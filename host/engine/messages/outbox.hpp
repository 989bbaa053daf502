#pragma once
// An Outbox buffers the Kafka records that entities emit, until the emitting turn has succeeded and the
// producer has accepted the records. A turn is one run of an entity's code, such as the handling of one
// message.
//
// One lane owns and uses the object. Records are copied into one reused buffer, so a lane in a steady state
// does not allocate. Before each turn, the lane saves the outbox's current end as a Mark. If the turn fails,
// the outbox is rolled back to that mark. The outbox has a size limit, and refuses a record that would exceed
// the limit.

#include <cstdint>
#include <span>
#include <vector>

#include "shoal/abi/entity.h"

namespace shoal::engine {

inline constexpr std::size_t outbox_bytes_max = 64 * 1024 * 1024;

// A record's destination: the index of a sink (a named output topic) or a dead-letter topic in the lane's
// table of outputs.
using OutputIndex = std::uint32_t;
// Marks a durable shard's record for which the host has no output: a dead letter without a topic, or a
// recovered emit to a removed sink. Such a record has an extra last header, whose name is the sink's name.
inline constexpr OutputIndex foreign_sink = UINT32_MAX;

// A record to be sent. The bytes that it points to are valid until the outbox changes.
struct OutboxRecord {
  OutputIndex output;
  std::uint64_t tag;  // comes back with the delivery report
  shoal_bytes key;
  shoal_bytes value;
  std::span<const shoal_header> headers;
  std::int64_t timestamp_ms;  // -1 stands for the time of sending

  // Removes the header with the sink's name, and returns the name. Requires: the output is `foreign_sink`.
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

  // Copies the record. Returns false, and changes nothing, if the record would exceed the size limit.
  bool add(const OutboxRecord& record);

  // Calls `visit(const OutboxRecord&)` for `count` records from the mark on. Each record is valid only during
  // its call.
  template <class Visit>
  void for_each(const Mark& from, std::size_t count, Visit&& visit) {
    for (std::size_t at = from.records; at < from.records + count; ++at) visit(record_at(at));
  }

  // Returns the record with this index, whose headers are stored in `headers`. Several threads may read an
  // outbox that no longer changes.
  OutboxRecord record_at(std::size_t at, std::vector<shoal_header>& headers) const;
  // The result is valid like that of `front`.
  OutboxRecord record_at(std::size_t at) { return record_at(at, front_headers_); }
  OutputIndex output_at(std::size_t at) const { return records_[at].output; }

  std::size_t records_since(const Mark& mark) const { return records_.size() - mark.records; }
  std::size_t bytes() const { return bytes_.size(); }
  bool empty() const { return next_ == records_.size(); }

  // Returns the oldest record, which is valid until the next call of any method except `pop`.
  // Requires: the outbox is not empty.
  OutboxRecord front() { return record_at(next_); }
  // Removes the oldest record. Removing the last remaining record resets the buffer.
  void pop();

 private:
  struct Range {
    std::size_t at;
    std::size_t size;  // null_size stands for null bytes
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

  Range store(shoal_bytes bytes);
  shoal_bytes view(Range range) const;

  std::vector<Stored> records_;
  std::vector<StoredHeader> headers_;
  std::vector<std::uint8_t> bytes_;
  std::vector<shoal_header> front_headers_;
  std::size_t next_ = 0;
  std::size_t bytes_max_;
};

}  // namespace shoal::engine
