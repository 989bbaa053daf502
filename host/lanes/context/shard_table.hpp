#pragma once
// ShardTable: the types and shards of a lane. It owns them, and knows every list in which a shard stands: a
// shard that is removed stands nowhere.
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

// An entity type as every lane gets it.
struct TypePlan {
  std::shared_ptr<Placement> placement;             // which all lanes share
  std::shared_ptr<const modules::EntityType> type;  // its first generation; null once the lane has the type
  TypePolicy policy;
  std::shared_ptr<TypeCounters> counters{};  // of this lane; null: nobody looks at them
  // How many entities may be active in all shards of the host, 0: any number. It may change at any time.
  // Null: what the policy says counts.
  std::shared_ptr<const std::atomic<std::uint32_t>> active_max{};
  std::shared_ptr<BlockingPool> pool{};    // of a type that blocks, and of no other
  std::shared_ptr<ShardLoads> loads{};     // which all lanes share; null: nothing is measured
  std::shared_ptr<TypeRollout> rollout{};  // where the lane shows its progress; null: nobody looks
};

// An entity type as one lane has it.
struct LaneType {
  // Requires: it has a generation.
  Catalogue::Entry catalogue_entry() const {
    return {memory->generations.shared_known(), plan.placement, plan.policy.durability != Durability::none,
            true};
  }
  // Null where it is not on this lane.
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
  std::unique_ptr<BlockingPort> blocking;      // of a type that blocks
  std::vector<std::unique_ptr<Shard>> shards;  // by number; null: not on this lane
};

class ShardTable {
 public:
  // The shard as the lane's log sees it. A shard that has given its log up may still be claimed there.
  enum class InLog : std::uint8_t { no, claimed, closing };
  // A durable shard, with what its lane keeps for it while it does not have its log.
  struct Durable {
    Shard* shard = nullptr;
    std::uint32_t claims_failed = 0;  // since it was open
    std::int64_t claim_at_ns = 0;     // where it stands in `to_claim`
    std::uint32_t state_version = 0;  // of its log, as the cluster was told last
    InLog in_log = InLog::no;
    bool is_closing = false;       // its log is given back, and not claimed again
    bool is_taken = false;         // in a cluster, by another host or for one: it is about to close
    bool is_store_closed = false;  // then: nothing of it is written to the state store any more
  };
  using ByLog = std::unordered_map<journal::LogShard, Durable>;

  // `shared_state` has the lists in which the shards stand.
  explicit ShardTable(ShardSharedState& shared_state) : shared_state_(shared_state) {}

  // The reference lives until the next type is added. Requires: it was not added before.
  LaneType& add_type(TypePlan plan);
  // Makes a shard. `journal`: of a durable type. Requires: its type was added, and the shard is not here.
  Shard& add(TypeNumber type, ShardId shard, std::unique_ptr<ShardJournal> journal, std::int64_t now_ns);
  // The shard is gone afterwards. Requires: it has no entity.
  void remove(const Shard& shard);
  void clear();
  // Gives each shard its part of its type's limit of active entities, where that has changed.
  void apply_limits();
  // Advances the time of each open shard's requests and asks, and frees some outcomes that have expired.
  void expire_requests(std::int64_t now_ns) const;
  // Shows other threads what each shard takes, where that is measured.
  void show_loads() const;

  // Null where it is not on this lane.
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

  // The shards whose entities may leave memory for want of it, and the walk that goes through them.
  std::vector<Shard*> sheddable() const;
  Shedding& shedding() { return shedding_; }

 private:
  ShardSharedState& shared_state_;
  modules::NumberMap<TypeNumber, LaneType> types_;
  ByLog by_log_;
  Shedding shedding_;
};

}  // namespace shoal::lanes
