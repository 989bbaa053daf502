#pragma once
// StallWatch decides which shards of this host are stalled, whether the host is to blame, and for how long
// the host is on probation after it has lost such shards. The host sends the results to the shard
// coordinator, but keeps them itself, so they survive a change of coordinator. A StallWatch holds at most one
// entry per local shard.
//
// A shard is stalled if it has work but makes no progress. During a host's probation, the coordinator prefers
// other hosts. A lane is a worker thread, and a turn is one call of an entity's handler.

#include <cstdint>
#include <map>
#include <optional>

#include "cluster/sharding/protocol/region.hpp"

namespace shoal::sharding {

// The longest allowed interval between two calls of `StallWatch::observe`.
inline constexpr std::int64_t observe_interval_ms = 500;

// What a host has been waiting for without any progress, and for how long.
struct Waits {
  struct Shard {
    // What the shard waits for. If its lane hangs, this is `Stall::own` for the shard whose turn is running,
    // and `Stall::lane` if no turn is running.
    Stall stall = Stall::none;
    std::int64_t for_ms = 0;
  };

  std::int64_t journal_ms = 0;  // for the brokers to answer a probe of the journal's topics
  std::int64_t source_ms = 0;   // the same for the topics that feed durable types
  std::int64_t lane_ms = 0;     // for the lane that has hung longest
  std::map<ShardKey, Shard> shards{};
  std::map<ShardKey, std::int64_t> oldest_turns_ms{};  // see Region::observe_pools
};

class StallWatch {
 public:
  // All arguments must outlive this object.
  StallWatch(const Config& config, const HomeTable& table, const Region& region)
      : config_(config), table_(table), region_(region) {}

  // Must be called after the table has changed.
  void follow_table();
  // Returns true if `fitness` or `stalled` has changed.
  bool observe(const Waits& waits, std::int64_t now_ms);

  // The problems of the host as a whole, and what each stalled shard is waiting for.
  const Fitness& fitness() const { return fitness_; }
  const std::map<ShardKey, Stall>& stalled() const { return stalled_; }

 private:
  // A shard that came here because it had stalled elsewhere.
  struct Arrival {
    Decision decision;
    std::int64_t cleared_at_ms = 0;  // when it will have run for long enough to be above suspicion
  };

  Waits::Shard wait_of(const Waits& waits, const Region::Entry& entry) const;
  bool is_suspect(const Region::Entry& entry, const Waits::Shard& wait);
  Stall inspect(const Waits& waits, const Region::Entry& entry);
  void blame_host(Stall stall, std::int64_t for_ms);
  bool has_lasted(std::int64_t for_ms, std::int64_t limit_ms) const;
  bool is_taken(ShardKey key) const;
  void follow_probation();

  const Config& config_;
  const HomeTable& table_;
  const Region& region_;
  const std::int64_t timeout_ms_ = config_.stall_timeout_ms();
  std::int64_t now_ms_ = 0;
  std::optional<std::int64_t> awake_since_ms_;  // the end of this process's last pause
  Fitness fitness_;
  std::map<ShardKey, Stall> stalled_;
  std::map<Stall, std::int64_t> suspected_until_ms_;
  std::map<ShardKey, Arrival> arrivals_;
  bool has_lost_shard_ = false;  // since the last observation
  std::int64_t probation_ms_ = 0;
  std::int64_t probation_until_ms_ = 0;
};

}  // namespace shoal::sharding
