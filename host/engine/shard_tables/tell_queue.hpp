#pragma once
// TellQueue holds tells that were sent but are not acknowledged yet, oldest first.
//
// The tells are stored in one reused buffer, in the encoding of the log. Any run of them can therefore be
// logged as it is, and a queue in a steady state does not allocate. TellWindows limits the queue's size.
//
// The object does no I/O. It is owned by the sending shard and used only on that shard's lane. String views
// that point into the queue are valid until the queue changes.

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "journal/tell_block.hpp"

namespace shoal::engine {

using journal::StoredTell;

class TellQueue {
 public:
  std::size_t size() const { return tells_.size() - first_; }
  bool empty() const { return size() == 0; }
  std::size_t bytes() const { return offset_of(size()) - offset_of(0); }

  // For a sender without a log, `cause` identifies the Kafka record whose offset commit waits for the tell.
  // For a forwarded record, it is a `forward_cause`. Otherwise it is 0.
  void push(const StoredTell& tell, std::uint64_t cause = 0);
  void pop_front(std::size_t count);
  void pop_back();
  StoredTell at(std::size_t index) const;
  // Returns the encoding of `count` tells, from `index` on.
  std::string_view encoded(std::size_t index, std::size_t count) const;
  // Returns the least event time, or INT64_MAX if no tell has one. It visits all tells.
  std::int64_t earliest_ms() const;

  std::uint64_t cause(std::size_t index) const { return tells_[first_ + index].cause; }
  void set_cause(std::size_t index, std::uint64_t cause) { tells_[first_ + index].cause = cause; }
  // Whether the tell is in a log record whose sequence number is at most `sequence`.
  bool is_logged_by(std::size_t index, std::uint64_t sequence) const {
    const std::uint64_t record = tells_[first_ + index].record;
    return record != 0 && record <= sequence;
  }
  // Notes that the tells from `index` on are in that log record.
  void set_record(std::size_t index, journal::Sequence record);

 private:
  struct Entry {
    std::size_t at;  // the offset of the tell's bytes, counted over all bytes ever pushed
    std::uint64_t cause;
    std::uint64_t record;  // 0 until the tell is logged
    std::int64_t time_ms;  // INT64_MAX if the tell has no event time
  };

  std::size_t offset_of(std::size_t index) const {
    return index == size() ? begin_ + bytes_.size() : tells_[first_ + index].at;
  }
  void compact();

  std::vector<Entry> tells_;
  std::size_t first_ = 0;  // the entries before this index have been popped
  std::string bytes_;
  std::size_t begin_ = 0;  // the offset at which `bytes_` begins
};

}  // namespace shoal::engine
