#pragma once
// OffsetLedger: which records of one assigned partition have finished, and up to where its offset may be
// committed.
//
// Pure: no clock, no I/O. Owned by one lane and used only there. A record is finished when its turn has ended
// and its outputs are acknowledged; the committable offset covers only the contiguous prefix of finished
// records. Offsets arrive in ascending order and may have holes (compaction, transactions).

#include <cstdint>
#include <vector>

#include "shoal/base/ids.hpp"

namespace shoal::lanes {

enum class RecordEnd : std::uint8_t { done, dead_letter };

// Identifies a record in a ledger. Tickets are consecutive from 0, and are never reused.
using Ticket = StrongId<struct TicketTag, std::uint64_t>;

class OffsetLedger {
 public:
  // `start` is the offset of the first record that may arrive, and is committable until a record finishes.
  explicit OffsetLedger(Offset start);

  // The ticket that the next `add` returns. Outputs are tagged with it before the turn has ended.
  Ticket next_ticket() const { return Ticket{first_ + count_}; }

  // Adds a record whose turn has ended with `outputs` unacknowledged outputs.
  // Requires: `offset` is greater than that of the previous record.
  Ticket add(Offset offset, std::uint32_t outputs, RecordEnd end);

  // Acknowledges one output of the record, and returns true if that finished it. To learn how it ended, call
  // `end(ticket)` beforehand. Requires: the record has an outstanding output.
  bool acknowledge(Ticket ticket);
  // The same for each of `count` records from `first` on. Returns how many of them finished, by outcome.
  struct Finished {
    std::uint64_t done = 0;
    std::uint64_t dead_letters = 0;
  };
  Finished acknowledge(Ticket first, std::uint64_t count);

  // Adds outputs to a record whose turn ran later, and updates its outcome. Requires: it is in flight.
  void more(Ticket ticket, std::uint32_t outputs, RecordEnd end);

  // The ticket in the window whose lower `bits` bits are `low`. Requires: the window is smaller than 2^bits.
  Ticket ticket_of(std::uint64_t low, unsigned bits) const {
    return Ticket{first_ + ((low - first_) & ((std::uint64_t{1} << bits) - 1))};
  }

  // Returns the record's outcome. Requires: it is in flight.
  RecordEnd end(Ticket ticket) const;

  // One past the highest offset of the contiguous prefix of finished records.
  Offset committable() const { return committable_; }

  // The number of records from the oldest unfinished one on, including finished ones behind it.
  std::uint64_t window() const { return count_; }

  std::uint64_t unfinished() const { return unfinished_; }

 private:
  struct Entry {
    std::int64_t offset;
    std::uint32_t outstanding;
    RecordEnd end;
  };

  Entry& at(Ticket ticket);
  const Entry& at(Ticket ticket) const;
  void grow();
  void pop_finished();

  std::vector<Entry> ring_;  // its size is a power of two
  std::uint64_t first_ = 0;  // ticket of the oldest entry
  std::uint64_t count_ = 0;  // entries in the ring
  std::uint64_t unfinished_ = 0;
  Offset committable_;
  std::int64_t last_offset_;  // of the record added last
};

}  // namespace shoal::lanes
