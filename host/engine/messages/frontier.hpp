#pragma once
// A Frontier tells the shards of a type which of their records need not wait for one partition, whose reader
// may forward older ones to them. See ../forwarding.md.

#include <cstdint>
#include <vector>

#include "host/engine/messages/entity_ref.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

// A lane repeats its frontiers at this interval, and the others trust them for this long.
inline constexpr std::int64_t frontier_repeat_ns = 200'000'000;
inline constexpr std::int64_t frontier_lifetime_ns = 4 * frontier_repeat_ns;

// Special limits on timestamps. A record without a timestamp passes every limit.
inline constexpr std::int64_t admits_all = INT64_MAX;
inline constexpr std::int64_t admits_none = -1;

// The limit that an unread record sets. One without a timestamp delays nothing.
constexpr std::int64_t limit_before(std::int64_t timestamp_ms) {
  return timestamp_ms < 0 ? admits_all : timestamp_ms - 1;
}

struct Frontier {
  // The limits apply at `receiver` once it has the tells of `sender` below the number `end`.
  struct Sent {
    ShardId receiver{};
    std::uint32_t sender = 0;  // see TellMark::source
    std::uint64_t end = 0;

    auto operator<=>(const Sent&) const = default;
  };

  TypeNumber type{};
  std::uint32_t source_number = 0;  // see LanePartition
  Partition partition{};
  bool is_held = false;  // its source needs an operator, so only the records of its topic wait for it
  std::int64_t until_ms = admits_none;  // records may run up to this timestamp
  // If the reader falls silent, this limit replaces the other as soon as Kafka has records from `position`
  // on.
  std::int64_t silent_until_ms = admits_none;
  Offset position{0};
  std::int64_t gated_ms = admits_none;  // the highest timestamp with which its records wait for others
  std::vector<Sent> sent{};             // in ascending order

  bool operator==(const Frontier&) const = default;
};

}  // namespace shoal::engine
