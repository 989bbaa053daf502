#include "host/engine/context/shard_table.hpp"

#include <algorithm>
#include <utility>

namespace shoal::engine {

namespace {

// Returns a shard's share of the limit for all shards, or nullopt if there is no limit.
std::optional<std::uint32_t> active_max_of_shard(const TypePlan& plan) {
  if (plan.active_max == nullptr) return plan.policy.active_max;
  const std::uint32_t of_all = plan.active_max->load(std::memory_order_relaxed);
  if (of_all == 0) return std::nullopt;
  return std::max<std::uint32_t>(1, of_all / plan.placement->shard_count());
}

bool is_at_pressure_max(const Passivation& shard) { return shard.active() + 1 > shard.pressure_max(); }

// `share` is the shard's part of the type's limits, of which it gets the raise.
double scaled_pressure_max(const Passivation& shard, double factor, double share) {
  if (factor < 1) return std::min<double>(shard.pressure_max(), shard.active()) * factor;
  return shard.pressure_max() + (is_at_pressure_max(shard) ? share * (factor - 1) : 0);
}

// The entities' failures are forgotten wherever the shard opens next, as they are after a restart.
void unpark_all(LaneType& type, ShardId shard) {
  std::vector<std::string> ids;
  type.memory->failures.list_parked("", [&](std::string_view id, const FailureBudget::Parked&) {
    if (type.plan.placement->home(to_bytes(id)) == shard) ids.emplace_back(id);
    return true;
  });
  for (const std::string& id : ids) type.memory->unpark(id);
}

// The next policy may have no workers or breakers, and nothing would then update their gauges.
void forget_former_policy(LaneType& type, const TypePolicy& next) {
  SHOAL_ASSERT(type.readers.empty() && std::ranges::all_of(type.shards, std::logical_not<>()));
  type.memory->failures = FailureBudget(next.failure);
  type.memory->is_reopening = false;
  type.memory->was_reopened = true;
  if (type.plan.counters == nullptr) return;
  type.plan.counters->failing_workers = 0;
  type.plan.counters->open_breakers.publish({});
}

// A standalone host adds a type's shards before the lane has adopted the first rollout.
bool opens_before_fallback(const TypePlan& plan) {
  if (!plan.rollout || !plan.policy.needs_ready_module()) return false;
  const auto rollout = plan.rollout->current();
  return rollout && rollout->fallback && !rollout->fallback->is_ready();
}

void set_time(const Shard& shard, std::int64_t now_ns) {
  shard.requests().window().set_time(now_ns / ns_per_ms);
  if (shard.is_durable()) shard.journal()->asks().set_time(now_ns);
}

}  // namespace

void LaneType::wake(ShardId shard) const {
  if (wake_ms[shard.value] <= unused) return;
  wake_ms[shard.value] = unused;
  awake.insert(shard);
  if (shards[shard.value]->is_open()) set_time(*shards[shard.value], ticked_ns);
}

LaneType& ShardTable::add_type(TypePlan plan) {
  plan.policy.active_max = active_max_of_shard(plan);
  if (plan.policy.durability == Durability::none) plan.policy.remembered_starts_a_second = 0;
  const TypeNumber number = plan.type->number;
  LaneType* const former = types_.find(number);
  LaneType& type = former != nullptr ? *former : types_.add(number, {});
  if (former != nullptr) {
    forget_former_policy(type, plan.policy);
  } else {
    type.memory = std::make_unique<TypeMemory>(plan.policy, plan.counters);
    type.name =
        std::make_shared<const modules::NamedType>(modules::NamedType{plan.type->name, plan.type->log_name});
    type.memory->generations.follow({plan.type});
  }
  plan.type.reset();
  type.shards.resize(plan.placement->shard_count());
  type.wake_ms.resize(type.shards.size());
  type.plan = std::move(plan);
  type.memory->is_preparing = !is_prepared(type) || opens_before_fallback(type.plan);
  std::vector<std::uint64_t> stand_ins;
  for (ShardId shard{0}; type.plan.policy.has_local_workers() && shard.value < type.shards.size();
       ++shard.value)
    stand_ins.push_back(hash_of(Worker::stand_in_id_of(shard)));
  type.memory->generations.set_stand_ins(std::move(stand_ins));
  return type;
}

bool ShardTable::is_prepared(const LaneType& type) const {
  const Generations& generations = type.memory->generations;
  const bool awaits_fallback = generations.has_fallback() && !generations.fallback().is_ready();
  // A turn that emits to such a sink is retried, unless it is an `on_stop`.
  const bool retries_emits = type.plan.policy.durability != Durability::none && !generations.empty() &&
                             !generations.old_type().behaviour.takes_stops();
  return (shared_state_.are_sinks_open || (shared_state_.is_standalone && retries_emits)) &&
         (shared_state_.replicas == nullptr ||
          are_complete_for(*shared_state_.replicas, type.name->number)) &&
         (!type.plan.policy.needs_ready_module() || (generations.are_ready() && !awaits_fallback));
}

void ShardTable::follow_additions(TypeNumber type, const TypePolicy& policy) {
  LaneType* found = types_.find(type);
  if (found == nullptr) return;
  found->plan.policy.follow_additions(policy);
  found->for_each_with_readers([&policy](const Shard& shard) {
    shard.requests().window().set_longest_window_ms(policy.requests.longest_window_ms);
  });
}

std::unique_ptr<Shard> ShardTable::make(TypeNumber type, ShardId shard, std::unique_ptr<ShardJournal> journal,
                                        std::int64_t now_ns) {
  const LaneType& of = *types_.find(type);
  return std::make_unique<Shard>(Shard::Options{shard, type, of.name, of.plan.placement, of.plan.policy,
                                                of.memory.get(), &shared_state_, of.blocking.get(),
                                                std::move(journal), now_ns});
}

Shard& ShardTable::insert(std::unique_ptr<Shard> shard) {
  LaneType& type = *types_.find(shard->type_number());
  std::unique_ptr<Shard>& place = type.shards[shard->id().value];
  SHOAL_ASSERT(place == nullptr);
  type.wake_ms[shard->id().value] = LaneType::used;
  type.awake.insert(shard->id());
  place = std::move(shard);
  if (place->is_durable()) by_log_[place->journal()->log_shard()].shard = place.get();
  return *place;
}

Shard& ShardTable::add(TypeNumber type, ShardId shard, std::unique_ptr<ShardJournal> journal,
                       std::int64_t now_ns) {
  return insert(make(type, shard, std::move(journal), now_ns));
}

Shard& ShardTable::add_reader(TypeNumber type, ShardId shard, std::unique_ptr<ShardJournal> journal,
                              std::int64_t now_ns) {
  return *(types_.find(type)->readers[shard] = make(type, shard, std::move(journal), now_ns));
}

Shard& ShardTable::promote(TypeNumber type, ShardId shard) {
  Shard& promoted = insert(std::move(types_.find(type)->readers.extract(shard).mapped()));
  promoted.promote();
  return promoted;
}

void ShardTable::remove_reader(Shard& shard) {
  retire(std::move(types_.find(shard.type_number())->readers.extract(shard.id()).mapped()));
}

void ShardTable::retire(std::unique_ptr<Shard> shard) {
  shared_state_.lists.remove(*shard);
  shard->begin_stop(SHOAL_STOP_REASON_SHUTDOWN, [](const Input&) { SHOAL_ASSERT(false); });
  removed_.push_back(std::move(shard));
}

void ShardTable::free_removed(Turn& turn, const std::function<bool()>& may_go_on) {
  for (; !removed_.empty(); removed_.pop_front()) {
    if (!removed_.front()->stop_some(turn, may_go_on)) return;
    while (!removed_.front()->drop_some()) {
      if (!may_go_on()) return;
    }
    destroy(removed_.front());
  }
}

void ShardTable::destroy(std::unique_ptr<Shard>& shard) {
  shard->throw_away([](const Input&) { SHOAL_ASSERT(false); });
  shared_state_.lists.remove(*shard);
  shard.reset();
}

void ShardTable::destroy_removed(TypeNumber type) {
  for (std::unique_ptr<Shard>& shard : removed_) {
    if (shard->type_number() == type) destroy(shard);
  }
  std::erase(removed_, nullptr);
}

void ShardTable::destroy_unlisted() {
  for (LaneType& type : types_.values()) {
    while (!type.readers.empty()) remove_reader(*type.readers.begin()->second);
    destroy_removed(type.name->number);
  }
}

void ShardTable::remove(Shard& shard) {
  LaneType& type = *types_.find(shard.type_number());
  const auto is_in_shard = [&shard](const EntityRef& entity) {
    return entity.type == shard.type_number() && entity.shard == shard.id();
  };
  std::erase_if(shared_state_.ready, is_in_shard);
  std::erase_if(shared_state_.suspended_ready, is_in_shard);
  std::erase_if(shared_state_.suspended_timers,
                [&](const TimerQueue::Due& due) { return is_in_shard(due.payload.owner); });
  if (type.blocking != nullptr) type.blocking->forget(shard.id());
  unpark_all(type, shard.id());
  if (shard.is_durable()) by_log_.erase(shard.journal()->log_shard());
  type.awake.erase(shard.id());
  retire(std::move(type.shards[shard.id().value]));
}

void ShardTable::clear() {
  destroy_unlisted();
  types_ = {};
  by_log_.clear();
}

void ShardTable::apply_limits() {
  for (LaneType& type : types_.values()) {
    const auto limit = active_max_of_shard(type.plan);
    if (std::exchange(type.plan.policy.active_max, limit) == limit) continue;
    type.for_each_with_readers([limit](Shard& shard) { shard.passivation().set_active_max(limit); });
  }
}

ShedCandidates ShardTable::shed(const ShedCommand& command) {
  std::uint64_t shards = 0;
  for (const LaneType& type : types()) {
    if (type.plan.policy.is_shed) type.for_each_with_readers([&shards](const Shard&) { ++shards; });
  }
  ShedCandidates candidates;
  for (LaneType& type : types_.values()) {
    if (!type.plan.policy.is_shed) continue;
    double total = 0;
    double full = 0;
    type.for_each_with_readers([&](const Shard& shard) {
      total += shard.passivation().pressure_max();
      full += is_at_pressure_max(shard.passivation()) ? 1 : 0;
    });
    type.for_each_with_readers([&](Shard& shard) {
      Passivation& passivation = shard.passivation();
      std::optional<double> limit;
      if (command.factor)
        limit = scaled_pressure_max(passivation, *command.factor, total / std::max(full, 1.0));
      passivation.set_pressure_max(limit, command.floor_bytes / shards);
      candidates.entities += passivation.active();
      candidates.reusable_bytes += passivation.reusable_bytes();
    });
  }
  return candidates;
}

void ShardTable::expire_requests(std::int64_t now_ns) {
  constexpr std::size_t expired_at_once = 8 * 1024;
  for (LaneType& type : types_.values()) type.ticked_ns = now_ns;
  for_each_awake([now_ns](const Shard& shard) {
    if (!shard.is_open()) return;
    set_time(shard, now_ns);
    shard.requests().window().expire(expired_at_once);
  });
}

void ShardTable::expire_keys(std::int64_t unix_ms) const {
  for (const LaneType& type : types()) {
    if (type.plan.policy.durability == Durability::none) continue;
    type.for_each_awake_with_readers([unix_ms](Shard& shard) {
      const bool is_readable = shard.states().is_store_open() || !shard.states().ledger().has_store();
      if (is_readable && (shard.is_open() || shard.journal()->is_reading_ahead()))
        shard.journal()->tables().keys.expire(unix_ms);
    });
  }
}

void ShardTable::publish_loads() const {
  for (const LaneType& type : types()) {
    if (type.plan.loads == nullptr) continue;
    type.for_each_awake([&loads = *type.plan.loads](Shard& shard) {
      ShardLoad& load = loads[shard.id().value];
      count(load.work_ns, shard.work().take_ns());
      load.entities.store(shard.entity_count(), std::memory_order_relaxed);
      load.stored_entities.store(shard.stored_count(), std::memory_order_relaxed);
      load.memory_bytes.store(shard.memory_bytes(), std::memory_order_relaxed);
      load.log_bytes.store(shard.is_durable() ? shard.journal()->checkpoint().log_bytes() : 0,
                           std::memory_order_relaxed);
    });
  }
}

Shard* ShardTable::find(const journal::LogShard& shard) const {
  const auto found = by_log_.find(shard);
  return found == by_log_.end() ? nullptr : use(*found->second.shard);
}

}  // namespace shoal::engine
