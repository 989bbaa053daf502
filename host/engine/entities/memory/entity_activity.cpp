#include "host/engine/entities/memory/entity_activity.hpp"

#include <algorithm>
#include <chrono>

namespace shoal::engine {

EntityActivity::EntityActivity(const ShardContext& context)
    : context_(context), active_max_(context.policy.active_max) {
  const TypePolicy& policy = context.policy;
  if (policy.passivate_after) {
    const std::chrono::nanoseconds timeout = *policy.passivate_after;
    const std::int64_t ticks = (timeout.count() - 1) / IdleSweep::tick_ns + 1;
    idle_.emplace(static_cast<std::uint32_t>(std::min<std::int64_t>(ticks, INT32_MAX)),
                  IdleSweep::tick_of(context.now_ns));
  }
  if (active_max_) eviction_ = make_eviction(policy.eviction, *active_max_);
}

void EntityActivity::set_active_max(std::optional<std::uint32_t> limit, const ShardEntities& entities) {
  active_max_ = limit;
  if (!limit) return eviction_.reset();
  if (eviction_) {
    eviction_->set_limit(*limit);
  } else {
    eviction_ = make_eviction(context_.policy.eviction, *limit);
    entities.for_each([&](const Entity& entity) {
      const Attachment* attachment = entities.attachment_of(entity);
      const bool is_tracked =
          attachment == nullptr || (has_object(attachment->mode) && attachment->mode != EntityMode::stopping);
      if (is_tracked) eviction_->added(entity.block(), entity.hash());
      return true;
    });
  }
  note_over_limit();
}

}  // namespace shoal::engine
