#pragma once
// ShardTable owns the entity types and shards of one lane, and only that lane uses it. Removing a shard also
// removes the shard from every list that refers to it.

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

#include "host/engine/context/type_rollout.hpp"
#include "host/engine/counters/read_ahead_status.hpp"
#include "host/engine/entities/memory/shed_command.hpp"
#include "host/engine/entities/shard.hpp"
#include "host/engine/messages/envelope.hpp"
#include "host/modules/number_map.hpp"
#include "journal/ids.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

// The description of an entity type that every lane receives.
struct TypePlan {
  std::shared_ptr<Placement> placement;  // shared by all lanes
  // The type as defined by its first module version. The pointer is reset once the lane has added the type.
  std::shared_ptr<const modules::EntityType> type;
  TypePolicy policy;
  std::shared_ptr<TypeCounters> counters{};  // this lane's counters; may be null
  // The limit of active entities over all of the type's shards on this host, or 0 for no limit. The value may
  // change at any time. If the pointer is null, the policy's limit applies.
  std::shared_ptr<const std::atomic<std::uint32_t>> active_max{};
  std::shared_ptr<BlockingPool> pool{};  // set only for a blocking type
  std::shared_ptr<ShardLoads> loads{};   // shared by all lanes; null if load is not measured
  // Receives the lane's progress in a module replacement. The pointer may be null.
  std::shared_ptr<TypeRollout> rollout{};
};

// One lane's state for an entity type.
struct LaneType {
  // Requires: a module version is loaded for the type.
  Catalogue::Entry catalogue_entry() const {
    return {memory->generations.shared_known(), plan.placement, plan.policy.durability != Durability::none,
            true};
  }
  // Returns null if the shard is not on this lane. Otherwise the shard counts as used, and so is awake.
  Shard* find(ShardId shard) const {
    if (shard.value >= shards.size() || shards[shard.value] == nullptr) return nullptr;
    if (wake_ms[shard.value] > unused) [[unlikely]]
      wake(shard);
    wake_ms[shard.value] = used;
    return shards[shard.value].get();
  }
  // Does nothing unless the shard is asleep.
  void wake(ShardId shard) const;
  // Calls `visit(Shard&)` for each of the type's shards on this lane, and uses them like `find`.
  template <class Visit>
  void for_each_shard(Visit&& visit) const {
    for (ShardId id{0}; id.value < shards.size(); ++id.value) {
      if (Shard* shard = find(id)) visit(*shard);
    }
  }
  // Calls `visit(Shard&)` for those shards, and for the ones that the lane reads ahead.
  template <class Visit>
  void for_each_with_readers(Visit&& visit) const {
    for_each_shard(visit);
    for (const auto& [shard, reader] : readers) visit(*reader);
  }
  // These two functions are for periodic work. They skip the shards that are asleep, and use none.
  template <class Visit>
  void for_each_awake(Visit&& visit) const {
    for (const ShardId id : awake) visit(*shards[id.value]);
  }
  template <class Visit>
  void for_each_awake_with_readers(Visit&& visit) const {
    for_each_awake(visit);
    for (const auto& [shard, reader] : readers) visit(*reader);
  }

  std::shared_ptr<const modules::NamedType> name;
  TypePlan plan;
  std::unique_ptr<TypeMemory> memory;
  std::unique_ptr<BlockingPort> blocking;  // set for a blocking type
  // The shards, indexed by shard number. An entry is null if that shard is not on this lane.
  std::vector<std::unique_ptr<Shard>> shards;
  std::map<ShardId, std::unique_ptr<Shard>> readers;  // see ReadAheads
  // When each sleeping shard wakes, in Unix time. For the others, whether they were used since the last tick.
  static constexpr std::int64_t used = -1;
  static constexpr std::int64_t unused = 0;
  mutable std::vector<std::int64_t> wake_ms;
  mutable std::set<ShardId> awake;
  std::int64_t ticked_ns = 0;  // the time that the last tick has passed to the shards that were awake
};

class ShardTable {
 public:
  // Whether the lane's LaneLog still holds a claim (ownership) for the shard. It may do so even after the
  // shard has given up its log.
  enum class InLog : std::uint8_t { no, claimed, closing };
  // A durable shard, with the lane's bookkeeping for claiming and releasing its log.
  struct Durable {
    Shard* shard = nullptr;
    std::uint32_t claims_failed = 0;  // failed claims since the shard was last open
    std::int64_t claim_at_ns = 0;     // when to retry, if the shard is on the list `to_claim`
    std::uint32_t state_version = 0;  // the log's state format version, as last reported to the cluster
    InLog in_log = InLog::no;
    bool is_taken = false;         // another host has, or will get, the log, so the shard is about to close
    bool is_store_closed = false;  // the closing shard no longer writes to the state store
    bool is_damaged = false;       // the shard failed to open because of its log's contents
    StoppedReaders readers{};      // the claim waits for them
    // `publish_shard_waits` uses these fields to detect a stalled shard. `storage_progress` changes whenever
    // storage makes progress, and is empty unless the shard waits for storage. `waited_ticks` counts the
    // lane's periodic ticks without such a change, and `starved_ticks` those spent waiting for Kafka records.
    std::optional<std::uint64_t> storage_progress{};
    std::uint32_t waited_ticks = 0;
    std::uint32_t starved_ticks = 0;
  };
  using ByLog = std::unordered_map<journal::LogShard, Durable>;

