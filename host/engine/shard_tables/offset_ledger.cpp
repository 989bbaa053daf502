#include "host/engine/shard_tables/offset_ledger.hpp"

#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {
constexpr std::size_t first_capacity = 64;
}

OffsetLedger::OffsetLedger(Offset start)
    : ring_(first_capacity), committable_(start), last_offset_(start.value - 1) {}

OffsetLedger::Entry& OffsetLedger::at(Ticket ticket) {
  SHOAL_ASSERT(ticket.value - first_ < count_);
  return ring_[ticket.value & (ring_.size() - 1)];
}

const OffsetLedger::Entry& OffsetLedger::at(Ticket ticket) const {
  SHOAL_ASSERT(ticket.value - first_ < count_);
  return ring_[ticket.value & (ring_.size() - 1)];
}

Ticket OffsetLedger::add(Offset offset, std::uint32_t outputs, RecordEnd end) {
  SHOAL_ASSERT(offset.value > last_offset_);
  last_offset_ = offset.value;
  const Ticket ticket = next_ticket();
  if (outputs == 0 && count_ == 0) {
    // The common case: no earlier record is unfinished, and this one has no outstanding output.
    ++first_;
    committable_ = Offset{offset.value + 1};
    return ticket;
  }
  if (count_ == ring_.size()) grow();
  ++count_;
  at(ticket) = Entry{offset.value, outputs, end};
  if (outputs > 0) ++unfinished_;
  return ticket;
}

bool OffsetLedger::acknowledge(Ticket ticket) {
  const Finished finished = acknowledge(ticket, 1);
  return finished.done + finished.dead_letters > 0;
}

OffsetLedger::Finished OffsetLedger::acknowledge(Ticket first, std::uint64_t count) {
  Finished finished;
  for (std::uint64_t i = 0; i < count; ++i) {
    Entry& entry = at(Ticket{first.value + i});
    SHOAL_ASSERT(entry.outstanding > 0);
    if (--entry.outstanding == 0) ++(entry.end == RecordEnd::done ? finished.done : finished.dead_letters);
  }
  unfinished_ -= finished.done + finished.dead_letters;
  pop_finished();
  return finished;
}

void OffsetLedger::more(Ticket ticket, std::uint32_t outputs, RecordEnd end) {
  Entry& entry = at(ticket);
  SHOAL_ASSERT(entry.outstanding > 0);
  entry.outstanding += outputs;
  entry.end = end;
}

std::optional<Offset> OffsetLedger::take_back() {
  const Entry newest = at(Ticket{first_ + count_ - 1});
  if (newest.outstanding != 1) return std::nullopt;
  --count_;
  --unfinished_;
  last_offset_ = newest.offset - 1;
  return Offset{newest.offset};
}

RecordEnd OffsetLedger::end(Ticket ticket) const { return at(ticket).end; }

void OffsetLedger::pop_finished() {
  while (count_ > 0) {
    const Entry& oldest = ring_[first_ & (ring_.size() - 1)];
    if (oldest.outstanding > 0) return;
    committable_ = Offset{oldest.offset + 1};
    ++first_;
    --count_;
  }
}

void OffsetLedger::grow() {
  std::vector<Entry> larger(ring_.size() * 2);
  for (std::uint64_t ticket = first_; ticket < first_ + count_; ++ticket) {
    larger[ticket & (larger.size() - 1)] = ring_[ticket & (ring_.size() - 1)];
  }
  ring_ = std::move(larger);
}

}  // namespace shoal::engine
