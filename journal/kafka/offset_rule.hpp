#pragma once
// The commit rule of the Kafka log: decides from offsets whether an append is committed. Pure.
//
// The offsets of a partition are consecutive. If the acknowledged offset directly follows the owner's
// previous message, no claim can lie between them. In every other case the owner must read the partition
// back: after a gap, a lower offset, or no offset, which is how librdkafka reports a deduplicated message.

#include <cstdint>
#include <optional>

#include "shoal/base/ids.hpp"

namespace shoal::journal {

enum class OffsetVerdict : std::uint8_t { committed, read_back };

// `previous` is the offset of the owner's last committed message, or of its claim.
constexpr OffsetVerdict judge(Offset previous, std::optional<Offset> acknowledged) {
  return acknowledged && acknowledged->value == previous.value + 1 ? OffsetVerdict::committed
                                                                   : OffsetVerdict::read_back;
}

// What the owner has found by reading on from its last committed message.
struct ReadBack {
  bool is_overtaken = false;  // a newer claim is valid
  bool is_found = false;      // the message is there, and is valid
  bool is_at_end = false;     // the read has reached the partition's end, after the acknowledgement
  Offset next;                // the next offset to read
  std::optional<Offset> acknowledged;
};

enum class ReadBackVerdict : std::uint8_t {
  read_on,
  committed,
  overtaken,
  lost,  // the acknowledged message is missing, which ends the epoch
};

constexpr ReadBackVerdict judge(const ReadBack& found) {
  if (found.is_overtaken) return ReadBackVerdict::overtaken;
  if (found.is_found) return ReadBackVerdict::committed;
  // A new partition leader may briefly report an end offset below an acknowledged one.
  const bool is_to_come = found.acknowledged && *found.acknowledged >= found.next;
  return found.is_at_end && !is_to_come ? ReadBackVerdict::lost : ReadBackVerdict::read_on;
}

}  // namespace shoal::journal
