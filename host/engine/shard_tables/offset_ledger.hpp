#pragma once
// OffsetLedger tracks which Kafka records of one assigned partition have finished, and so which offset may be
// committed.
//
// A record is finished when an entity has handled it (its turn has ended) and the outputs of that turn are
// acknowledged. The committable offset covers only the contiguous prefix of finished records. Offsets arrive
// in ascending order and may have gaps, because of compaction or transactions. One lane owns and uses the
// object, which needs no clock and no I/O.

#include <cstdint>
#include <optional>
#include <vector>

#include "shoal/base/ids.hpp"

namespace shoal::engine {

enum class RecordEnd : std::uint8_t { done, dead_letter };

// Identifies a record in a ledger. Tickets are consecutive from 0, and only `take_back` lets one be reused.
using Ticket = StrongId<struct TicketTag, std::uint64_t>;

class OffsetLedger {
 public:
  // `start` is the offset of the first record that may arrive. It is also the committable offset until a
  // record finishes.
  explicit OffsetLedger(Offset start);

  // The ticket that the next `add` will return. A turn's outputs are tagged with this ticket while the turn
  // is still running.
  Ticket next_ticket() const { return Ticket{first_ + count_}; }

  // Adds a record whose turn has ended with `outputs` unacknowledged outputs.
  // Requires: `offset` is greater than that of the previous record.
  Ticket add(Offset offset, std::uint32_t outputs, RecordEnd end);

  // Acknowledges one output of the record, and returns true if the record is now finished. To learn the
  // record's outcome, call `end(ticket)` beforehand. Requires: the record has an unacknowledged output.
  bool acknowledge(Ticket ticket);
  // The overload below acknowledges one output of each of the `count` records from `first` on. It returns how
  // many of these records finished, by outcome.
  struct Finished {
    std::uint64_t done = 0;
    std::uint64_t dead_letters = 0;
  };
  Finished acknowledge(Ticket first, std::uint64_t count);

  // Adds outputs to a record whose turn ran only after `add`, and updates the record's outcome.
  // Requires: the record is in flight.
  void more(Ticket ticket, std::uint32_t outputs, RecordEnd end);

  // Undoes the latest `add` if that record has exactly one unacknowledged output, and returns its offset.
  // Requires: the record is in flight.
  std::optional<Offset> take_back();

  // Returns the ticket, among the records in `window()`, whose lower `bits` bits equal `low`.
  // Requires: window() < 2^bits.
  Ticket ticket_of(std::uint64_t low, unsigned bits) const {
    return Ticket{first_ + ((low - first_) & ((std::uint64_t{1} << bits) - 1))};
  }

  // Returns the record's outcome. Requires: the record is in flight.
  RecordEnd end(Ticket ticket) const;
  // Requires: the record is in flight.
  Offset offset(Ticket ticket) const { return Offset{at(ticket).offset}; }

  // One past the highest offset of the contiguous prefix of finished records.
  Offset committable() const { return committable_; }

  // The number of records from the oldest unfinished record to the newest record, finished or not.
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

  std::vector<Entry> ring_;  // a ring buffer whose size is a power of two
  std::uint64_t first_ = 0;  // the ticket of the oldest entry
  std::uint64_t count_ = 0;  // the number of entries in the ring
  std::uint64_t unfinished_ = 0;
  Offset committable_;
  std::int64_t last_offset_;  // the offset of the record that was added last
};

}  // namespace shoal::engine
