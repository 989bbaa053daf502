#pragma once
// KafkaChain: decides which messages of a partition are valid, in offset order. All readers and writers of
// the Kafka log use it. Pure.
//
// A claim is valid if its decision may follow that of the last valid claim (journal/chain.hpp), so the lower
// offset wins a race. A message of records is valid if it has the epoch of the last valid claim and continues
// the sequence; the first gap ends the epoch. All other messages are void, and readers ignore them. The
// verdict never depends on later messages, so it is final.
//
// If the partition's beginning was deleted, the first remaining message must be a committed one in which a
// checkpoint begins. It identifies the shard's owner.
//
// An epoch is the offset of its claim + 1, so messages are meaningless at other offsets. Records whose claim
// is not at that offset are an error rather than void, so that a copied log is not mistaken for an empty one.

#include <cstdint>
#include <optional>
#include <vector>

#include "journal/chain.hpp"
#include "journal/kafka/kafka_message.hpp"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

enum class KafkaTaken : std::uint8_t { passed, claim_holds, claim_void, records_hold, records_void };

// A checkpoint whose records are all valid.
struct KafkaCheckpoint {
  Sequence begin;
  Offset offset;  // of the message in which it begins
};

class KafkaChain {
 public:
  KafkaChain(const JournalId& journal, LogShard shard) : journal_(journal), shard_(shard) {}

  // Processes the message at `offset`. If offsets were skipped, they count as deleted, and this message as
  // the first remaining one. refused: it belongs to another journal, does not fit its offset, or cannot be
  // the first.
  Result<KafkaTaken> take(Offset offset, const KafkaHead& head, const KafkaMarks& marks);

  // The newest valid claim; absent if the shard was never owned.
  const std::optional<Claim>& owner() const { return owner_; }
  // The valid epochs that have not been deleted entirely, oldest first.
  const std::vector<OwnedEpoch>& epochs() const { return epochs_; }
  // The sequence that the next valid record must have.
  Sequence next() const { return next_; }
  // The offset of the next message; absent before the first `take`.
  std::optional<Offset> next_offset() const { return next_offset_; }
  // The offset of the first remaining message.
  std::optional<Offset> first_offset() const { return first_offset_; }
  // How long after a new claim earlier owners may still answer reads under their leases.
  std::uint32_t lease_ms() const { return owner_ && !is_closed_ ? longest_lease_ms(*owner_) : 0; }
  const std::optional<KafkaCheckpoint>& checkpoint() const { return checkpoint_; }
  // Whether the shard is recoverable. It is not if the log begins with a checkpoint that has no end.
  bool is_whole() const { return !is_cut_ || checkpoint_.has_value(); }

 private:
  struct Begun {
    Sequence sequence;
    Offset offset;
  };

  Result<void> begin(Offset offset, const KafkaHead& head, const KafkaMarks& marks);
  bool has_claim_of(const KafkaHead& records) const;
  KafkaTaken take_claim(Offset offset, const KafkaHead& head);
  KafkaTaken take_records(Offset offset, const KafkaHead& head, const KafkaMarks& marks);
  void note_marks(Offset offset, const KafkaHead& head, const KafkaMarks& marks);

  JournalId journal_;
  LogShard shard_;
  std::optional<Offset> first_offset_;
  std::optional<Offset> next_offset_;
  std::optional<Claim> owner_;
  std::vector<OwnedEpoch> epochs_;
  std::vector<std::uint64_t> attempts_;  // of the claims of `epochs_`
  Sequence next_{1};
  bool has_gap_ = false;    // the epoch has ended
  bool is_closed_ = false;  // the last record is `closed`
  bool is_cut_ = false;
  std::vector<Begun> begun_;  // the epoch's unfinished checkpoints
  std::optional<KafkaCheckpoint> checkpoint_;
};

// The epoch that a claim at this offset opens.
constexpr Epoch epoch_at(Offset claim) { return Epoch(static_cast<std::uint64_t>(claim.value) + 1); }
constexpr Offset offset_after(Offset offset) { return Offset(offset.value + 1); }

// False for records that are at or before the offset of their own claim.
constexpr bool fits_offset(const KafkaHead& head, Offset offset) {
  return head.kind != KafkaMessageKind::records || head.epoch < epoch_at(offset);
}
// The error for records at `offset` whose claim is not at the offset that their epoch implies.
Error misplaced_records(Offset offset, Epoch epoch);

}  // namespace shoal::journal
