#pragma once
// StoreMark: records how far the state store has followed a shard's log, so that it can be validated against
// that log. Pure.
//
// A sequence alone does not identify a record: if an epoch was sealed before it, the next epoch reuses the
// number. An epoch is not enough either, because a journal that is restored from a backup gives the same
// epochs to other owners.

#include <cstdint>
#include <span>
#include <string_view>

#include "journal/chain.hpp"
#include "journal/ids.hpp"

namespace shoal::journal {

// A mark makes two guarantees. No stored state is newer than the record `committed`, which this owner
// committed in this epoch. And the store covers one checkpoint: it has all entity changes before the begin
// and all snapshots up to the end, or newer states. Without a checkpoint, begin and end are 0.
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
  unknown_epoch,  // the epoch is invalid, or older than the oldest remaining claim
  other_owner,    // the epoch belongs to another copy of the journal
  past_its_end,   // the epoch or the log ends before the mark
};

// `epochs` are the shard's valid epochs, the last of which has just been claimed.
MarkVerdict judge(const StoreMark& mark, std::span<const OwnedEpoch> epochs);

// Returns a human-readable description.
std::string_view text_of(MarkVerdict verdict);

}  // namespace shoal::journal
