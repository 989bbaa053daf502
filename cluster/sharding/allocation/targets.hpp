#pragma once
// Targets holds one Target for each entity type: the desired home (host) of each of the type's shards. It
// calls the type's allocation strategy when that is due, and stores the answer. If the strategy fails or
// times out, least-shards places only the shards that need a home.
//
// A review is one pass in which the coordinator decides what to change. A candidate is a member that is
// eligible for the type's shards. If a type is co-located with another type, that other type is its anchor.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/sharding/allocation/asks.hpp"
#include "cluster/sharding/allocation/type_snapshot.hpp"

namespace shoal::sharding {

struct Target {
  // Returns 0 if the target does not cover the shard.
  Uid home_of(std::uint32_t shard) const { return shard < homes.size() ? homes[shard] : Uid{}; }
  std::string reason_of(std::uint32_t shard) const;

  std::vector<Uid> homes;                        // indexed by shard; may be empty
  std::map<std::uint32_t, std::string> reasons;  // keyed by shard; not every shard has a reason
  std::optional<TypeNumber> anchor;              // set for a co-located type
  // True if shards that already have a home may also move towards this target.
  bool is_fresh = false;
  // True if an operator applied this target, so it stays fresh until it is reached.
  bool is_applied = false;
};

class Targets {
 public:
  Targets(const CoordinatorState& known, Asks& asks) : known_(known), asks_(asks) {}

  // A review calls `begin`, and then `review` for each type, anchor types first. `decided` is the update that
  // the review has built so far, and `brake` is the result of Throttle::brake.
  void begin();
  const Target& review(const TypeSnapshot& snapshot, const std::string& brake, const Update& decided,
                       Now now);
  // Returns the time at which a review may next have a different outcome, unless a strategy answers earlier.
  std::int64_t wakeup_ms() const { return wakeup_ms_; }

  // Must be called when an update has been committed.
  void follow(const Update& update);
  // Called when new load measurements have arrived. Discards the cached totals per member.
  void follow_loads() { shares_.clear(); }
  // The following two functions override the target, after an operator has applied a plan or moved a shard.
  void adopt(const TypeSnapshot& snapshot, Target target, Now now);
  void keep(ShardKey key, Uid member);

  // Returns the strategy's input. Shards of other types are counted at their target hosts.
  // Requires: there is a candidate.
  AllocationView view(const TypeSnapshot& snapshot);
  // Returns the target for a co-located type. Each shard's target is the home that the anchor's shard with
  // the same number will have, or will be warming up for, once `decided` is committed. If that member is not
  // eligible for the shard, the shard gets no target.
  Target with(const TypeSnapshot& snapshot, TypeNumber anchor, const Update& decided) const;

  const Target& of(const TypeSnapshot& snapshot) { return current(snapshot).target; }
  // Returns a number that changes whenever the type's candidates, strategy, settings or pins change.
  std::uint64_t revision(const TypeSnapshot& snapshot) { return current(snapshot).revision; }
  std::optional<Strategies::Failure> failure(const TypeSnapshot& snapshot) {
    return current(snapshot).failure;
  }
  // Appends the strategy failures since the last call to `outputs.failures`.
  void send(Outputs& outputs);

 private:
  struct Entry {
    // The first four members are the inputs from which the target was computed.
    Choice choice;
    std::string version;
    std::uint64_t members = 0;
    std::uint64_t revision = 0;

    Target target;
    bool is_asking = false;
    // Some shards were marked as immovable in the strategy's input only because they were already moving.
    bool had_moving = false;
    std::int64_t due_ms = 0;
    std::int64_t homeless_since_ms = never_ms;  // set while shards without a home wait for the strategy
    std::optional<Strategies::Failure> failure;
    std::int64_t retry_ms = 0;
  };
  struct Share {
    std::uint32_t shards = 0;
    std::uint64_t work_us = 0;
  };
  using Shares = std::map<Uid, Share>;

  Entry& current(const TypeSnapshot& snapshot);
  void drop(Entry& entry);
  void review_colocated(Entry& entry, const TypeSnapshot& snapshot, const Update& decided, Now now);
  bool is_due(Entry& entry, const TypeSnapshot& snapshot, Now now);
  void ask(Entry& entry, const TypeSnapshot& snapshot, Now now);
  void ask_built_in_again();
  void fail(Entry& entry, const std::string& type, const AllocationAnswer& answer, Now now);
  void place_remaining(Entry& entry, const TypeSnapshot& snapshot, const std::string& why);
  const Shares& shares_of(TypeNumber number);
  bool waits_until(std::int64_t at_ms, Now now);

  const CoordinatorState& known_;
  Asks& asks_;
  std::map<TypeNumber, Entry> entries_;
  std::map<TypeNumber, Shares> shares_;  // computed on demand
  std::uint64_t revisions_ = 0;
  std::vector<StrategyFailure> failures_;
  std::int64_t wakeup_ms_ = never_ms;
};

// Whether every movable shard is at its target.
bool is_reached(const TypeSnapshot& snapshot, const Target& target);

// Converts a strategy's answer into a target. `members` are the candidates in the strategy's input.
Target target_of(const std::vector<Uid>& members, AllocationAnswer answer);

}  // namespace shoal::sharding
