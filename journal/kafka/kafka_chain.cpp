#include "journal/kafka/kafka_chain.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <string>

#include "journal/bookmark.hpp"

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

// Whether the later claim, or else one between the two, has ended the earlier claim's epoch.
bool fences(const Claim& later, const Claim& earlier) {
  return later.epoch > earlier.epoch && may_follow(later.decision, later.owner, earlier);
}

Error at_offset(Offset offset, const std::string& what) {
  return error(ErrorCode::refused, "the message at offset {} {}", offset.value, what);
}

// In the order of ../KAFKA.md. A sequence number or an epoch of 0 stands for none.
struct BookmarkFields {
  std::uint64_t anchor, base, epoch, owner, coordinator_epoch, decision_number, attempt, lease_ms,
      earlier_lease_ms, first, next, is_closed, checkpoint_begin, checkpoint_offset, begun, begun_offset,
      false_base;
};
using BookmarkArray = std::array<std::uint64_t, sizeof(BookmarkFields) / sizeof(std::uint64_t)>;

}  // namespace

std::string KafkaChain::bookmark() const {
  if (!owner_) return {};
  const KafkaCheckpoint checkpoint = checkpoint_.value_or(KafkaCheckpoint{});
  const Begun begun = begun_.empty() ? Begun{} : begun_.back();
  const auto field = [](Offset offset) { return static_cast<std::uint64_t>(offset.value); };
  const BookmarkFields fields{field(anchor_),
                              field(*base_),
                              owner_->epoch.value,
                              owner_->owner.value,
                              owner_->decision.coordinator_epoch,
                              owner_->decision.number,
                              attempts_.back(),
                              owner_->lease_ms,
                              owner_->earlier_lease_ms,
                              epochs_.back().first.value,
                              next_.value,
                              is_closed_,
                              checkpoint.begin.value,
                              field(checkpoint.offset),
                              begun.sequence.value,
                              field(begun.offset),
                              false_base_.value_or(Epoch{}).value};
  return encode_bookmark(BookmarkFormat::kafka, journal_, shard_, std::bit_cast<BookmarkArray>(fields));
}

// The void messages behind the anchor are taken again, which restores `has_gap_`.
std::optional<KafkaChain> KafkaChain::resume(const JournalId& journal, LogShard shard,
                                             std::string_view bookmark) {
  BookmarkArray numbers;
  if (!decode_bookmark(bookmark, BookmarkFormat::kafka, journal, shard, numbers)) return std::nullopt;
  const auto fields = std::bit_cast<BookmarkFields>(numbers);
  if (fields.anchor >= INT64_MAX ||
      std::max({fields.base, fields.checkpoint_offset, fields.begun_offset}) > fields.anchor)
    return std::nullopt;
  const auto offset = [](std::uint64_t field) { return Offset(static_cast<std::int64_t>(field)); };
  KafkaHead claim;
  claim.shard = shard;
  claim.owner = OwnerId(fields.owner);
  claim.decision = {fields.coordinator_epoch, fields.decision_number};
  claim.lease_ms = static_cast<std::uint32_t>(fields.lease_ms);
  KafkaChain chain(journal, shard);
  chain.is_resumed_ = true;
  chain.anchor_ = offset(fields.anchor);
  chain.next_offset_ = offset_after(chain.anchor_);
  chain.first_offset_ = chain.base_ = offset(fields.base);
  chain.is_cut_ = fields.base > 0;
  chain.owner_ = claim_of(claim, Epoch(fields.epoch), static_cast<std::uint32_t>(fields.earlier_lease_ms));
  chain.next_ = Sequence(fields.next);
  chain.epochs_ = {{Epoch(fields.epoch), claim.owner, Sequence(fields.first), chain.next_}};
  chain.attempts_ = {fields.attempt};
  chain.is_closed_ = fields.is_closed != 0;
  if (fields.checkpoint_begin != 0)
    chain.checkpoint_ = KafkaCheckpoint{Sequence(fields.checkpoint_begin), offset(fields.checkpoint_offset)};
  if (fields.begun != 0) chain.begun_ = {{Sequence(fields.begun), offset(fields.begun_offset)}};
  if (fields.false_base != 0) chain.false_base_ = Epoch(fields.false_base);
  return chain;
}

