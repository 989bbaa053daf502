#pragma once
// KafkaChain decides, in offset order, which messages in a shard's journal partition are valid. A message is
// one Kafka record, and holds either a claim or several log records. A process becomes the owner of a shard's
// log by writing a claim, which starts a new epoch and fences earlier owners. All readers and writers of the
// Kafka log use this class, which does no I/O.
//
// A claim is valid if `may_follow` (journal/chain.hpp) allows it after the last valid claim, so the lower
// offset wins a race. A message with log records is valid if it has the epoch of the last valid claim and
// continues the sequence numbers; the first gap ends the epoch. All other messages are void, and readers
// ignore them. The verdict on a message never depends on later messages.
//
// If the partition's beginning was deleted, the chain starts at its base: the first remaining message in
// which a checkpoint begins. That is normally the very first one. But a broker that crashes can undo a part
// of a deletion, and the base may then be void. A later epoch always reveals that, at the latest in the
// checkpoint that allowed the deletion, and the chain starts again. Verdicts are thus final once the chain
// has reached the partition's end (../KAFKA.md).
//
// An epoch is the offset of its claim + 1, so messages are meaningless if they are copied to other offsets.
// Log records whose claim is not at the implied offset are an error rather than void, so that a copied log is
// not mistaken for an empty log.
//
// A bookmark stores the chain as of its last valid message, the anchor. Of the epochs, it has only the last.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "journal/chain.hpp"
#include "journal/kafka/kafka_message.hpp"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

// The verdict on a message. "Hold" means valid. `passed` means skipped: the message stores the journal's id,
// precedes the base, or was not written by Shoal.
enum class KafkaTaken : std::uint8_t { passed, claim_holds, claim_void, records_hold, records_void };

// A checkpoint whose log records are all valid.
struct KafkaCheckpoint {
  Sequence begin;
  Offset offset;  // the offset of the message in which the checkpoint begins
};

class KafkaChain {
 public:
  KafkaChain(const JournalId& journal, LogShard shard) : journal_(journal), shard_(shard) {}

  // Returns nullopt unless the bookmark is of this journal and shard. The result must not be used before the
  // partition's message at `anchor` has passed `is_anchor`.
  static std::optional<KafkaChain> resume(const JournalId& journal, LogShard shard,
                                          std::string_view bookmark);
  // Empty if the chain has no valid message. Requires: the verdicts are final.
  std::string bookmark() const;
  // The offset of the last valid message. Requires: there is one.
  Offset anchor() const { return anchor_; }
  bool is_anchor(Offset offset, const KafkaHead& head) const;
  // Whether the chain comes from a bookmark, and so has not seen the partition's beginning.
  bool is_resumed() const { return is_resumed_; }

  // Processes the message at `offset`. If offsets were skipped, they count as deleted, and this message
  // counts as the first remaining message. Fails with `refused` if the message belongs to another journal,
  // or does not fit its offset.
  Result<KafkaTaken> take(Offset offset, const KafkaHead& head, const KafkaMarks& marks);

  // The newest valid claim; absent if the shard was never owned.
  const std::optional<Claim>& owner() const { return owner_; }
  // The valid epochs that have not been deleted entirely, oldest first. A resumed chain lacks those before
  // its bookmark.
  const std::vector<OwnedEpoch>& epochs() const { return epochs_; }
  // The sequence number that the next valid log record must have.
  Sequence next() const { return next_; }
  // The offset of the next message; absent before the first `take`.
  std::optional<Offset> next_offset() const { return next_offset_; }
  // The offset of the first remaining message.
  std::optional<Offset> first_offset() const { return first_offset_; }
  // The offset at which the chain starts: 0, or that of its base. When it changes, readers must discard the
  // records that they have.
  std::optional<Offset> base() const { return base_; }
  // Fails with `refused` if the log's beginning was deleted, and no base has followed so far.
  Result<void> check_base() const;
  // If a new owner claimed the log now, this is how long the current and earlier owners could still answer
  // reads. A lease allows an owner to do that for a limited time without checking that it is still the owner.
  std::uint32_t lease_ms() const { return owner_ && !is_closed_ ? longest_lease_ms(*owner_) : 0; }
  const std::optional<KafkaCheckpoint>& checkpoint() const { return checkpoint_; }
  // The last epoch in which a message that begins a checkpoint was repeated behind a later one. A reader
  // could take the copy for the base, and only a later epoch's records would disprove it. A later epoch's
  // checkpoint resets this.
  std::optional<Epoch> false_base() const { return false_base_; }
  // Whether the shard can be recovered. That is impossible if the log's beginning was deleted and the
  // checkpoint at its new beginning has no end.
  bool is_whole() const { return !is_cut_ || checkpoint_.has_value(); }
  // The same for a resumed chain, whose partition now begins at `start`.
  bool is_whole_from(Offset start) const {
    return is_whole() && start <= checkpoint_.value_or(KafkaCheckpoint{}).offset;
  }

 private:
  struct Begun {
    Sequence sequence;
    Offset offset;
  };

  void restart(Offset first, std::optional<Claim> skipped);
  void seek_base(Offset offset, const KafkaHead& head, const KafkaMarks& marks);
  bool disproves_base(const KafkaHead& head) const;
  bool has_claim_of(const KafkaHead& records) const;
  KafkaTaken take_claim(Offset offset, const KafkaHead& head);
  KafkaTaken take_records(Offset offset, const KafkaHead& head, const KafkaMarks& marks);
  void note_marks(Offset offset, const KafkaHead& head, const KafkaMarks& marks);

  JournalId journal_;
  LogShard shard_;
  std::optional<Offset> first_offset_;
  std::optional<Offset> next_offset_;
  std::optional<Offset> base_;
  Offset anchor_;
  std::optional<Claim> skipped_;  // the newest claim that the messages before the base have shown
  std::optional<Claim> owner_;
  std::vector<OwnedEpoch> epochs_;
  std::vector<std::uint64_t> attempts_;  // KafkaHead::attempt of the claim that began each entry in `epochs_`
  Sequence next_{1};
  bool has_gap_ = false;    // a gap in the sequence numbers has ended the epoch
  bool is_closed_ = false;  // the last log record is `closed`
  bool is_cut_ = false;
  bool is_resumed_ = false;
  std::vector<Begun> begun_;  // the epoch's unfinished checkpoints
  std::optional<KafkaCheckpoint> checkpoint_;
  std::optional<Epoch> false_base_;
};

// The epoch that a claim at this offset opens.
constexpr Epoch epoch_at(Offset claim) { return Epoch(static_cast<std::uint64_t>(claim.value) + 1); }
constexpr Offset offset_after(Offset offset) { return Offset(offset.value + 1); }

// Returns false for a message with log records that is at or before the offset of its own claim.
constexpr bool fits_offset(const KafkaHead& head, Offset offset) {
  return head.kind != KafkaMessageKind::records || head.epoch < epoch_at(offset);
}
// The error for log records at `offset` whose claim is not at the offset that their epoch implies.
Error misplaced_records(Offset offset, Epoch epoch);

}  // namespace shoal::journal
