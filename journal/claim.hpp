#pragma once
// A Claim is the record with which a process takes ownership of a shard's log. Each claim starts a new epoch,
// which fences earlier owners. FORMAT.md specifies how the file log encodes a claim.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "journal/ids.hpp"

namespace shoal::journal {

// A byte offset in a volume, counted across all of the volume's segments. A volume is the sequence of segment
// files that one worker thread writes.
using Position = StrongId<struct PositionTag, std::uint64_t>;

// The end of an epoch, as determined by the next owner. All readers permanently ignore that epoch's log
// records from the position `end` on. If the next owner found intact records beyond `end`, it has appended
// copies of them in its own epoch.
struct Seal {
  Epoch epoch;
  Position end;
  friend bool operator==(const Seal&, const Seal&) = default;
};

struct Claim {
  LogShard shard;
  Epoch epoch;
  OwnerId owner;
  Decision decision;
  Volume volume;   // the volume that holds this epoch's log records
  Position start;  // no log record of this epoch precedes this position
  Sequence first;  // the sequence number of this epoch's first log record
  std::optional<Seal> predecessor;
  std::uint32_t lease_ms = 0;          // the owner's lease: how long it may answer reads without writing
  std::uint32_t earlier_lease_ms = 0;  // the longest lease of earlier owners that may still run, or 0
  friend bool operator==(const Claim&, const Claim&) = default;
};

// Returns how long after the next claim this owner or an earlier owner may still answer reads. The result
// does not apply once the owner has appended a `closed` record.
inline std::uint32_t longest_lease_ms(const Claim& claim) {
  return std::max(claim.lease_ms, claim.earlier_lease_ms);
}

struct ClaimRequest {
  std::string type;
  ShardId shard;
  // The coordinator's assignment that authorizes the claim. If it is absent, the claim uses the decision
  // number after that of the last valid claim.
  std::optional<Decision> decision;
  std::uint32_t lease_ms = 0;  // the lease of the claiming owner
  std::string bookmark{};      // where the claim's scan may start (read_from.hpp)
  // The scan may also skip to a bookmark that it finds in the log, if Claimed still lists the epochs from
  // this one on.
  Epoch oldest_needed{};
};

}  // namespace shoal::journal
