#pragma once
// A shard is stalled if it has work, and has made no progress for `Config::stall_timeout_ms`. This file
// defines how a member reports stalls to the coordinator. ../health/README.md describes what follows from
// them.
//
// A turn is one call of an entity's handler.

#include <cstdint>

namespace shoal::sharding {

// What a stalled shard is waiting for. Waiting for a receiver, a sink or another shard is not a stall.
enum class Stall : std::uint8_t {
  none,
  journal,  // its log does not open or commit, or its state store accepts no writes
  source,   // its Kafka records are not fetched
  lane,     // a worker thread of its host hangs
  pool,     // all threads of its blocking type hang
  own,      // its own turn hangs, or its log is unusable, which would be the same on any host
};

// A set of Stall values.
struct Stalls {
  void add(Stall stall) { bits |= bit_of(stall); }
  bool has(Stall stall) const { return (bits & bit_of(stall)) != 0; }
  bool is_empty() const { return bits == 0; }
  bool includes(Stalls other) const { return (other.bits & ~bits) == 0; }
  static std::uint8_t bit_of(Stall stall) {
    return static_cast<std::uint8_t>(1U << static_cast<unsigned>(stall));
  }
  friend bool operator==(const Stalls&, const Stalls&) = default;

  std::uint8_t bits = 0;
};

// The problems of a member as a whole. The sets contain only `journal`, `source` and `lane`.
struct Fitness {
  Stalls stalled{};  // the problems that have lasted for the stall timeout
  // Also the problems that have lasted for half of that time, or have ended less than that timeout ago.
  // Members notice the beginning and the end of a common outage at different times.
  Stalls suspected{};
  bool is_on_probation = false;  // the member has recently lost stalled shards
  friend bool operator==(const Fitness&, const Fitness&) = default;
};

}  // namespace shoal::sharding
