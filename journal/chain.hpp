#pragma once
// These functions decide which claims on a shard's log are valid, where each epoch's log records end, and
// whether an append is committed. A process becomes the owner of a shard's log by writing a claim, which
// starts a new epoch and fences earlier owners. The sequence of valid claims is called the chain. All readers
// and writers of the file log and the Kafka log use these functions, which do no I/O.

#include <optional>
#include <span>
#include <vector>

#include "journal/claim.hpp"
#include "journal/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

// A claim as found in storage. A claim whose content has not been written yet is "unsealed", and is ignored.
struct FoundClaim {
  Epoch epoch;
  std::optional<Claim> claim;
};

// A valid epoch. Its end is unknown until the next claim records that end.
struct Link {
  Claim claim;
  std::optional<Position> end;
  std::optional<Sequence> end_sequence;  // the sequence number of the next epoch's first log record
};

// The half-open range of the sequence numbers in a valid epoch. The state store validates its content against
// these ranges.
struct OwnedEpoch {
  Epoch epoch;
  OwnerId owner;
  Sequence first;
  Sequence end;
};

// `chain` is ordered from oldest to newest. `next` is the sequence number after the log's last record.
std::vector<OwnedEpoch> owned_epochs(std::span<const Link> chain, Sequence next);

// Whether a claim may succeed `predecessor`. The claim's decision (the coordinator's assignment of the shard)
// must be newer than the predecessor's. The same decision is allowed only for the same owner, which has lost
// its epoch but is still assigned the shard.
bool may_follow(const Decision& decision, OwnerId owner, const Claim& predecessor);

// Returns the valid claims, oldest first. The chain starts at the newest sealed claim that may follow its
// predecessor, and leads back to the oldest claim that still exists. `found` must be in ascending order of
// epochs. Fails with `refused` if the claims contradict each other in a way that no crash explains.
Result<std::vector<Link>> valid_chain(std::span<const FoundClaim> found);

// The result of the fencing check that an owner makes after syncing its log records. The owner checks for the
// next epoch's claim first, and then for its own claim. Claims are deleted oldest first, so one of the two
// checks detects a newer owner. The owner's claim must still be the very file that the owner created, because
// a process that was paused during a claim may later create a file of the same name.
struct FenceCheck {
  bool next_claim_exists = false;
  bool own_claim_exists = false;
};

// The commit rule of the file log. Returns whether the log records that were synced before the check are
// committed.
inline bool is_committed(const FenceCheck& fence) {
  return !fence.next_claim_exists && fence.own_claim_exists;
}

}  // namespace shoal::journal
