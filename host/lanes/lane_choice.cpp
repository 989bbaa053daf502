#include "host/lanes/lane_choice.hpp"

#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::lanes {

LaneIndex LaneChoice::take(Placement& placement, ShardId shard) {
  const std::lock_guard lock(mutex_);
  Type& type = types_[&placement];
  type.by_lane.resize(of_all_.size());
  type.is_here.resize(placement.shard_count());
  if (type.is_here[shard.value]) return placement.lane_of(shard);
  type.is_here[shard.value] = true;
  if (keeps_ == Keeps::while_open || !placement.has_lane(shard)) placement.set_lane(shard, lightest(type));
  const LaneIndex lane = placement.lane_of(shard);
  ++type.by_lane[lane.value];
  ++of_all_[lane.value];
  return lane;
}

void LaneChoice::release(const Placement& placement, ShardId shard) {
  const std::lock_guard lock(mutex_);
  Type& type = types_.at(&placement);
  SHOAL_ASSERT(type.is_here[shard.value]);
  type.is_here[shard.value] = false;
  --type.by_lane[placement.lane_of(shard).value];
  --of_all_[placement.lane_of(shard).value];
}

LaneIndex LaneChoice::lightest(const Type& type) const {
  std::uint32_t best = 0;
  for (std::uint32_t lane = 1; lane < of_all_.size(); ++lane) {
    if (std::pair(type.by_lane[lane], of_all_[lane]) < std::pair(type.by_lane[best], of_all_[best]))
      best = lane;
  }
  return LaneIndex{best};
}

}  // namespace shoal::lanes
