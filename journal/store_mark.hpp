#pragma once
// A StoreMark says how much of a shard's log the state store (a local cache of entity states) reflects, so
// that the store's content can be validated against that log.
//
// The mark has a sequence number, an epoch (a numbered period of ownership of the log) and an owner. A
// sequence number alone does not identify a log record, because a new owner may end the previous epoch before
// its last records, and then reuses their numbers. Adding the epoch is not enough either: after a journal is
// restored from a backup, different owners reuse the same epoch numbers.

#include <cstdint>
#include <span>
#include <string_view>

#include "journal/chain.hpp"
#include "journal/ids.hpp"

namespace shoal::journal {

// A mark makes two guarantees. First, no stored state is newer than the log record `committed`, which this
// owner committed in this epoch. Second, the store covers one checkpoint: it has all entity changes before
// `checkpoint_begin` and all snapshots up to `checkpoint_end`, or newer states. Without a checkpoint, both of
// these fields are 0.
struct StoreMark {
  Epoch epoch;
  OwnerId owner;
  Sequence committed;
  Sequence checkpoint_begin;
  Sequence checkpoint_end;
  friend bool operator==(const StoreMark&, const StoreMark&) = default;
};

enum class MarkVerdict : std::uint8_t {
  stands,
  unknown_epoch,  // the mark's epoch is invalid, or older than the oldest epoch left in the log
  other_owner,    // the epoch belongs to another copy of the journal
  past_its_end,   // the epoch or the log ends before the mark
};

// Validates the mark. `epochs` are the valid epochs of the shard's log, and the last of them has just begun.
MarkVerdict judge(const StoreMark& mark, std::span<const OwnedEpoch> epochs);

// Returns a human-readable description.
std::string_view text_of(MarkVerdict verdict);

}  // namespace shoal::journal
