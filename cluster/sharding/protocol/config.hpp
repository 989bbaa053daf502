#pragma once
// This file defines the settings of sharding (Config), and the representation of time that its components use
// (Now).

#include <algorithm>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

namespace shoal::sharding {

inline constexpr std::int64_t never_ms = std::numeric_limits<std::int64_t>::max();
// The longest time that a starting host waits for the shards that a rebalance is to give it.
inline constexpr std::int64_t planned_shards_timeout_ms = 60'000;
// The longest time that the first placement of a type waits for members that are still opening their types.
inline constexpr std::int64_t first_placement_timeout_ms = 5'000;
// The same if the type has never run, and has fewer candidates than `members_min`.
inline constexpr std::int64_t members_min_timeout_ms = 30'000;

struct Now {
  std::int64_t ms = 0;        // the time on a steady clock
  std::uint64_t wall_ms = 0;  // Unix time, which is used for stored times, cooldowns and pauses
  friend bool operator==(const Now&, const Now&) = default;
};

// How a host appears in the coordinator's log.
struct HostIdentity {
  std::string cluster;
  std::string renamed_from;  // a former name of the cluster, whose log this host may take over
  std::string name;
  std::string address;
  bool has_log = true;  // false for a member without a journal, such as a proxy
};

struct Config {
  // How long a shard with work may make no progress. The minimum covers several probes of Kafka.
  std::int64_t stall_timeout_ms() const { return std::max<std::int64_t>(handover_timeout_ms, 4'000); }
  // The time that a host has to close a stalled shard. It is short, because the host will probably fail.
  std::int64_t stalled_handover_ms() const { return handover_timeout_ms / 5; }

  std::uint32_t lanes = 1;   // the number of worker threads on this host; at least 1
  bool has_journal = false;  // the coordinator has a log; must be equal on all members
  // The role of the members that have the journal, and so may become coordinator. If it is empty, every
  // member may.
  std::string coordinator_role;
  std::uint32_t members_min = 1;              // no shard is placed until this many members are up
  std::uint32_t moves_max = 8;                // the limit of concurrent rebalancing moves
  std::int64_t quiet_ms = 2'000;              // the wait from the last membership change until rebalancing
  std::int64_t handover_timeout_ms = 10'000;  // the time that a shard's former owner has to close it
  std::int64_t plan_interval_ms = 60'000;     // the time between two runs of a strategy, if nothing changes
  std::int64_t plan_timeout_ms = 1'000;       // the time that a strategy has to answer
  // The minimum time between two rebalancing moves of a shard, unless the members change.
  std::int64_t cooldown_ms = 600'000;
  // The longest time that a planned move waits for its destination to read ahead; 0 for no warm-ups.
  std::int64_t warm_up_ms = 60'000;
  std::int64_t heartbeat_interval_ms = 1'000;
  std::int64_t silence_ms = 5'000;  // the heartbeat timeout, after which another member becomes coordinator
  // The names of the entity types that stay in the coordinator's table even while no member can run them.
  std::vector<std::string> durable_types = {};
  // If set, the coordinator's log also records the cluster's members (see Arbiter). Requires: `has_journal`.
  std::optional<HostIdentity> identity = {};
};

}  // namespace shoal::sharding
