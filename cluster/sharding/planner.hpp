#pragma once
// Planner: what the coordinator decides. A review compares the table with the members and their reports, and
// gives the update that brings it nearer to what should be. README.md has the rules.
//
// It keeps only times. What an update has no room for, or what never counts, is found again by the next
// review.

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "cluster/sharding/candidates.hpp"
#include "cluster/sharding/config.hpp"
#include "cluster/sharding/home_table.hpp"

namespace shoal::sharding {

class Planner {
 public:
  // All three outlive it.
  Planner(const Config& config, const Roster& roster, const Reports& reports)
      : config_(config), roster_(roster), reports_(reports) {}

  // Members or their offers have changed: moves for balance wait for `quiet_ms`.
  void unsettle(std::int64_t now_ms) { quiet_at_ms_ = now_ms + config_.quiet_ms; }
  // The update to `version`. It has neither types nor homes where nothing is to be done.
  Update review(const HomeTable& table, Decision version, Now now);
  // The whole table that the reports give. `last` is this host's table of an earlier coordinator.
  // Requires: every member that may run a shard has reported.
  Update rebuild(const HomeTable& last, Decision version, Now now);
  // When the last review may have another outcome, if nothing else changes.
  std::int64_t wakeup_ms() const { return wakeup_ms_; }

 private:
  void begin(Decision base, Decision version, Now now);
  void admit_types(const HomeTable& table);
  bool is_abandoned(TypeNumber number, const HomeTable::Type& type) const;
  std::uint32_t free_moves(const HomeTable& table);
  void review_type(TypeNumber number, const HomeTable::Type& type);
  std::optional<Cause> cause_to_leave(ShardKey key, const Home& home, const TypeShape& shape,
                                      const Candidates& candidates) const;
  bool awaits_heir() const;
  void decide(Home& home, Uid member, Cause cause) const;
  void follow_former(ShardKey key, Home& home, const TypeShape& shape);
  void name_broken_journal(const Home& before, Home& home) const;
  void wait_for_other_holder(ShardKey key, Home& home) const;
  const LocalShard* reported(Uid member, ShardKey key) const;
  bool is_open(ShardKey key, const Home& home) const;
  std::uint32_t state_version_of(ShardKey key, const Home& home) const;

  const Config& config_;
  const Roster& roster_;
  const Reports& reports_;
  bool has_placed_ = false;
  std::int64_t quiet_at_ms_ = 0;
  std::map<ShardKey, std::int64_t> overdue_at_ms_;  // of shards that the table gives a former owner
  std::int64_t wakeup_ms_ = never_ms;

  // Of the review under way.
  Now now_;
  Update update_;
  std::size_t update_bytes_ = 0;
  std::uint32_t free_moves_ = 0;
  ShardCounts counts_;
};

}  // namespace shoal::sharding