  // `shared_state` has the work lists that refer to the shards.
  explicit ShardTable(ShardSharedState& shared_state) : shared_state_(shared_state) {}
  ~ShardTable() { destroy_unlisted(); }
  ShardTable(const ShardTable&) = delete;
  ShardTable& operator=(const ShardTable&) = delete;

  // Adds a type, or replaces its plan. It then keeps its generations. The reference is valid until the next
  // type is added. Requires: the lane has no shard of the type, not even a removed one or a reader.
  LaneType& add_type(TypePlan plan);
  // Whether the replicas that the type reads are complete, and its module is ready if it has to be.
  bool is_prepared(const LaneType& type) const;
  // See TypePolicy::follow_additions. Does nothing if the type was not added.
  void follow_additions(TypeNumber type, const TypePolicy& policy);
  // Creates a shard. `journal` is set for a durable type.
  // Requires: the type was added, and the shard is not on this lane yet.
  Shard& add(TypeNumber type, ShardId shard, std::unique_ptr<ShardJournal> journal, std::int64_t now_ns);
  // Like `add`, for a shard that is read ahead. Only `for_each_with_readers` visits it, until `promote`.
  Shard& add_reader(TypeNumber type, ShardId shard, std::unique_ptr<ShardJournal> journal,
                    std::int64_t now_ns);
  Shard& promote(TypeNumber type, ShardId shard);
  // These two functions leave the shard's memory to `free_removed`. Requires: the shard's log is not open,
  // and none of its entities has a timer or a queued message.
  void remove(Shard& shard);
  void remove_reader(Shard& shard);
  bool has_removed() const { return !removed_.empty(); }
  void free_removed(Turn& turn, const std::function<bool()>& may_go_on);
  // Frees the type's removed shards at once, so that none of their objects outlives its module.
  void destroy_removed(TypeNumber type);
  void clear();
  // Divides each changed limit of active entities among the type's shards.
  void apply_limits();
  // Changes the limits that memory pressure sets. A cut applies to all shards. A raise goes in equal parts to
  // a type's shards that have reached their limits, so that memory moves from idle shards to busy ones.
  ShedCandidates shed(const ShedCommand& command);
  // Passes the current time to each open shard's request deduplication and open asks, and frees some stored
  // request outcomes that have expired.
  void expire_requests(std::int64_t now_ns);
  // Deletes some of the expired StoredKeys, also those of shards that are read ahead.
  void expire_keys(std::int64_t unix_ms) const;
  // Publishes each shard's load to other threads, if load is measured.
  void publish_loads() const;

  // Returns null if the type or shard is not on this lane.
  const LaneType* find(TypeNumber type) const { return types_.find(type); }
  Shard* find(TypeNumber type, ShardId shard) const {
    const LaneType* found = find(type);
    return found == nullptr ? nullptr : found->find(shard);
  }
  Shard* find(const journal::LogShard& shard) const;
  // Requires: the shard is on this lane.
  Shard& at(const EntityRef& entity) const {
    Shard* shard = find(entity.type, entity.shard);
    SHOAL_ASSERT(shard != nullptr);
    return *shard;
  }
  Shard& at(const journal::LogShard& shard) const { return *use(*by_log_.at(shard).shard); }
  // Whoever has kept a pointer to a shard calls this before it gives the shard work. See LaneType::find.
  Shard* use(const Shard& shard) const { return find(shard.type_number(), shard.id()); }

  const std::vector<LaneType>& types() const { return types_.values(); }
  template <class Visit>
  void for_each(Visit&& visit) const {
    for (const LaneType& type : types()) type.for_each_shard(visit);
  }
  template <class Visit>
  void for_each_awake_durable(Visit&& visit) const {
    for (const LaneType& type : types()) {
      if (type.plan.policy.durability != Durability::none) type.for_each_awake(visit);
    }
  }
  template <class Visit>
  void for_each_awake(Visit&& visit) const {
    for (const LaneType& type : types()) type.for_each_awake(visit);
  }
  ByLog& durable() { return by_log_; }
  // Requires: the shard is durable.
  Durable& durable(const Shard& shard) { return by_log_.at(shard.journal()->log_shard()); }

 private:
  std::unique_ptr<Shard> make(TypeNumber type, ShardId shard, std::unique_ptr<ShardJournal> journal,
                              std::int64_t now_ns);
  Shard& insert(std::unique_ptr<Shard> shard);
  void retire(std::unique_ptr<Shard> shard);
  void destroy(std::unique_ptr<Shard>& shard);
  void destroy_unlisted();

  ShardSharedState& shared_state_;
  modules::NumberMap<TypeNumber, LaneType> types_;
  ByLog by_log_;
  std::deque<std::unique_ptr<Shard>> removed_;
};

}  // namespace shoal::engine
