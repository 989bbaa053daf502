#pragma once
// Input for strategy tests: saved and random views, and functions that inspect the effect of an answer. To
// write a view by hand, construct an AllocationView.

#include <cstddef>
#include <cstdint>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

#include "shoal/allocation_json.hpp"
#include "shoal/allocation_view.hpp"
#include "shoal/testkit/misuse.hpp"

namespace shoal::testkit {

// Reads a file written by `shoal strategy plan --save`. Throws Misuse if it is unreadable or invalid.
inline AllocationView saved_view(const std::string& path) {
  const std::ifstream file(path, std::ios::binary);
  require(file.is_open(), "the view '" + path + "' cannot be opened");
  std::ostringstream text;
  text << file.rdbuf();
  try {
    return view_from_json(text.str());
  } catch (const DecodeError& error) {
    throw Misuse("'" + path + "' is not a valid view: " + error.what());
  }
}

// Returns the view with the answer's moves applied. Throws Misuse if the answer has a fault.
inline AllocationView after(AllocationView view, const AllocationAnswer& answer) {
  require(answer.ok(), "the answer was dropped: " + answer.failure);
  require(answer.homes.size() == view.shards.size(), "the answer belongs to a different view");
  for (std::size_t shard = 0; shard < view.shards.size(); ++shard)
    view.shards[shard].home = answer.homes[shard];
  return view;
}

// Counts the shards that the answer moves between members, excluding previously unassigned ones.
inline std::size_t move_count(const AllocationView& view, const AllocationAnswer& answer) {
  const AllocationView later = after(view, answer);
  std::size_t count = 0;
  for (std::size_t shard = 0; shard < view.shards.size(); ++shard) {
    const std::uint32_t home = view.shards[shard].home;
    if (home != no_member && home != later.shards[shard].home) ++count;
  }
  return count;
}

// Returns the number of shards on each member.
inline std::vector<std::uint32_t> shard_counts(const AllocationView& view) {
  std::vector<std::uint32_t> counts(view.members.size());
  for (const AllocationView::Shard& shard : view.shards) {
    if (shard.home != no_member) ++counts.at(shard.home);
  }
  return counts;
}

// A seeded random number generator (SplitMix64) that gives the same results with every standard library.
class Dice {
 public:
  explicit Dice(std::uint64_t seed) : state_(seed) {}

  // Returns a number from 0 to `count` - 1.
  // Requires: `count` > 0.
  std::uint32_t below(std::uint32_t count) {
    std::uint64_t bits = state_ += 0x9e3779b97f4a7c15;
    bits = (bits ^ bits >> 30) * 0xbf58476d1ce4e5b9;
    bits = (bits ^ bits >> 27) * 0x94d049bb133111eb;
    return static_cast<std::uint32_t>((bits ^ bits >> 31) % count);
  }
  bool chance(std::uint32_t percent) { return below(100) < percent; }
  // Returns one of the three values.
  std::uint32_t pick(const std::uint32_t (&values)[3]) { return values[below(3)]; }

 private:
  std::uint64_t state_;
};

struct ViewBounds {
  std::uint32_t members_max = 10;
  std::uint32_t shards_max = 128;
};

// Generates a view deterministically from the seed, favouring small views. The views cover new clusters,
// members that just joined or left, unequal lane counts, other types, fixed shards, and idle, uniform and
// skewed workloads.
inline AllocationView random_view(std::uint64_t seed, ViewBounds bounds = {}) {
  require(bounds.members_max > 0 && bounds.shards_max > 0, "a view needs at least one member and one shard");
  Dice dice(seed);
  AllocationView view{"random", {}, {}};
  const std::uint32_t member_count = 1 + dice.below(bounds.members_max);
  const std::uint32_t lanes_max = dice.pick({1, 2, 16});
  const std::uint32_t other_shards_max = dice.pick({0, 3, 200});
  const std::uint32_t other_work_us_max = dice.pick({0, 1'000, 900'000});
  for (std::uint32_t index = 0; index < member_count; ++index) {
    AllocationView::Member& member = view.members.emplace_back();
    member.name = "host-" + std::to_string(3 * index + dice.below(3));
    member.lanes = 1 + dice.below(lanes_max);
    member.roles.push_back("zone-" + std::to_string(dice.below(3)));
    if (dice.chance(30)) member.roles.clear();
    if (!member.roles.empty()) member.zone = member.roles.front();
    member.other_shards = dice.below(other_shards_max + 1);
    if (member.other_shards > 0) member.other_work_us = dice.below(other_work_us_max + 1);
    member.other_memory_bytes = std::uint64_t{member.other_shards} << 20;
    member.memory_bytes_max = std::uint64_t{dice.pick({0, 1, 64})} << 30;
  }
  view.shards.resize(1 + dice.below(1 + dice.below(bounds.shards_max)));
  const std::uint32_t members_with_shards = dice.chance(50) ? member_count : 1 + dice.below(member_count);
  const std::uint32_t homeless_percent = dice.pick({0, 20, 100});
  const std::uint32_t fixed_percent = dice.pick({0, 0, 30});
  const std::uint32_t work_us_max = dice.pick({0, 2'000, 1'000'000});
  const std::uint32_t rank_max = dice.pick({1, 10, 1'000});  // work follows Zipf's law
  for (AllocationView::Shard& shard : view.shards) {
    if (!dice.chance(homeless_percent)) shard.home = dice.below(members_with_shards);
    shard.is_fixed = dice.chance(fixed_percent);
    shard.work_us = work_us_max / (1 + dice.below(rank_max));
    shard.memory_bytes = dice.below(1 << 26);
    shard.log_bytes = dice.below(1 << 28);
  }
  const std::uint32_t warm_percent = dice.pick({0, 0, 80});
  for (AllocationView::Shard& shard : view.shards) {
    const std::uint32_t member = dice.below(member_count);
    if (dice.chance(warm_percent) && member != shard.home) shard.warm.push_back(member);
  }
  return view;
}

}  // namespace shoal::testkit
