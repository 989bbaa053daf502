#include "host/sharding/offered_types.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/sharding/conversion.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::host_sharding {

bool OfferedTypes::offer(const engine::LaneGroup& lanes, sharding::Sharding& sharding) {
  bool has_new_type = false;
  std::vector<sharding::Offer> wanted;
  sharding::Region::Followed followed;
  for (const auto& type : lanes.types()) {
    const sharding::TypeNumber number = to_sharding(type->number);
    if (std::exchange(types_[number], type) != type) has_new_type = true;
    const auto rollout = type->rollout->current();
    if (type->is_local || rollout->newest() == nullptr || lanes.is_withdrawn(*type)) continue;
    const auto found = settings_.find(type->name);
    const Settings settings = found == settings_.end() ? Settings{} : found->second;
    wanted.push_back(
        {number, spec_of(*type), settings.role, rollout->state_version_max(), lanes.is_preparing(*type)});
    const auto [group, shards] = lanes.group_shards(*type);
    wanted.back().group = group.substr(0, sharding::name_bytes_max);
    for (const ShardId shard : shards) wanted.back().assign(shard);
    wanted.back().standbys = settings.standbys;
    wanted.back().wanted_definition = lanes.wanted_definition(*type);
    wanted.back().is_suspended = lanes.suspension_of(*type) == engine::Suspension::on_member;
    followed[number] = deployment_of(*rollout);
  }
  sharding.region().set_followed(std::move(followed));
  if (wanted != wanted_) replace_offers(std::move(wanted), sharding);
  return has_new_type;
}

void OfferedTypes::allow_reopens(engine::LaneGroup& lanes, const sharding::Sharding& sharding) const {
  for (const auto& [number, type] : types_) {
    const std::uint64_t definition = lanes.wanted_definition(*type);
    if (!type->is_local && definition != type->definition && sharding.may_reopen(number, definition))
      lanes.allow_reopen(*type, definition);
  }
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

std::shared_ptr<const engine::OpenType> OfferedTypes::find(sharding::TypeNumber type) const {
  const auto found = types_.find(type);
  return found == types_.end() ? nullptr : found->second;
}

std::shared_ptr<const engine::OpenType> OfferedTypes::find(sharding::TypeNumber type,
                                                           const sharding::TypeSpec& spec) const {
  const auto found = types_.find(type);
  return found == types_.end() || spec_of(*found->second) != spec ? nullptr : found->second;
}

bool OfferedTypes::differs(sharding::TypeNumber type, const sharding::TypeSpec& spec) const {
  const auto found = types_.find(type);
  return found != types_.end() && !spec_of(*found->second).routes_like(spec);
}

}  // namespace shoal::host_sharding
