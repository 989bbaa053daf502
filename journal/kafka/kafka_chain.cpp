#include "journal/kafka/kafka_chain.hpp"

#include <algorithm>
#include <string>

namespace shoal::journal {
namespace {

Claim claim_of(const KafkaHead& head, Epoch epoch, std::uint32_t earlier_lease_ms) {
  Claim claim;
  claim.shard = head.shard;
  claim.epoch = epoch;
  claim.owner = head.owner;
  claim.decision = head.decision;
  claim.lease_ms = head.lease_ms;
  claim.earlier_lease_ms = earlier_lease_ms;
  return claim;
}

Error at_offset(Offset offset, const std::string& what) {
  return error(ErrorCode::refused, "the message at offset {} {}", offset.value, what);
}

}  // namespace

Error misplaced_records(Offset offset, Epoch epoch) {
  return error(ErrorCode::refused,
               "the log is a copy with other offsets, or was recreated while a host wrote to it: the records "
               "at offset {} belong to a claim at offset {}, which is not there; use the original topic, and "
               "move a journal only in a way that preserves offsets, such as partition reassignment",
               offset.value, epoch.value - 1);
}

Result<KafkaTaken> KafkaChain::take(Offset offset, const KafkaHead& head, const KafkaMarks& marks) {
  const bool is_foreign = head.kind == KafkaMessageKind::foreign;
  if (!is_foreign && head.kind != KafkaMessageKind::identity && head.journal != journal_) {
    return at_offset(offset, "belongs to another journal: configure that journal's topics, or empty these");
  }
  if (!is_foreign && head.shard != shard_) return at_offset(offset, "belongs to another type or shard");
  if (!fits_offset(head, offset)) return misplaced_records(offset, head.epoch);
  if (next_offset_ != offset) restart(offset);
  if (disproves_base(head)) restart(*first_offset_);
  next_offset_ = offset_after(offset);
  if (!base_) seek_base(offset, head, marks);
  if (!base_) return KafkaTaken::passed;
  switch (head.kind) {
    case KafkaMessageKind::foreign:
    case KafkaMessageKind::identity:
      return KafkaTaken::passed;
    case KafkaMessageKind::claim:
      return take_claim(offset, head);
    case KafkaMessageKind::records:
      if (!has_claim_of(head)) return misplaced_records(offset, head.epoch);
      return take_records(offset, head, marks);
  }
  return KafkaTaken::passed;
}

// An owner writes records only after it has confirmed that its claim is valid. That claim may have been
// deleted since.
bool KafkaChain::has_claim_of(const KafkaHead& records) const {
  const auto found = std::ranges::lower_bound(epochs_, records.epoch, {}, &OwnedEpoch::epoch);
  if (found == epochs_.end()) return false;
  if (found->epoch != records.epoch) return is_cut_ && found == epochs_.begin();
  return attempts_[static_cast<std::size_t>(found - epochs_.begin())] == records.attempt;
}

// With a valid base, the chain has the claim of each later epoch, and each epoch's first message continues
// the sequence numbers, because an owner sends no second message before the first one is committed.
bool KafkaChain::disproves_base(const KafkaHead& head) const {
  if (!is_cut_ || !base_ || head.kind != KafkaMessageKind::records) return false;
  if (head.epoch <= epochs_.front().epoch) return false;
  if (head.attempt == attempts_.back() && head.epoch == owner_->epoch)
    return epochs_.back().first == next_ && head.first != next_;
  return std::ranges::count(attempts_, head.attempt) == 0;
}

Result<void> KafkaChain::check_base() const {
  if (!is_cut_ || base_) return success();
  return at_offset(*first_offset_,
                   "is the first one left, and no checkpoint follows: earlier messages were deleted "
                   "externally; restore the topic");
}

void KafkaChain::restart(Offset first) {
  *this = KafkaChain(journal_, shard_);
  first_offset_ = first;
  is_cut_ = first.value > 0;
  if (!is_cut_) base_ = first;
}

void KafkaChain::seek_base(Offset offset, const KafkaHead& head, const KafkaMarks& marks) {
  if (head.kind != KafkaMessageKind::records || head.epoch < skipped_epoch_) return;
  skipped_epoch_ = head.epoch;
  if (!marks.begins_checkpoint) return;
  base_ = offset;
  owner_ = claim_of(head, head.epoch, head.earlier_lease_ms);
  next_ = head.first;
  epochs_.push_back({head.epoch, head.owner, next_, next_});
  attempts_.push_back(head.attempt);
}

KafkaTaken KafkaChain::take_claim(Offset offset, const KafkaHead& head) {
  if (owner_ && !may_follow(head.decision, head.owner, *owner_)) return KafkaTaken::claim_void;
  if (!owner_) next_ = std::max(next_, head.first);  // an imported log continues its original's numbering
  owner_ = claim_of(head, epoch_at(offset), lease_ms());
  epochs_.push_back({owner_->epoch, owner_->owner, next_, next_});
  attempts_.push_back(head.attempt);
  has_gap_ = false;
  is_closed_ = false;
  begun_.clear();
  return KafkaTaken::claim_holds;
}

KafkaTaken KafkaChain::take_records(Offset offset, const KafkaHead& head, const KafkaMarks& marks) {
  if (head.epoch != owner_->epoch || has_gap_) return KafkaTaken::records_void;
  if (head.first != next_) {
    has_gap_ = head.first > next_;
    if (marks.begins_checkpoint && head.first.value + head.count < next_.value) false_base_ = head.epoch;
    return KafkaTaken::records_void;
  }
  next_ = Sequence(head.first.value + head.count);
  epochs_.back().end = next_;
  is_closed_ = marks.closes;
  note_marks(offset, head, marks);
  return KafkaTaken::records_hold;
}

void KafkaChain::note_marks(Offset offset, const KafkaHead& head, const KafkaMarks& marks) {
  if (marks.ends_checkpoint) {
    const Sequence begin = *marks.ends_checkpoint;
    if (begin >= head.first) checkpoint_ = KafkaCheckpoint{begin, offset};
    for (const Begun& begun : begun_) {
      if (begun.sequence == begin) checkpoint_ = KafkaCheckpoint{begin, begun.offset};
    }
    begun_.clear();
  }
  if (!marks.begins_checkpoint || marks.begins_checkpoint == marks.ends_checkpoint) return;
  // A new checkpoint supersedes an unfinished earlier one.
  begun_.assign(1, {*marks.begins_checkpoint, offset});
}

}  // namespace shoal::journal
