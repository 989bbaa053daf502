#include "host/sharding/offered_types.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

#include "host/sharding/conversion.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::host_sharding {

bool OfferedTypes::offer(const lanes::LaneGroup& lanes, sharding::Sharding& sharding) {
  const std::size_t count_before = types_.size();
  std::vector<sharding::Offer> wanted;
  sharding::Region::Followed followed;
  for (const auto& type : lanes.types()) {
    const sharding::TypeNumber number = to_sharding(type->number);
    if (types_.emplace(number, type).first->second != type) continue;
    const auto rollout = type->rollout->current();
    if (type->is_local || rollout->newest() == nullptr || lanes.is_withdrawn(*type)) continue;
    wanted.push_back({number, spec_of(*type), role_of_ ? role_of_(type->name) : "",
                      rollout->state_version_max(), lanes.awaits_replicas(*type)});
    const auto [group, shards] = lanes.group_shards(*type);
    wanted.back().group = group.substr(0, sharding::name_bytes_max);
    for (const ShardId shard : shards) wanted.back().assign(shard);
    wanted.back().reads_ahead = wanted.back().spec.has_log();
    if (const auto found = standbys_.find(type->name); found != standbys_.end())
      wanted.back().standbys = found->second;
    followed[number] = deployment_of(*rollout);
  }
  sharding.region().set_followed(std::move(followed));
  if (wanted != wanted_) replace_offers(std::move(wanted), sharding);
  return types_.size() > count_before;
}

// If the list is rejected, the types are offered one at a time, so that one rejected type does not block the
// others.
void OfferedTypes::replace_offers(std::vector<sharding::Offer> wanted, sharding::Sharding& sharding) {
  wanted_ = std::move(wanted);
  const std::vector<std::string> logged = std::exchange(refusals_, {});
  if (sharding.offer(wanted_)) return;
  std::vector<sharding::Offer> offers;
  for (const sharding::Offer& offer : wanted_) {
    offers.push_back(offer);
    const Result<void> offered = sharding.offer(offers);
    if (offered) continue;
    offers.pop_back();
    refusals_.push_back(offered.error().message);
    if (std::ranges::count(logged, refusals_.back()) == 0) spdlog::error("sharding: {}", refusals_.back());
  }
  const Result<void> offered = sharding.offer(std::move(offers));
  SHOAL_ASSERT(offered.has_value());
}

std::shared_ptr<const lanes::OpenType> OfferedTypes::find(sharding::TypeNumber type) const {
  const auto found = types_.find(type);
  return found == types_.end() ? nullptr : found->second;
}

std::shared_ptr<const lanes::OpenType> OfferedTypes::find(sharding::TypeNumber type,
                                                          const sharding::TypeSpec& spec) const {
  const auto found = types_.find(type);
  return found == types_.end() || spec_of(*found->second) != spec ? nullptr : found->second;
}

}  // namespace shoal::host_sharding
