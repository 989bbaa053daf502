#pragma once
// Config: the settings of sharding, and the representation of time that its components use.

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

namespace shoal::sharding {

inline constexpr std::int64_t never_ms = std::numeric_limits<std::int64_t>::max();

struct Now {
  std::int64_t ms = 0;        // a steady clock
  std::uint64_t wall_ms = 0;  // Unix time; for records, cooldowns and pauses
};

struct Config {
  std::uint32_t lanes = 1;        // of this host; at least 1
  bool has_journal = false;       // the coordinator has a log; equal on all members
  std::string coordinator_role;   // the role of members with the journal, which may coordinate; empty: all
  std::uint32_t members_min = 1;  // for the first placement
  std::uint32_t moves_max = 8;    // concurrent rebalancing moves
  std::int64_t quiet_ms = 2'000;  // from the last membership change until rebalancing
  std::int64_t handover_timeout_ms = 10'000;  // for a former owner to close a shard
  std::int64_t plan_interval_ms = 60'000;     // between two runs of a strategy, if nothing changes
  std::int64_t plan_timeout_ms = 1'000;       // for a strategy to answer
  std::int64_t cooldown_ms = 600'000;  // between two rebalancing moves of a shard, unless the members change
  std::int64_t heartbeat_interval_ms = 1'000;
  std::int64_t silence_ms = 5'000;  // the heartbeat timeout, after which another member becomes coordinator
  // The names of the types whose specs stay in the table even while no member offers them.
  std::vector<std::string> durable_types = {};
};

}  // namespace shoal::sharding
