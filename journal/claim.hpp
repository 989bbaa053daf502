#pragma once
// Claim: the record with which an owner takes over a shard's log. Pure. FORMAT.md has the file log's
// encoding.

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

#include "journal/ids.hpp"

namespace shoal::journal {

// A byte offset in a volume, counted across all its segments.
using Position = StrongId<struct PositionTag, std::uint64_t>;

// The end of an epoch, as determined by its successor. All readers permanently ignore that epoch's records
// from this position on; the successor has appended the intact ones again in its own epoch.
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
  Volume volume;   // where its records are
  Position start;  // none of its records precedes this position
  Sequence first;  // the sequence of its first record
  std::optional<Seal> predecessor;
  std::uint32_t lease_ms = 0;          // the owner's lease
  std::uint32_t earlier_lease_ms = 0;  // the longest lease of earlier owners that may still run; 0: none
  friend bool operator==(const Claim&, const Claim&) = default;
};

// How long after the next claim this owner or an earlier one may still answer reads. This does not apply once
// the owner has appended `closed`.
inline std::uint32_t longest_lease_ms(const Claim& claim) {
  return std::max(claim.lease_ms, claim.earlier_lease_ms);
}

struct ClaimRequest {
  std::string type;
  ShardId shard;
  // If absent, the owner uses the number after that of the last valid claim.
  std::optional<Decision> decision;
  std::uint32_t lease_ms = 0;  // of the claiming owner
};

}  // namespace shoal::journal
