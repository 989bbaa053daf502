#pragma once
// TypeDirectory is the host's catalogue of entity types. For each type that is open (runs on this host), it
// also has the counters and threads. The host's control code writes the directory, and any thread may read
// it, under one mutex. An OpenType is immutable, and stays until its type is reopened.

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/engine/context/type_rollout.hpp"
#include "host/engine/counters/counters.hpp"
#include "host/engine/entities/type_policy.hpp"
#include "host/engine/group/turn_watchdog.hpp"
#include "host/engine/turns/catalogue.hpp"
#include "host/modules/registry.hpp"

namespace shoal::engine {

class BlockingPool;

struct OpenType {
  // The type as senders currently see it.
  Catalogue::Entry known() const {
    return {rollout->known(), placement, durability != Durability::none, true};
  }

  std::string name;
  TypeNumber number;
  std::uint32_t shard_count = 0;
  std::shared_ptr<Placement> placement;  // maps ids to shards
  std::string partitioner;               // the text of a detail::ShardFunction; always set in a cluster
  Durability durability = Durability::none;
  std::uint64_t definition = 0;    // see config::Application::definition_of
  bool is_local = false;           // all shards are on this host, and the cluster does not know of them
  bool needs_ready_module = true;  // see TypePolicy
  bool is_shed = false;            // likewise
  // Which module versions run the type's entities, and how far a switch between versions has progressed.
  std::shared_ptr<TypeRollout> rollout;
  std::vector<std::shared_ptr<TypeCounters>> counters;     // one for each lane
  std::shared_ptr<std::atomic<std::uint32_t>> active_max;  // the limit of active entities; 0 means no limit
  std::shared_ptr<ShardLoads> loads;                       // what each shard costs
  RequestWindow::Options requests;              // the budget that the shards' request windows share
  std::shared_ptr<const RowBudget> row_budget;  // null for no limit
  // These two members are set only for a blocking type.
  std::shared_ptr<BlockingPool> pool;
  std::unique_ptr<TurnWatchdog> watchdog;

  // Sums a counter over all lanes.
  std::uint64_t sum(std::atomic<std::uint64_t> TypeCounters::*counter) const {
    std::uint64_t sum = 0;
    for (const auto& of_lane : counters) sum += (of_lane.get()->*counter).load(std::memory_order_relaxed);
    return sum;
  }
};

class TypeDirectory {
 public:
  // Returns what a sender needs to know about a type, whether or not the type's module is loaded on this
  // host.
  std::optional<Catalogue::Entry> known(std::string_view name) const {
    const std::lock_guard lock(mutex_);
    const Catalogue::Entry* foreign = catalogue_.find(name);
    const auto open = types_.find(name);
    if (open != types_.end() && (foreign == nullptr || open->second->rollout->current()->old_type))
      return open->second->known();
    return foreign == nullptr ? std::nullopt : std::optional(*foreign);
  }
  // Returns an empty name for an unknown type.
  std::string name_of(TypeNumber number) const {
    const std::lock_guard lock(mutex_);
    for (const auto& [name, type] : types_) {
      if (type->number == number) return name;
    }
    const Catalogue::Entry* foreign = catalogue_.find(number);
    return foreign == nullptr ? "" : foreign->type->name;
  }
  // Returns null if no type of this name is open.
  std::shared_ptr<const OpenType> find(std::string_view name) const {
    const std::lock_guard lock(mutex_);
    const auto found = types_.find(name);
    return found == types_.end() ? nullptr : found->second;
  }

  // Requires: the lanes already know the type (LaneGroup::make_known).
  void add(const Catalogue::Entry& type) {
    const std::lock_guard lock(mutex_);
    catalogue_.add(type);
  }
  // Does nothing if a type of this name is open.
  void add(std::shared_ptr<const OpenType> type) {
    const std::lock_guard lock(mutex_);
    types_.emplace(type->name, std::move(type));
  }
  // Called when a type has been reopened.
  void replace(const std::shared_ptr<const OpenType>& type) {
    const std::lock_guard lock(mutex_);
    types_[type->name] = type;
  }

  std::vector<std::shared_ptr<const OpenType>> all() const {
    const std::lock_guard lock(mutex_);
    std::vector<std::shared_ptr<const OpenType>> types;
    types.reserve(types_.size());
    for (const auto& [name, type] : types_) types.push_back(type);
    return types;
  }

 private:
  mutable std::mutex mutex_;
  Catalogue catalogue_;
  std::map<std::string, std::shared_ptr<const OpenType>, std::less<>> types_;
};

}  // namespace shoal::engine
