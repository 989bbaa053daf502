#pragma once
// These functions are the commit rule of the Kafka journal: they decide from offsets whether a write to a
// shard's partition is committed. A process takes over a partition by writing a claim message to it. A write
// is committed only if no other process has claimed the partition before that write.
//
// The offsets of a partition are consecutive. If the offset that Kafka acknowledges directly follows that of
// the owner's previous message, no claim can lie between the two messages. Otherwise the owner must read the
// partition back to find out. That is necessary if there is a gap, if the offset is lower than expected, or
// if there is no offset at all.

#include <cstdint>
#include <optional>

#include "shoal/base/ids.hpp"

namespace shoal::journal {

enum class OffsetVerdict : std::uint8_t { committed, read_back };

// `previous` is the offset of the owner's last committed message, or of the owner's claim.
constexpr OffsetVerdict judge(Offset previous, std::optional<Offset> acknowledged) {
  return acknowledged && acknowledged->value == previous.value + 1 ? OffsetVerdict::committed
                                                                   : OffsetVerdict::read_back;
}

// What the owner has found by reading the partition from its last committed message on.
struct ReadBack {
  bool is_overtaken = false;  // a newer claim is valid
  bool is_found = false;      // the owner's message is there, and is valid
  bool is_at_end = false;     // the read has reached the partition's end, after the acknowledgement
  Offset next;                // the next offset to read
  std::optional<Offset> acknowledged;
};

enum class ReadBackVerdict : std::uint8_t {
  read_on,
  committed,
  overtaken,
  lost,  // the acknowledged message is missing, which ends the ownership
};

constexpr ReadBackVerdict judge(const ReadBack& found) {
  if (found.is_overtaken) return ReadBackVerdict::overtaken;
  if (found.is_found) return ReadBackVerdict::committed;
  // A new partition leader may briefly report an end offset below an acknowledged offset.
  const bool is_to_come = found.acknowledged && *found.acknowledged >= found.next;
  return found.is_at_end && !is_to_come ? ReadBackVerdict::lost : ReadBackVerdict::read_on;
}

}  // namespace shoal::journal
