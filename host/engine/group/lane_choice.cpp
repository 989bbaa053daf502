#include "host/engine/group/lane_choice.hpp"

#include <algorithm>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

// An idle shard counts as a thousandth of a lane. Smaller differences between lanes are noise.
constexpr std::int64_t idle_shard_work_us = 1'000;
// The time constant of the moving average.
constexpr std::int64_t recent_work_ms = 20'000;

}  // namespace

LaneIndex LaneChoice::take(Placement& placement, ShardId shard, std::optional<DecisionStamp> decision) {
  const std::lock_guard lock(mutex_);
  place(placement, shard, decision, Presence::open);
  return placement.lane_of(shard);
}

void LaneChoice::release(const Placement& placement, ShardId shard) {
  const std::lock_guard lock(mutex_);
  Type& type = type_of(placement);
  SHOAL_ASSERT(type.shards[shard.value].presence == Presence::open);
  leave(type, type.shards[shard.value]);
}

void LaneChoice::take_again(Placement& placement, ShardId shard) {
  const std::lock_guard lock(mutex_);
  Entry& entry = type_of(placement).shards[shard.value];
  if (placement.has_lane(shard)) entry.reader = placement.lane_of(shard);  // which `place` prefers
  place(placement, shard, std::nullopt, Presence::open);
  entry.reader.reset();
}

void LaneChoice::forget(const Placement& placement) {
  const std::lock_guard lock(mutex_);
  Type& type = type_of(placement);
  for (Entry& entry : type.shards) {
    if (entry.presence != Presence::away) leave(type, entry);
  }
  types_.erase(&placement);
}

// A message that overtakes the next decision goes to the shard's last lane, and so fixes that lane.
LaneIndex LaneChoice::take_reader(const Placement& placement, ShardId shard) {
  const std::lock_guard lock(mutex_);
  Type& type = type_of(placement);
  std::vector<std::int64_t> shards(of_all_.size());
  for (const Entry& entry : type.shards) {
    if (entry.reader) ++shards[entry.reader->value];
  }
  // The shards start at different lanes, so that ties do not all go to the first.
  const auto count = static_cast<std::uint32_t>(shards.size());
  const auto weight = [&](std::uint32_t lane) { return shards[lane] + type.by_lane[lane].shards; };
  std::uint32_t best = shard.value % count;
  for (std::uint32_t lane = 0; lane < count; ++lane) {
    if (weight(lane) < weight(best)) best = lane;
  }
  return type.shards[shard.value].reader.emplace(placement.has_lane(shard) ? placement.lane_of(shard)
                                                                           : LaneIndex{best});
}

void LaneChoice::release_reader(const Placement& placement, ShardId shard) {
  const std::lock_guard lock(mutex_);
  type_of(placement).shards[shard.value].reader.reset();
}

void LaneChoice::follow(Placement& placement, ShardId shard, std::optional<DecisionStamp> decision) {
  const std::lock_guard lock(mutex_);
  Type& type = type_of(placement);
  Entry& entry = type.shards[shard.value];
  if (entry.presence == Presence::open) {
    if (decision) placement.lane_by(shard, *decision);  // that decision stays with this lane
  } else if (decision) {
    place(placement, shard, decision, Presence::expected);
  } else if (entry.presence == Presence::expected) {
    leave(type, entry);
  }
}

void LaneChoice::expect(Placement& placement, ShardId shard, DecisionStamp decision) {
  const std::lock_guard lock(mutex_);
  if (!placement.has_lane(shard)) place(placement, shard, decision, Presence::expected);
}

void LaneChoice::weigh(const Placement& placement, const ShardLoads& loads, std::int64_t elapsed_ms) {
  const std::lock_guard lock(mutex_);
  Type& type = type_of(placement);
  for (std::size_t shard = 0; shard < type.shards.size(); ++shard) {
    Entry& entry = type.shards[shard];
    const std::uint64_t work_ns = loads[shard].work_ns.load(std::memory_order_relaxed);
    const auto more_ns = static_cast<std::int64_t>(work_ns - std::exchange(entry.weighed_ns, work_ns));
    if (entry.presence != Presence::open) continue;
    // Nanoseconds per millisecond are microseconds per second.
    const std::int64_t work_us = (entry.work_us * recent_work_ms + more_ns) / (recent_work_ms + elapsed_ms);
    add(type, entry.lane, {0, work_us - std::exchange(entry.work_us, work_us)});
  }
}

std::int64_t LaneChoice::mean_work_us(const std::vector<Sum>& by_lane) {
  Sum all;
  for (const Sum& sum : by_lane) all = {all.shards + sum.shards, all.work_us + sum.work_us};
  return all.shards == 0 ? 0 : all.work_us / all.shards;
}

LaneChoice::Type& LaneChoice::type_of(const Placement& placement) {
  Type& type = types_[&placement];
  type.by_lane.resize(of_all_.size());
  type.shards.resize(placement.shard_count());
  return type;
}

LaneIndex LaneChoice::lightest(const Type& type) const {
  const auto weight = [&](std::uint32_t lane) {
    return std::pair(of_all_[lane].work_us / idle_shard_work_us + type.by_lane[lane].shards,
                     of_all_[lane].shards);
  };
  std::uint32_t best = 0;
  for (std::uint32_t lane = 1; lane < of_all_.size(); ++lane) {
    if (weight(lane) < weight(best)) best = lane;
  }
  return LaneIndex{best};
}

// The host's mean is used if the type's is lower. Otherwise all shards of a new type would go to one lane.
void LaneChoice::place(Placement& placement, ShardId shard, std::optional<DecisionStamp> decision,
                       Presence presence) {
  Type& type = type_of(placement);
  Entry& entry = type.shards[shard.value];
  const std::int64_t work_us = std::max(mean_work_us(type.by_lane), mean_work_us(of_all_));
  if (entry.presence != Presence::away) leave(type, entry);
  const LaneIndex lane = entry.reader.value_or(lightest(type));
  if (decision) {
    placement.give_lane(shard, *decision, lane);
  } else {
    placement.set_lane(shard, lane);
  }
  if (decision && presence == Presence::open) placement.return_to(shard, *decision);
  entry = {presence, placement.lane_of(shard), work_us, entry.weighed_ns, entry.reader};
  add(type, entry.lane, {1, work_us});
}

void LaneChoice::leave(Type& type, Entry& entry) {
  add(type, entry.lane, {-1, -entry.work_us});
  entry.presence = Presence::away;
}

void LaneChoice::add(Type& type, LaneIndex lane, Sum more) {
  for (Sum* sum : {&type.by_lane[lane.value], &of_all_[lane.value]})
    *sum = {sum->shards + more.shards, sum->work_us + more.work_us};
}

}  // namespace shoal::engine
