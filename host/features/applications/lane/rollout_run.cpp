#include "host/features/applications/lane/rollout_run.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include <fmt/core.h>

#include "host/engine/outputs/lane_checkpoints.hpp"

namespace shoal::engine {

namespace {

constexpr std::int64_t switch_slice_ns = 200'000;
constexpr std::int64_t pause_per_slice = 19;  // makes a slice 5 % of a busy lane's time
constexpr std::uint32_t slice_steps_max = 64;

// Returns the side of the generation that the rollout lacks, if it keeps the other one.
std::optional<Side> ending_side(const Generations& generations, const modules::Rollout& rollout) {
  if (!generations.are_two()) return std::nullopt;
  const Side kept = generations.shared(generations.old_side()) == rollout.old_type ? generations.old_side()
                                                                                   : generations.new_side();
  if (generations.shared(kept) == rollout.old_type &&
      generations.shared(other_side(kept)) == rollout.second())
    return std::nullopt;
  return other_side(kept);
}

// Returns the rollout that forces all entities off a generation. If that is on trial, it keeps its fallback.
modules::Rollout eviction_from(const Generations& generations, Side ending) {
  using modules::Rollout;
  const bool is_old = ending == generations.old_side();
  Rollout rollout{generations.shared(generations.old_side()), generations.shared(generations.new_side()),
                  is_old ? modules::full_share : 0, Rollout::Stage::switching, Rollout::OnStuck::reset};
  if (generations.has_fallback() && generations.is_on_trial(ending)) {
    rollout.trial = is_old ? Rollout::Trial::of_old : Rollout::Trial::of_new;
    rollout.fallback = generations.shared(other_side(ending));
  }
  return rollout;
}

// No input may reach a generation that is not ready. A type that is serving keeps its current rollout until
// then. Any other type adopts the next one, and its shards wait, also for the fallback.
bool defers(const LaneType& type, const modules::Rollout& next) {
  const bool awaits_fallback = next.fallback && !next.fallback->is_ready();
  if (!type.plan.policy.needs_ready_module() || (next.is_ready() && !awaits_fallback)) return false;
  if (std::ranges::all_of(type.shards, std::logical_not<>())) type.memory->is_preparing = true;
  return !type.memory->is_preparing && !next.is_ready();
}

RolloutProgress::Generation totals_of(const Generations::Usage& usage) {
  return {usage.entities, usage.turns, usage.failed_turns};
}

}  // namespace

void RolloutRun::roll_out(TypeNumber type, const std::shared_ptr<const modules::Rollout>& rollout,
                          std::uint64_t number) {
  const LaneType* found = ctx_.shards.find(type);
  if (found == nullptr) return;  // the lane has ended
  types_[type].pending.push_back({rollout, number});
  tick();
}

void RolloutRun::tick() {
  for (auto& [number, following] : types_) {
    const LaneType& type = *ctx_.shards.find(number);
    apply_pending(type, following);
    ctx_.is_switching = ctx_.is_switching || type.memory->generations.is_switching();
  }
  show();
}

void RolloutRun::apply_pending(const LaneType& type, Following& following) {
  Generations& generations = type.memory->generations;
  if (!following.pending.empty() && defers(type, *following.pending.back().rollout)) return;
  for (; !following.pending.empty(); following.pending.pop_front()) {
    const modules::Rollout& next = *following.pending.front().rollout;
    if (const std::optional<Side> ending = ending_side(generations, next)) {
      ctx_.shards.destroy_removed(type.name->number);
      const Generations::Usage& usage = generations.usage(*ending);
      if (usage.entities + usage.lent > 0) {
        if (std::exchange(following.is_evicting, true)) return;
        return apply(type, eviction_from(generations, *ending));
      }
      read_aheads_.vacate(type.name->number);
      type.for_each_shard([&](Shard& shard) { shard.remove_generation(*ending); });
      generations.follow({generations.shared(other_side(*ending))});
      following.is_evicting = false;
    }
    apply(type, next);
    following.number = following.pending.front().number;
  }
}

// Requires: the rollout has every generation that a shard has.
void RolloutRun::apply(const LaneType& type, const modules::Rollout& rollout) {
  Generations& generations = type.memory->generations;
  const bool had_two = generations.are_two();
  if (const auto& old_type = generations.shared(generations.old_side());
      old_type != rollout.old_type && old_type != rollout.new_type)
    read_aheads_.vacate(type.name->number);
  generations.follow(rollout);
  ctx_.turn.entity().type = nullptr;
  if (generations.empty()) return ctx_.catalogue.unload(type.name->number);
  const modules::EntityType& named = generations[generations.side_of(0)];
  type.for_each_with_readers([&](Shard& shard) {
    if (generations.are_two() && !had_two) shard.add_generation();
    shard.wakeups().follow_generations();
    if (shard.is_durable()) shard.journal()->set_module_version(named.module_version);
    if (generations.is_switching() || !generations.are_two()) shard.breaker().close();
    if (type.plan.policy.has_local_workers() && !generations.has_stand_ins()) shard.end_stand_in();
    shard.rollout().restart();
  });
  ctx_.catalogue.add(type.catalogue_entry());
  blocking_.share_catalogue();
}

bool RolloutRun::run_slice(LaneLoad load) {
  const std::int64_t began_ns = ctx_.steady_ns();
  if (load == LaneLoad::busy && began_ns < busy_slice_ns_) return false;
  outflow_.release();
  ctx_.begin_turns(began_ns);
  std::uint32_t steps_left = slice_steps_max;
  bool waits = false;
  for (const LaneType& type : ctx_.shards.types()) {
    if (!type.memory->generations.is_switching()) continue;
    type.for_each_shard([&](Shard& shard) {
      if (run_shard(shard, began_ns + switch_slice_ns, steps_left) != ShardRollout::Outcome::idles)
        waits = true;
    });
  }
  const bool has_worked = steps_left < slice_steps_max;
  if (has_worked) {
    outflow_.release();
    if (ctx_.log != nullptr) submit_appended(ctx_, CommitWait::caller);
  } else if (waits) {
    outflow_.backlog().write();  // for which a checkpoint may wait
  }
  const std::int64_t ended_ns = ctx_.steady_ns();
  busy_slice_ns_ = ended_ns + pause_per_slice * std::min(ended_ns - began_ns, 5 * switch_slice_ns);
  ctx_.is_switching = waits;
  if (!waits) show();
  return has_worked;
}

ShardRollout::Outcome RolloutRun::run_shard(Shard& shard, std::int64_t until_ns, std::uint32_t& steps_left) {
  using Outcome = ShardRollout::Outcome;
  const Blockers blocked = shard.blockers<Work::rollout>();
  if (!blocked.without({Blocker::crash_verdict}).empty() || ctx_.is_draining()) {
    if (shard.rollout().writes_checkpoint()) shard.rollout().restart();
    return Outcome::idles;
  }
  if (!blocked.empty()) return Outcome::idles;
  for (; steps_left > 0; --steps_left) {
    if (shard.rollout().writes_checkpoint() && (!ctx_.log->has_capacity() || outflow_.backlog().is_full()))
      return Outcome::waits;
    const CrashGuard::Progress before = shard.rollout().reached();
    const Outcome outcome = shard.rollout().step(ctx_.turn);
    // The old generation's crashes must stop holding the shard before the switch is reported as finished.
    if (shard.rollout().reached() != before) shard.follow_crashes();
    if (outcome != Outcome::worked) return outcome;
    if (ctx_.steady_ns() >= until_ns) steps_left = 1;
  }
  return Outcome::worked;
}

void RolloutRun::show() {
  for (const auto& [number, following] : types_) {
    const LaneType& type = *ctx_.shards.find(number);
    if (type.plan.rollout && following.pending.empty())
      type.plan.rollout->show(ctx_.options.index, following.number, progress_of(type));
  }
}

// In a cluster a shard without its log moves on, and is finished by its next home.
RolloutProgress RolloutRun::progress_of(const LaneType& type) const {
  Generations& generations = type.memory->generations;
  RolloutProgress progress;
  progress.old_type = totals_of(generations.usage(generations.old_side()));
  progress.new_type = totals_of(generations.usage(generations.new_side()));
  progress.evidence = generations.evidence();
  if (!generations.is_switching() || generations.is_standby()) return progress;
  type.for_each_shard([&](Shard& shard) {
    if (ctx_.options.hosts != nullptr || !shard.is_durable() || !shard.journal()->is_given_up())
      return shard.rollout().report(progress);
    if (generations.resets()) return progress.finished_shards.push_back(shard.id());
    ++progress.stuck_count;
    const std::string cause = ctx_.counters.shard_failures.reason(shard.journal()->log_shard());
    progress.add_stuck({{"", fmt::format("shard {} is closed: {}", shard.id().value, cause)}});
  });
  return progress;
}

}  // namespace shoal::engine
