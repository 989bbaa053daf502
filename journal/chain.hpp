#pragma once
// Chain: decides which claims of a shard are valid, where each epoch's records end, and whether an append is
// committed. All readers and writers of both logs use these functions. Pure.

#include <optional>
#include <span>
#include <vector>

#include "journal/claim.hpp"
#include "journal/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

// A claim as found in storage. A claim without content is unsealed, and is ignored.
struct FoundClaim {
  Epoch epoch;
  std::optional<Claim> claim;
};

// A valid epoch. It has no end until a later claim seals it.
struct Link {
  Claim claim;
  std::optional<Position> end;
  std::optional<Sequence> end_sequence;  // of the successor's first record
};

// The half-open range of a valid epoch's records. The state store validates its marks against these ranges.
struct OwnedEpoch {
  Epoch epoch;
  OwnerId owner;
  Sequence first;
  Sequence end;
};

// `chain` is ordered from oldest to newest. `next` is the sequence after the log's last record.
std::vector<OwnedEpoch> owned_epochs(std::span<const Link> chain, Sequence next);

// Whether a claim may succeed `predecessor`. Its decision must be newer, or be the same decision of the same
// owner, which has lost its epoch but is still the shard's home.
bool may_follow(const Decision& decision, OwnerId owner, const Claim& predecessor);

// Returns the valid claims, oldest first. The chain leads from the newest sealed claim that may follow its
// predecessor back to the oldest one that still exists. `found` is in ascending order of epochs. refused: the
// claims contradict each other in a way that no crash explains.
Result<std::vector<Link>> valid_chain(std::span<const FoundClaim> found);

// The fencing check that an owner makes after syncing its records. It checks for the next claim first, and
// then for its own: claims are deleted oldest first, so one of the two checks detects a newer owner. Its own
// claim must be the very file that it created, because a process that was paused during a claim may later
// create a file of the same name.
struct FenceCheck {
  bool next_claim_exists = false;
  bool own_claim_exists = false;
};

// The commit rule of the file log: whether the records that were synced before the check are committed.
inline bool is_committed(const FenceCheck& fence) {
  return !fence.next_claim_exists && fence.own_claim_exists;
}

}  // namespace shoal::journal
