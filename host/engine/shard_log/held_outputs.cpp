#include "host/engine/shard_log/held_outputs.hpp"

#include <algorithm>
#include <span>

#include "host/engine/shard_log/shard_journal.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

constexpr std::size_t spare_batches = 4;
constexpr std::size_t spare_batch_bytes = 4 * 1024 * 1024;

void clear(Outputs& outputs) {
  outputs.records.roll_back({0, 0, 0});
  outputs.outgoing.roll_back({0, 0, 0});
}

}  // namespace

bool HeldOutputs::Part::is_lost() const { return has_turns && ownership != journal->ownership(); }

// An ask or a reply between entities may have an outside caller behind it, which only its origin knows.
CommitWait HeldOutputs::Part::wait() const {
  if (!deferred.empty()) return CommitWait::caller;
  CommitWait found = has_records() || tells > 0 ? CommitWait::outputs : CommitWait::state;
  if (has_records() && tells == 0 && journal->transactions().is_on()) found = CommitWait::transaction;
  for (std::size_t at = begin.outgoing.envelope_bytes; at < end.outgoing.envelope_bytes;) {
    const Envelope& envelope = batch->outputs.outgoing.envelope_at(at);
    const bool is_tell = envelope.kind() == EnvelopeKind::tell;
    if (!is_tell && envelope.kind() != EnvelopeKind::acknowledgement) return CommitWait::caller;
    found = std::min(found, is_tell ? CommitWait::outputs : CommitWait::acknowledgement);
    at += envelope.size();
  }
  return found;
}

std::uint64_t HeldOutputs::Part::drop(const std::function<void(const ReplyAddress&)>& reply_lost) const {
  for (const ReplyAddress& asker : deferred) reply_lost(asker);
  std::uint64_t lost = tells;
  if (batch == nullptr) return lost;
  const auto drop_message = [&](const Envelope& envelope, const AskStart* start) {
    if (envelope.kind() == EnvelopeKind::reply ||
        (start == nullptr && envelope.reply_to().is_set())) {  // a forwarded ask
      reply_lost(envelope.reply_to());
    } else if (envelope.kind() == EnvelopeKind::tell && envelope.is_plain_tell()) {
      ++lost;
    }
  };
  batch->outputs.outgoing.for_each_between(begin.outgoing, end.outgoing, drop_message);
  return lost;
}

void HeldOutputs::seal(Outputs& unheld, const std::function<void(const Part&)>& sealed) {
  const Outputs::Mark end = open_.outputs.mark();
  const Outputs::Mark first = open_.parts.empty() ? end : open_.parts.front().begin;
  open_.outputs.records.for_each({0, 0, 0}, first.records.records,
                                 [&](const OutboxRecord& record) { unheld.records.add(record); });
  open_.outputs.outgoing.for_each_between(
      {0, 0, 0}, first.outgoing,
      [&](const Envelope& envelope, const AskStart* start) { unheld.outgoing.add_copy(envelope, start); });
  ++sealed_number_;
  sealed_asks_ += end.outgoing.asks - first.outgoing.asks;
  parts_ += open_.parts.size();
  Batch* batch = nullptr;
  auto records = open_.records.begin();
  for (std::size_t index = 0; index < open_.parts.size(); ++index) {
    Part& part = open_.parts[index];
    part.end = index + 1 < open_.parts.size() ? open_.parts[index + 1].begin : end;
    const std::size_t envelopes_at = part.begin.outgoing.envelope_bytes;
    SHOAL_ASSERT(part.begin.records.records <= part.end.records.records &&
                 envelopes_at <= part.end.outgoing.envelope_bytes);
    if (part.has_records() || envelopes_at < part.end.outgoing.envelope_bytes || part.tells > 0) {
      if (batch == nullptr) batch = &take_open_outputs();
      part.batch = batch;
      ++batch->parts;
    }
    sealed(part);
    ShardJournal& journal = *part.journal;
    Queue& queue = journal.held();
    for (std::uint32_t run = 0; run < part.runs; ++run) queue.records.push_back(*records++);
    queue.parts.push_back(std::move(part));
    if (queue.parts.size() == 1) list(journal);
  }
  clear(open_.outputs);
  open_.parts.clear();
  open_.records.clear();
}

HeldOutputs::Batch& HeldOutputs::take_open_outputs() {
  if (!spare_.empty()) {
    spare_.back().key() = sealed_number_;
    batches_.insert(batches_.end(), std::move(spare_.back()));
    spare_.pop_back();
  }
  Batch& batch = batches_[sealed_number_];
  batch.number = sealed_number_;
  std::swap(batch.outputs, open_.outputs);
  sealed_bytes_ += batch.outputs.bytes();
  return batch;
}

void HeldOutputs::list(ShardJournal& journal) {
  Queue& queue = journal.held();
  if (!queue.parts.empty() && !std::exchange(queue.is_listed, true)) listed_.push_back(&journal);
}

void HeldOutputs::pop(Queue& queue, std::size_t count) {
  std::ptrdiff_t runs = 0;
  for (const Part& part : std::span(queue.parts).first(count)) {
    runs += part.runs;
    sealed_asks_ -= part.end.outgoing.asks - part.begin.outgoing.asks;
    if (part.batch != nullptr && --part.batch->parts == 0) recycle(*part.batch);
  }
  parts_ -= count;
  queue.parts.erase(queue.parts.begin(), queue.parts.begin() + static_cast<std::ptrdiff_t>(count));
  queue.records.erase(queue.records.begin(), queue.records.begin() + runs);
}

void HeldOutputs::recycle(Batch& batch) {
  const std::size_t bytes = batch.outputs.bytes();
  sealed_bytes_ -= bytes;
  clear(batch.outputs);
  auto node = batches_.extract(batch.number);
  if (spare_.size() < spare_batches && bytes <= spare_batch_bytes) spare_.push_back(std::move(node));
}

bool HeldOutputs::has_part_of(const ShardJournal& journal) const {
  return !journal.held().parts.empty() || std::ranges::count(open_.parts, &journal, &Part::journal) > 0;
}

}  // namespace shoal::engine
