#pragma once
// EntityActivity tracks how recently and how often a shard's entities received messages, in order to choose
// the entities to passivate. It covers the entities that are in memory and are not stopping.
//
// An instance is owned by the shard and used only on the shard's lane.

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "host/engine/entities/shard_context.hpp"
#include "host/engine/entities/shard_entities.hpp"
#include "host/engine/eviction/eviction.hpp"
#include "host/engine/eviction/idle_sweep.hpp"

namespace shoal::engine {

class EntityActivity {
 public:
  explicit EntityActivity(const ShardContext& context);

  void add(const Turn& turn, const Entity& entity) {
    if (idle_) idle_->added(entity.block(), IdleSweep::tick_of(turn.steady_now_ns()));
    if (eviction_) {
      eviction_->added(entity.block(), entity.hash());
      note_over_limit();
    }
    if (++size_ > pressure_max_) [[unlikely]] {
      owed_ += evictions_per_activation;
      note_over_limit();
    }
  }
  // Only messages count as activity. An entity that runs nothing but timers is idle.
  [[gnu::always_inline]] void touch(const Turn& turn, const Entity& entity) {
    entity.set_referenced();
    if (idle_) idle_->touched(entity.block(), IdleSweep::tick_of(turn.steady_now_ns()));
    if (eviction_) eviction_->touched(entity.block(), entity.hash());
  }
  // Prefetches what `touch` writes for the entity in the block.
  [[gnu::always_inline]] void prefetch(std::uint32_t block) const {
    if (idle_) idle_->prefetch(block);
  }
  void remove(const Entity& entity) {
    --size_;
    if (idle_) idle_->removed(entity.block());
    if (eviction_) eviction_->removed(entity.block());
  }

  std::uint32_t size() const { return size_; }
  // Returns the time of each entity's last message, or null if idle entities are not passivated.
  IdleSweep* idle() { return idle_ ? &*idle_ : nullptr; }

  const std::optional<std::uint32_t>& active_max() const { return active_max_; }
  // Changes or removes the limit on active entities. If there was no limit before, the existing `entities`
  // start without a usage history.
  void set_active_max(std::optional<std::uint32_t> limit, const ShardEntities& entities);
  // Returns the EntityTable block number of the entity to evict, or nullopt if the shard is within its limit.
  // Requires: there is a limit.
  std::optional<std::uint32_t> victim() const { return eviction_->victim(); }
  // The limit that memory pressure sets, in addition to `active_max`. UINT32_MAX means that there is none.
  std::uint32_t pressure_max() const { return pressure_max_; }
  void set_pressure_max(std::uint32_t limit) { pressure_max_ = limit; }
  // The evictions that are owed for the activations above that limit.
  std::uint32_t owed() const { return owed_; }
  void set_owed(std::uint32_t evictions) { owed_ = evictions; }

  // Adds the shard to the lane's work list `over_limit`, unless the shard is already listed.
  void note_over_limit() {
    if (!std::exchange(is_listed_, true)) context_.enlist(ShardList::over_limit);
  }
  // Called when the lane has removed the shard from the list `over_limit`.
  void unlisted() { is_listed_ = false; }

 private:
  // More than one, so that a shard approaches a lowered limit however fast its input is.
  static constexpr std::uint32_t evictions_per_activation = 2;

  std::optional<IdleSweep> idle_;
  std::unique_ptr<Eviction> eviction_;  // null if there is no limit
  const ShardContext& context_;
  std::optional<std::uint32_t> active_max_;
  std::uint32_t size_ = 0;
  std::uint32_t pressure_max_ = UINT32_MAX;
  std::uint32_t owed_ = 0;
  bool is_listed_ = false;
};

}  // namespace shoal::engine
