#pragma once
// `explain_lag` finds the main cause of a late partition. It is a pure function of the evidence that
// LagMonitor has collected over the last few seconds.

#include <array>
#include <cstdint>
#include <optional>
#include <string>

#include "host/api/health_issue.hpp"
#include "host/engine/counters/counters.hpp"

namespace shoal::control {

// The length of the period that the evidence covers.
inline constexpr std::int64_t evidence_window_ms = 5'000;

struct LagEvidence {
  enum class ShardState : std::uint8_t { settled, moving, unassigned };
  struct Entity {
    std::string name;     // for people
    std::string subject;  // for `shoal why`
  };

  std::string partition;  // TOPIC/NUMBER
  std::int64_t lag_ms = 0;
  bool is_lag_lower_bound = false;  // the backlog is older than this host's observations
  std::int64_t lag_records = 0;
  double arrivals_per_second = 0;
  double finished_per_second = 0;

  ShardState shard = ShardState::settled;
  std::string shard_detail{};  // unless the shard is settled, a clause such as "has no home"
  // How often the lane has reported each engine::Bottleneck.
  std::array<std::uint32_t, engine::bottleneck_count> bottlenecks{};

  // The next members describe the thread that runs the shard's turns: its lane, or its type's pool.
  std::string thread = "its lane";
  std::optional<Entity> running{};  // the entity of the oldest turn that may hold up the partition
  std::int64_t running_ms = 0;
  std::optional<Entity> hottest{};
  double hottest_share = 0;  // of one thread's time
  double busy_share = 0;     // of all entities together

  // The lane's blocking reads of the state store, as in TurnSampler::Profile.
  double store_share = 0;
  std::int64_t store_read_us = 0;
  std::int64_t store_wait_ms = 0;

  std::int64_t journal_delay_ms = 0;  // the age of the lane's oldest uncommitted batch
  std::string fullest_output{};       // the topic with the most unacknowledged records of the lane, if known

  std::string type{};
  std::uint64_t forwards_pending = 0;  // see engine::PartitionCounters
  std::uint64_t forwards_gated = 0;
};

// Returns the warning for the partition, with its code, message, cause, lag and catch-up time.
management::HealthIssue explain_lag(const LagEvidence& evidence);

}  // namespace shoal::control
