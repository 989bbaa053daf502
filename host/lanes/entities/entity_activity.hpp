#pragma once
// EntityActivity: tracks how recently and how often a shard's entities received messages, to choose which
// ones to passivate.
//
// Owned by the shard and used only on its lane. It covers the entities that have an object and are not
// stopping.

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "host/lanes/entities/shard_context.hpp"
#include "host/lanes/entities/shard_entities.hpp"
#include "host/lanes/eviction/eviction.hpp"
#include "host/lanes/eviction/idle_sweep.hpp"

namespace shoal::lanes {

class EntityActivity {
 public:
  explicit EntityActivity(const ShardContext& context);

  void add(const Turn& turn, const Entity& entity) {
    if (idle_) idle_->added(entity.block(), IdleSweep::tick_of(turn.steady_now_ns()));
    if (eviction_) {
      eviction_->added(entity.block(), entity.hash());
      note_over_limit();
    }
  }
  // Only messages are activity: an entity that runs nothing but timers is idle.
  [[gnu::always_inline]] void touch(const Turn& turn, const Entity& entity) {
    if (idle_) idle_->touched(entity.block(), IdleSweep::tick_of(turn.steady_now_ns()));
    if (eviction_) eviction_->touched(entity.block(), entity.hash());
  }
  void remove(const Entity& entity) {
    if (idle_) idle_->removed(entity.block());
    if (eviction_) eviction_->removed(entity.block());
  }

  // The times of the last messages. Null if idle entities are neither passivated nor shed.
  IdleSweep* idle() { return idle_ ? &*idle_ : nullptr; }

  const std::optional<std::uint32_t>& active_max() const { return active_max_; }
  // Changes or removes the limit. A first limit starts without a usage history for `entities`.
  void set_active_max(std::optional<std::uint32_t> limit, const ShardEntities& entities);
  // Returns the block of the entity to evict, or nullopt within the limit. Requires: there is a limit.
  std::optional<std::uint32_t> victim() const { return eviction_->victim(); }
  // Adds the shard to the list `over_limit`, unless it is already there.
  void note_over_limit() {
    if (!std::exchange(is_listed_, true)) context_.enlist(ShardList::over_limit);
  }
  // Called when the lane has removed the shard from that list.
  void unlisted() { is_listed_ = false; }

 private:
  std::optional<IdleSweep> idle_;
  std::unique_ptr<Eviction> eviction_;  // null: there is no limit
  const ShardContext& context_;
  std::optional<std::uint32_t> active_max_;
  bool is_listed_ = false;
};

}  // namespace shoal::lanes
