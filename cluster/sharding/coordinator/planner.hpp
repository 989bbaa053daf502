#pragma once
// Planner computes the homes that the coordinator assigns. A shard's home is the host that runs it. In each
// review, the Planner compares the table of homes with the members, their reports and the strategies'
// Targets, and returns an update that moves the table towards the desired state. ../README.md describes the
// rules.
//
// A review depends on earlier reviews only through timestamps. A change that does not fit into an update, or
// is never committed, is found again by the next review.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "cluster/sharding/allocation/throttle.hpp"
#include "cluster/sharding/coordinator/reopens.hpp"
#include "cluster/sharding/coordinator/standbys.hpp"
#include "cluster/sharding/coordinator/type_admission.hpp"
#include "cluster/sharding/coordinator/warm_ups.hpp"

namespace shoal::sharding {

// An operator's command to move a shard to an eligible member.
struct MoveCommand {
  ShardKey key;
  Uid member;
};

class Planner {
 public:
  // Both arguments must outlive the Planner, which changes only the `backoffs` of the state.
  Planner(CoordinatorState& known, Targets& targets)
      : known_(known),
        targets_(targets),
        warm_ups_(known),
        standbys_(known),
        admission_(known),
        reopens_(known) {}

  // Returns the update that leads to `version`. The update is empty if there is nothing to do.
  Update review(Decision version, Now now, const std::optional<MoveCommand>& command = {});
  // Rebuilds the whole table from the reports. `last` is this host's table from an earlier coordinator.
  // Requires: every member that may run a shard has reported.
  Update rebuild(const HomeTable& last, Decision version, Now now);
  // Returns the time at which a review may next have a different outcome, if nothing else changes.
  std::int64_t wakeup_ms() const {
    return std::min({wakeup_ms_, targets_.wakeup_ms(), warm_ups_.wakeup_ms(), standbys_.wakeup_ms(),
                     admission_.wakeup_ms(), reopens_.wakeup_ms()});
  }
  // Returns the members for which the last review has planned no further shards. Moves that wait for an
  // operator, a cooldown, a failed strategy or the end of a failure are not planned in this sense.
  const std::set<Uid>& supplied() const { return supplied_; }

 private:
  void find_members_to_supply();
  void await_plan(const TypeSnapshot& snapshot);
  void begin(Decision base, Decision version, Now now);
  void rebuild_homes(const TypeRecord& type, const HomeTable& last);
  bool review_reopen(TypeNumber number);
  void close_shards(TypeNumber number, Decision since);
  void add_home(ShardKey key, Home home);
  void review_type(const TypeSnapshot& snapshot, Throttle& throttle,
                   const std::optional<MoveCommand>& command);
  void give_home(const TypeSnapshot& snapshot, const Target& target, std::uint32_t shard,
                 const DesiredMove& desired, Home& home);
  void move(const TypeSnapshot& snapshot, const Target& target, std::uint32_t shard,
            const DesiredMove& desired, Home& home);
  void follow_warm_up(const TypeSnapshot& snapshot, const Target& target, std::uint32_t shard,
                      const DesiredMove& desired, Home& home);
  bool awaits_warm_up(ShardKey key, const Target& target, const DesiredMove& desired, Cause cause,
                      Home& home);
  bool meets_hanging_turn(ShardKey key, const Home& home) const;
  void call_off(ShardKey key, Home& home);
  void cancel_warm_up(ShardKey key, const char* why, Home& home);
  void follow_handover_deadline(ShardKey key, const Home& home);
  bool awaits_heir() const;
  void decide(Home& home, Uid member, Cause cause, const std::string& reason = {}) const;
  void follow_former(ShardKey key, Home& home, const TypeSpec& spec, const Barrier& barrier);
  void name_broken_journal(const Home& before, Home& home) const;
  void wait_for_other_holder(ShardKey key, Home& home) const;
  std::uint64_t cooldown_end_ms() const {
    return now_.wall_ms + static_cast<std::uint64_t>(config_.cooldown_ms);
  }

  const CoordinatorState& known_;
  const Config& config_ = known_.config;
  const MemberList& member_list_ = known_.member_list;
  const std::map<Uid, Report>& reports_ = known_.reports;
  Targets& targets_;
  WarmUps warm_ups_;
  Standbys standbys_;
  TypeAdmission admission_;
  Reopens reopens_;
  bool has_placed_ = false;
  // The deadlines of shards that a former owner has yet to close.
  std::map<ShardKey, std::int64_t> overdue_at_ms_;
  std::int64_t wakeup_ms_ = never_ms;

  // The remaining members hold the state of the current review.
  Now now_;
  bool has_broken_journal_ = false;  // some member's journal is broken
  Update update_;
  std::size_t update_bytes_ = 0;
  std::set<ShardKey> moved_;  // the shards that get another owner
  std::set<Uid> supplied_;
};

}  // namespace shoal::sharding
