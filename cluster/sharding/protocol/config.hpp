#pragma once
// Config: the knobs of sharding, and the time as its parts are given it.

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

namespace shoal::sharding {

inline constexpr std::int64_t never_ms = std::numeric_limits<std::int64_t>::max();

struct Now {
  std::int64_t ms = 0;        // steady; never goes back
  std::uint64_t wall_ms = 0;  // since 1970; for records, rests and pauses
};

struct Config {
  std::uint32_t lanes = 1;       // of this host; at least 1
  bool has_journal = false;      // the cluster has one, so the coordinator has a log; alike on all members
  std::string coordinator_role;  // of the members that may be coordinator: those with the journal; empty: all
  std::uint32_t members_min = 1;              // for the first placement
  std::uint32_t moves_max = 8;                // for balance, at a time
  std::int64_t quiet_ms = 2'000;              // from the last change of members to a move for balance
  std::int64_t handover_timeout_ms = 10'000;  // for a former owner to close a shard
  std::int64_t plan_interval_ms = 60'000;     // between two asks of a strategy, while nothing else changes
  std::int64_t plan_timeout_ms = 1'000;       // for a strategy to answer
  std::int64_t cooldown_ms =
      600'000;  // between two moves of a shard for balance, while the members stay the same
  std::int64_t heartbeat_interval_ms = 1'000;
  std::int64_t silence_ms = 5'000;  // without a heartbeat, until another member becomes coordinator
  // By name. The table keeps their shapes while no member offers them.
  std::vector<std::string> durable_types = {};
};

}  // namespace shoal::sharding
