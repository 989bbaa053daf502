#include "host/engine/turns/placement.hpp"

#include <algorithm>
#include <utility>

#include "host/kafka/partitioner.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

Placement::Placement(std::uint32_t shard_count, std::span<const PartitionOf> ways, IdFormat ids)
    : shard_count_(shard_count), ids_(std::move(ids)), stays_(shard_count), left_((1U << ways.size()) - 1) {
  SHOAL_ASSERT(shard_count > 0 && !ways.empty() && ways.size() <= ways_max);
  std::ranges::copy(ways, ways_.begin());
}

Result<std::shared_ptr<Placement>> Placement::of(std::uint32_t shard_count, std::string_view shard_function) {
  const auto function = detail::ShardFunction::parse(shard_function);
  const kafka::Partitioner* way = kafka::find_partitioner(function.partitioner);
  if (way == nullptr)
    return error(ErrorCode::unavailable, "this host does not know partitioner {}", shard_function);
  return std::make_shared<Placement>(shard_count, std::span(&way->partition_of, 1), IdFormat(function));
}

LaneIndex Placement::look_up_lane(ShardId shard, DecisionStamp decision) {
  const std::lock_guard lock(mutex_);
  const Stay stay = stay_of(shard);
  const LaneIndex lane{stay.lane};
  if (stay.has_lane != 0 && is_older(stay.newest, decision)) set_stay(shard, decision, lane);
  for (const FormerLane& former : former_lanes_[shard]) {
    if (is_older(decision, former.until)) return former.lane;
  }
  return lane;
}

void Placement::give_lane(ShardId shard, DecisionStamp decision, LaneIndex lane) {
  const std::lock_guard lock(mutex_);
  const Stay stay = stay_of(shard);
  if (stay.has_lane != 0 && !is_older(stay.newest, decision)) return;
  if (stay.has_lane != 0 && stay.lane != lane.value) {
    std::vector<FormerLane>& formers = former_lanes_[shard];
    if (formers.size() == former_lanes_max) formers.erase(formers.begin());
    formers.push_back({LaneIndex{stay.lane}, decision});
  }
  set_stay(shard, decision, lane);
}

void Placement::return_to(ShardId shard, DecisionStamp decision) {
  const std::lock_guard lock(mutex_);
  std::vector<FormerLane>& formers = former_lanes_[shard];
  for (; !formers.empty() && is_older(decision, formers.back().until); formers.pop_back())
    set_stay(shard, stay_of(shard).newest, formers.back().lane);
}

// Rules out the partitioners that would place the id elsewhere. Returns false, without a change, if all
// would.
bool Placement::settle(shoal_bytes id, ShardId shard) {
  std::uint32_t left = left_.load(std::memory_order_relaxed);
  for (;;) {
    std::uint32_t agreeing = 0;
    for (std::uint32_t rest = left; rest != 0; rest &= rest - 1) {
      if (home(rest, id) == shard) agreeing |= rest & -rest;
    }
    if (agreeing == 0) return false;
    if (left_.compare_exchange_weak(left, agreeing, std::memory_order_relaxed)) return true;
  }
}

}  // namespace shoal::engine