// The claim's random attempt distinguishes this history from those of a restored or recreated topic.
bool KafkaChain::is_anchor(Offset offset, const KafkaHead& head) const {
  if (offset != anchor_ || head.journal != journal_ || head.shard != shard_ ||
      head.attempt != attempts_.back())
    return false;
  if (epoch_at(offset) == owner_->epoch) return head.kind == KafkaMessageKind::claim;
  return head.kind == KafkaMessageKind::records && head.epoch == owner_->epoch &&
         head.first.value + head.count == next_.value;
}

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
  if (next_offset_ != offset) restart(offset, std::nullopt);
  if (disproves_base(head)) restart(*first_offset_, owner_);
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
// deleted since, or precede the bookmark. If a retry has repeated it, the owner has used the first one.
bool KafkaChain::has_claim_of(const KafkaHead& records) const {
  const auto found = std::ranges::lower_bound(epochs_, records.epoch, {}, &OwnedEpoch::epoch);
  if (found == epochs_.end()) return false;
  if (found->epoch != records.epoch) return (is_cut_ || is_resumed_) && found == epochs_.begin();
  const auto attempt = attempts_.begin() + (found - epochs_.begin());
  const bool has_records = found->first != found->end;
  return has_records ? *attempt == records.attempt : attempt == std::ranges::find(attempts_, records.attempt);
}

// With a valid base, the chain has the claim of each later epoch, and each epoch's first message continues
// the sequence numbers, because an owner sends no second message before the first one is committed. A retry
// may have repeated a claim behind the base, so a known attempt does not prove that its claim is there.
bool KafkaChain::disproves_base(const KafkaHead& head) const {
  if (!is_cut_ || !base_ || head.kind != KafkaMessageKind::records) return false;
  if (head.epoch <= epochs_.front().epoch) return false;
  if (head.attempt == attempts_.back() && head.epoch == owner_->epoch)
    return epochs_.back().first == next_ && head.first != next_;
  return head.epoch < epoch_at(*base_) || std::ranges::count(attempts_, head.attempt) == 0;
}

Result<void> KafkaChain::check_base() const {
  if (!is_cut_ || base_) return success();
  return at_offset(*first_offset_,
                   "is the first one left, and no checkpoint follows: earlier messages were deleted "
                   "externally, or the log is a copy with other offsets; restore the original topic");
}

void KafkaChain::restart(Offset first, std::optional<Claim> skipped) {
  *this = KafkaChain(journal_, shard_);
  skipped_ = skipped;
  first_offset_ = first;
  is_cut_ = first.value > 0;
  if (!is_cut_) base_ = first;
}

// In a copy at higher offsets, each claim fences its own records. Such a copy only looks truncated, so it may
// lack the checkpoint that would disprove a void base.
void KafkaChain::seek_base(Offset offset, const KafkaHead& head, const KafkaMarks& marks) {
  if (head.kind == KafkaMessageKind::claim) {
    const Claim claim = claim_of(head, epoch_at(offset), 0);
    if (!skipped_ || fences(claim, *skipped_)) skipped_ = claim;
  }
  if (head.kind != KafkaMessageKind::records) return;
  const Claim claim = claim_of(head, head.epoch, head.earlier_lease_ms);
  if (skipped_ && fences(*skipped_, claim)) return;
  skipped_ = claim;
  if (!marks.begins_checkpoint) return;
  base_ = offset;
  owner_ = claim;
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
  anchor_ = offset;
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
  anchor_ = offset;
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
    if (checkpoint_ && checkpoint_->begin == begin && false_base_ != head.epoch) false_base_.reset();
  }
  if (!marks.begins_checkpoint || marks.begins_checkpoint == marks.ends_checkpoint) return;
  // A new checkpoint supersedes an unfinished earlier one.
  begun_.assign(1, {*marks.begins_checkpoint, offset});
}

}  // namespace shoal::journal
