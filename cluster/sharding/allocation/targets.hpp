#pragma once
// Targets: where the shards of each type should be. It asks a type's strategy when that is due, and keeps the
// answer. Where the strategy fails or is late, least-shards places the shards that need a home, and no
// others.
//
// Bounds: one goal a type.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "cluster/sharding/allocation/asks.hpp"
#include "cluster/sharding/allocation/type_snapshot.hpp"

namespace shoal::sharding {

struct Target {
  // 0: it says nothing of the shard.
  Uid home_of(std::uint32_t shard) const { return shard < homes.size() ? homes[shard] : Uid{}; }
  std::string reason_of(std::uint32_t shard) const;

  std::vector<Uid> homes;                        // by shard; may be empty
  std::map<std::uint32_t, std::string> reasons;  // by shard, of some
  std::optional<TypeNumber> anchor;              // that it follows
  bool is_fresh = false;                         // shards that have a home may move towards it, too
  bool is_applied = false;  // somebody has seen and applied it; it stays fresh until it is reached
};

class Targets {
 public:
  Targets(const CoordinatorState& known, Asks& asks) : known_(known), asks_(asks) {}

  // A review: `begin`, then `review` for each type, leaders first. `decided` is the review's update so far.
  // `brake` is that of Pace.
  void begin();
  const Target& review(const TypeSnapshot& snapshot, const std::string& brake, const Update& decided,
                       Now now);
  // When the last review may have another outcome, if no strategy answers before.
  std::int64_t wakeup_ms() const { return wakeup_ms_; }

  // The update counts.
  void follow(const Update& update);
  void follow_loads() { shares_.clear(); }
  // Somebody has applied a plan, or has moved a shard.
  void adopt(const TypeSnapshot& snapshot, Target target, Now now);
  void keep(ShardKey key, Uid member);

  // What a strategy gets. The shards of other types count where they are to go. Requires: a candidate.
  AllocationView view(const TypeSnapshot& snapshot);
  // Where the shards of the leader are once `decided` counts, as far as those members may have them.
  Target with(const TypeSnapshot& snapshot, TypeNumber anchor, const Update& decided) const;

  const Target& of(const TypeSnapshot& snapshot) { return current(snapshot).target; }
  // Differs whenever the type's candidates, strategy, settings or pins have changed.
  std::uint64_t revision(const TypeSnapshot& snapshot) { return current(snapshot).revision; }
  std::optional<Strategies::Failure> failure(const TypeSnapshot& snapshot) {
    return current(snapshot).failure;
  }
  void send(Outputs& outputs);

 private:
  struct Entry {
    // What the goal was made for.
    Choice choice;
    std::string version;
    std::uint64_t members = 0;
    std::uint64_t revision = 0;

    Target target;
    bool is_asking = false;
    bool had_moving = false;  // shards were fixed in its view only since they were moving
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
  std::map<TypeNumber, Shares> shares_;  // made when a view needs them
  std::uint64_t revisions_ = 0;
  std::vector<StrategyFailure> failures_;
  std::int64_t wakeup_ms_ = never_ms;
};

// The answer to a view of these candidates.
Target target_of(const std::vector<Uid>& members, AllocationAnswer answer);

}  // namespace shoal::sharding
