#include "host/sharding/offered_types.hpp"

#include <spdlog/spdlog.h>

#include "host/sharding/conversion.hpp"

namespace shoal::host_sharding {

// One at a time, so that a type that is refused takes no other one along.
bool OfferedTypes::offer(const lanes::LaneGroup& lanes, sharding::Sharding& sharding) {
  const std::size_t before = types_.size();
  for (const auto& type : lanes.types()) {
    const sharding::TypeNumber number = to_sharding(type->number);
    if (!types_.emplace(number, type).second) continue;
    offers_.push_back({number, shape_of(*type), role_of_ ? role_of_(type->name) : "",
                       type->rollout->current()->state_version_max()});
    const Result<void> offered = sharding.offer(offers_);
    if (offered) continue;
    offers_.pop_back();
    refusals_.push_back(offered.error().message);
    spdlog::error("sharding: {}", refusals_.back());
  }
  return types_.size() > before;
}

std::shared_ptr<const lanes::OpenType> OfferedTypes::find(sharding::TypeNumber type,
                                                          const sharding::TypeShape& shape) const {
  const auto found = types_.find(type);
  return found == types_.end() || shape_of(*found->second) != shape ? nullptr : found->second;
}

}  // namespace shoal::host_sharding
