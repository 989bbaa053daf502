#pragma once
// Targets: the desired placement of each type's shards. It calls a type's strategy when that is due, and
// stores the answer. If the strategy fails or times out, least-shards places only the shards that need a
// home.
//
// Bounds: one target per type.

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

  std::vector<Uid> homes;                        // by shard; may be empty
  std::map<std::uint32_t, std::string> reasons;  // by shard; sparse
  std::optional<TypeNumber> anchor;              // of a co-located type
  bool is_fresh = false;                         // shards that already have a home may move towards it, too
  bool is_applied = false;                       // an operator applied it; it stays fresh until it is reached
};

class Targets {
 public:
  Targets(const CoordinatorState& known, Asks& asks) : known_(known), asks_(asks) {}

  // A review calls `begin`, then `review` for each type, anchor types first. `decided` is the review's update
  // so far, and `brake` is the result of Throttle::brake.
  void begin();
  const Target& review(const TypeSnapshot& snapshot, const std::string& brake, const Update& decided,
                       Now now);
  // When a review may next have a different outcome, unless a strategy answers earlier.
  std::int64_t wakeup_ms() const { return wakeup_ms_; }

  // Must be called when an update has been committed.
  void follow(const Update& update);
  void follow_loads() { shares_.clear(); }
  // Overrides the target after an operator has applied a plan or moved a shard.
  void adopt(const TypeSnapshot& snapshot, Target target, Now now);
  void keep(ShardKey key, Uid member);

  // Returns the strategy's input. Shards of other types are attributed to their targets. Requires: there is a
  // candidate.
  AllocationView view(const TypeSnapshot& snapshot);
  // Returns the homes of the anchor's shards once `decided` is committed, as far as those members are
  // eligible.
  Target with(const TypeSnapshot& snapshot, TypeNumber anchor, const Update& decided) const;

  const Target& of(const TypeSnapshot& snapshot) { return current(snapshot).target; }
  // Changes whenever the type's candidates, strategy, settings or pins change.
  std::uint64_t revision(const TypeSnapshot& snapshot) { return current(snapshot).revision; }
  std::optional<Strategies::Failure> failure(const TypeSnapshot& snapshot) {
    return current(snapshot).failure;
  }
  void send(Outputs& outputs);

 private:
  struct Entry {
    // The inputs from which the target was computed.
    Choice choice;
    std::string version;
    std::uint64_t members = 0;
    std::uint64_t revision = 0;

    Target target;
    bool is_asking = false;
    bool had_moving = false;  // its view had shards that were fixed only because they were moving
    std::int64_t due_ms = 0;
    std::int64_t homeless_since_ms = never_ms;  // while shards wait for the strategy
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

// Converts a strategy's answer into a target. `members` are the candidates of its view.
Target target_of(const std::vector<Uid>& members, AllocationAnswer answer);

}  // namespace shoal::sharding
