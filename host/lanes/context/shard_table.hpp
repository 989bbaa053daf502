#pragma once
// ShardTable: owns the types and shards of a lane. Removing a shard also removes it from every list that
// refers to it.
//
// Used by one lane.

#include <atomic>
#include <cstdint>
#include <memory>
#include <unordered_map>
#include <vector>

#include "host/lanes/context/type_rollout.hpp"
#include "host/lanes/entities/shard.hpp"
#include "host/lanes/entities/shedding.hpp"
#include "host/lanes/messages/envelope.hpp"
#include "host/modules/number_map.hpp"
#include "journal/ids.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::lanes {

// The description of an entity type that every lane receives.
struct TypePlan {
  std::shared_ptr<Placement> placement;             // shared by all lanes
  std::shared_ptr<const modules::EntityType> type;  // its first generation; null once the lane has the type
  TypePolicy policy;
  std::shared_ptr<TypeCounters> counters{};  // for this lane; may be null
  // The limit of active entities over all of the host's shards; 0: no limit. It may change at any time. If
  // null, the policy's limit applies.
  std::shared_ptr<const std::atomic<std::uint32_t>> active_max{};
  std::shared_ptr<BlockingPool> pool{};    // set only for a blocking type
  std::shared_ptr<ShardLoads> loads{};     // shared by all lanes; null: nothing is measured
  std::shared_ptr<TypeRollout> rollout{};  // receives the lane's progress; may be null
};

// One lane's state for an entity type.
struct LaneType {
  // Requires: it has a generation.
  Catalogue::Entry catalogue_entry() const {
    return {memory->generations.shared_known(), plan.placement, plan.policy.durability != Durability::none,
            true};
  }
  // Returns null if the shard is not on this lane.
  Shard* find(ShardId shard) const {
    return shard.value < shards.size() ? shards[shard.value].get() : nullptr;
  }
  // Calls `visit(Shard&)` for each of its shards on this lane.
  template <class Visit>
  void for_each_shard(Visit&& visit) const {
    for (const auto& shard : shards) {
      if (shard != nullptr) visit(*shard);
    }
  }

  std::shared_ptr<const modules::NamedType> name;
  TypePlan plan;
  std::unique_ptr<TypeMemory> memory;
  std::unique_ptr<BlockingPort> blocking;      // set for a blocking type
  std::vector<std::unique_ptr<Shard>> shards;  // by number; null: not on this lane
};

class ShardTable {
 public:
  // The shard's state in the lane's log. A shard that has given its log up may still be claimed there.
  enum class InLog : std::uint8_t { no, claimed, closing };
  // A durable shard, with the lane's bookkeeping for claiming and releasing its log.
  struct Durable {
    Shard* shard = nullptr;
    std::uint32_t claims_failed = 0;  // since it was last open
    std::int64_t claim_at_ns = 0;     // when to retry, if it is in `to_claim`
    std::uint32_t state_version = 0;  // of its log, as last reported to the cluster
    InLog in_log = InLog::no;
    bool is_closing = false;       // its log is being released, and will not be claimed again
    bool is_taken = false;         // another host has, or is to get, its log; it is about to close
    bool is_store_closed = false;  // while closing: it no longer writes to the state store
  };
  using ByLog = std::unordered_map<journal::LogShard, Durable>;

  // `shared_state` has the work lists that refer to the shards.
  explicit ShardTable(ShardSharedState& shared_state) : shared_state_(shared_state) {}

  // The reference is valid until the next type is added. Requires: the type was not added before.
  LaneType& add_type(TypePlan plan);
  // Creates a shard. `journal` is set for a durable type. Requires: its type was added, and the shard is not
  // here.
  Shard& add(TypeNumber type, ShardId shard, std::unique_ptr<ShardJournal> journal, std::int64_t now_ns);
  // Destroys the shard. Requires: it has no entity.
  void remove(const Shard& shard);
  void clear();
  // Divides each changed limit of active entities among the type's shards.
  void apply_limits();
  // Advances the time of each open shard's requests and asks, and frees some outcomes that have expired.
  void expire_requests(std::int64_t now_ns) const;
  // Publishes each shard's load to other threads, if it is measured.
  void show_loads() const;

  // Returns null if it is not on this lane.
  const LaneType* find(TypeNumber type) const { return types_.find(type); }
  Shard* find(TypeNumber type, ShardId shard) const {
    const LaneType* found = find(type);
    return found == nullptr ? nullptr : found->find(shard);
  }
  Shard* find(const journal::LogShard& shard) const;
  // Requires: it is here.
  Shard& at(const EntityRef& entity) const {
    Shard* shard = find(entity.type, entity.shard);
    SHOAL_ASSERT(shard != nullptr);
    return *shard;
  }
  Shard& at(const journal::LogShard& shard) const { return *by_log_.at(shard).shard; }

  const std::vector<LaneType>& types() const { return types_.values(); }
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (const LaneType& type : types()) type.for_each_shard(visit);
  }
  ByLog& durable() { return by_log_; }
  // Requires: it is durable.
  Durable& durable(const Shard& shard) { return by_log_.at(shard.journal()->log_shard()); }

  // The shards whose entities may be passivated under memory pressure, and the component that does so.
  std::vector<Shard*> sheddable() const;
  Shedding& shedding() { return shedding_; }

 private:
  ShardSharedState& shared_state_;
  modules::NumberMap<TypeNumber, LaneType> types_;
  ByLog by_log_;
  Shedding shedding_;
};

}  // namespace shoal::lanes
