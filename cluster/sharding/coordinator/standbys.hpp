#pragma once
// Standbys chooses the hosts that permanently read ahead in each shard's log. A shard's home and standbys are
// in as many zones as possible; the hosts without a zone count as one zone. Within that limit, the standbys
// of one host's shards are spread evenly over the other hosts, so that its shards spread too if it dies. A
// co-located type gets the standbys of its anchor type instead.
//
// A new standby has to read the whole log, so a standby is replaced only for one of these reasons:
//   - Its host has become the home, is leaving or gone, or no longer has the type.
//   - It has been blocked or ineligible for `replace_after_ms`, and another host is available.
//   - The spread is uneven, and no shard of the type is about to move. The old standby then stays, at the
//     front of the list, until the new one has caught up.
//
// A review is one pass in which the coordinator decides what to change. There is one entry per standby that
// is blocked or ineligible.

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "cluster/sharding/allocation/targets.hpp"

namespace shoal::sharding {

class Standbys {
 public:
  static constexpr std::int64_t replace_after_ms = 30'000;

  // The state must outlive this object, which changes only its `backoffs`.
  explicit Standbys(CoordinatorState& known) : known_(known) {}

  // A review calls `begin`, then `begin_type` for each type, and `review` for each of its shards. The
  // snapshot must live until the last of these calls. `begin_type` returns false if the type neither has nor
  // needs standbys.
  void begin(std::int64_t now_ms);
  bool begin_type(const TypeSnapshot& snapshot, const Target& target);
  // Updates the standbys of `home`, which is the shard's new entry in the table.
  void review(std::uint32_t shard, Home& home);
  // Returns the time at which a review may next have a different outcome, if no report arrives.
  std::int64_t wakeup_ms() const { return wakeup_ms_; }

 private:
  using Times = std::map<std::pair<ShardKey, Uid>, std::int64_t>;

  // Returns the standbys that are not about to be replaced.
  std::span<const Uid> lasting(const Home& home) const;
  std::span<const Uid> standbys_of_anchor(ShardKey key) const;
  void count(const Home& home, int change);
  int shared(const Home& home, Uid member) const;
  bool has_ended(ShardKey key, Uid member) const;
  bool is_eligible(const Home& home, Uid member) const;
  bool is_caught_up(ShardKey key, Uid member) const;
  int zone_peers(const Home& home, Uid member, Uid replaced) const;
  Uid best_addition(ShardKey key, const Home& home, Uid replaced = {}) const;
  bool is_available(Uid member) const { return member != Uid{} && !known_.backoffs.has(member, now_ms_); }
  void remove_unusable(ShardKey key, Home& home);
  void even_out(ShardKey key, Home& home);

  CoordinatorState& known_;
  Times unusable_since_ms_;
  Times previous_unusable_since_ms_;  // as of the previous review
  std::int64_t now_ms_ = 0;
  std::int64_t wakeup_ms_ = never_ms;
  bool has_all_reports_ = false;

  // The remaining members describe the current type.
  const TypeSnapshot* snapshot_ = nullptr;
  const Target* target_ = nullptr;
  std::size_t wanted_ = 0;
  bool spans_zones_ = false;  // the candidates are in more than one zone
  std::int64_t free_replacements_ = 0;
  // The number of shards for which a candidate is a standby: by home and candidate, and by candidate.
  std::vector<int> shared_;
  std::vector<int> totals_;
};

}  // namespace shoal::sharding
