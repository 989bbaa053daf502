#include "host/engine/entities/replacement/shard_rollout.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/core.h>

#include "host/engine/messages/lane_clock.hpp"

namespace shoal::engine {

namespace {

// The cost of a step, in blocks that need no switch.
constexpr std::uint32_t step_cost_max = 512;
constexpr std::uint32_t switch_cost = 64;
constexpr std::size_t checkpoint_step_bytes = 2 * 1024;
constexpr std::uint32_t queued_switches_max = 64;
constexpr std::int64_t queue_pause_ns = 50 * ns_per_ms;
constexpr std::int64_t pass_pause_each_ns = 200;  // per block, before a pass that retries busy entities
// Stuck entities may change or stop, so they are retried. The more there are, the longer the pause.
constexpr std::int64_t retry_pause_ns = 2'000 * ns_per_ms;
constexpr std::int64_t retry_pause_each_ns = 1 * ns_per_ms;

}  // namespace

void ShardRollout::restart() {
  step_ = Step::begin;
  is_settled_ = false;
  stuck_active_ = stuck_stored_ = {};
}

void ShardRollout::begin_pass() {
  step_ = Step::entities;
  next_block_ = 0;
  has_busy_ = false;
  stuck_in_pass_ = {};
  needs_.switches.take_strays();
}

ShardRollout::Outcome ShardRollout::step(Turn& turn) {
  needs_.entities.free_empty_chunks();
  const std::int64_t now_ns = turn.steady_now_ns();
  switch (step_) {
    case Step::begin:
      if (!needs_.recovery.may_reread()) return Outcome::waits;
      if (needs_.unrecovered.needs_whole_log()) needs_.checkpoint.start_over();
      needs_.recovery.reread();
      resume_ns_ = 0;
      begin_pass();
      return Outcome::worked;
    case Step::entities:
      return visit_entities(turn);
    case Step::earlier_checkpoint:
    case Step::checkpoint:
      return write_checkpoint(turn);
    case Step::commit:
      if (needs_.context.journal->committed() < checkpoint_end_) return Outcome::waits;
      if (reloads_ == 0) reloads_ = needs_.reloads.wanted();
      return needs_.reloads.finished() < reloads_ ? Outcome::waits : become_idle(now_ns);
    case Step::idle:
      break;
  }
  const bool has_strays = needs_.switches.take_strays();
  if (stuck_active_.count + stuck_stored_.count == 0) {
    if (!has_strays) return Outcome::idles;
    is_settled_ = false;
  } else if (stuck_active_.count == 0 || now_ns < resume_ns_) {
    return Outcome::idles;
  }
  begin_pass();
  return Outcome::worked;
}

ShardRollout::Outcome ShardRollout::visit_entities(Turn& turn) {
  const std::int64_t now_ns = turn.steady_now_ns();
  // Switches that wait for the pool would delay the messages behind them.
  if (queued_ > 0 && !needs_.context.blocking->has_ready()) {
    queued_ = 0;
    if (next_block_ > 0) resume_ns_ = 0;
  }
  if (now_ns < resume_ns_) return Outcome::waits;
  if (queued_ >= queued_switches_max) queued_ = 0;
  const Generations& generations = needs_.context.generations();
  for (std::uint32_t cost = 0; cost < step_cost_max; ++cost, ++next_block_) {
    if (next_block_ >= needs_.entities.block_count()) return end_pass(now_ns);
    const Entity* entity = needs_.entities.in_block(next_block_);
    if (entity == nullptr) {
      if (generations.is_final()) needs_.entities.move_empty(next_block_, generations.side_of(0));
      continue;
    }
    const Attachment* attachment = needs_.entities.attachment_of(*entity);
    if (attachment != nullptr && attachment->is_switching) {
      has_busy_ = true;
    } else if (entity->side() != generations.side_of(entity->hash())) {
      visit(turn, next_block_);
      cost += switch_cost;
    }
  }
  if (queued_ >= queued_switches_max) resume_ns_ = now_ns + queue_pause_ns;
  return Outcome::worked;
}

// Requires: the block has an entity that is on the wrong side.
void ShardRollout::visit(Turn& turn, std::uint32_t block) {
  const ShardContext& context = needs_.context;
  Entity& entity = *needs_.entities.in_block(block);
  const Attachment* attachment = needs_.entities.attachment_of(entity);
  const EntityMode mode = attachment == nullptr ? EntityMode::running : attachment->mode;
  if (!has_object(mode) && !attachment->in_pool) {
    needs_.entities.move_empty(block, other_side(entity.side()));
  } else if (mode != EntityMode::running && mode != EntityMode::replaying) {
    has_busy_ = true;
  } else if (context.blocks()) {
    visit_on_thread(entity);
  } else {
    const WatchedTurn watch = context.watched(entity.id());
    const WatchedState access = context.watched_state(entity.id());
    context.begin(turn, SHOAL_PHASE_CONSTRUCT, entity);
    const Result<Entity*> switched = needs_.switches.switch_entity(turn, entity);
    if (switched) return;
    if (!context.generations().is_final() || !context.generations().resets())
      return stuck_in_pass_.add(entity.id(), switched.error().message);
    // The checkpoint marks a durable entity as unreadable, with the state that it leaves.
    if (context.journal) return needs_.life.unload(turn, entity);
    needs_.life.destroy_object(entity);
    needs_.life.end(entity);
  }
}

void ShardRollout::visit_on_thread(Entity& entity) {
  Attachment& attachment = *needs_.entities.attachment_of(entity);
  if (attachment.stuck_in == needs_.context.generations().attempt())
    return stuck_in_pass_.add(entity.id(), attachment.failure);
  attachment.is_switching = true;
  needs_.waiting.add_own(entity, SwitchTurn{});
  has_busy_ = true;
  ++queued_;
}

// The first checkpoint is written whatever is stuck, since it finds the stuck ones among the stored states.
ShardRollout::Outcome ShardRollout::end_pass(std::int64_t now_ns) {
  if (has_busy_) {
    resume_ns_ = now_ns + needs_.entities.block_count() * pass_pause_each_ns;
    begin_pass();
    return Outcome::waits;
  }
  stuck_active_ = std::move(stuck_in_pass_);
  const Generations& generations = needs_.context.generations();
  // Events would be applied by other code, but states that both generations store alike need no rewriting.
  const ShardContext& context = needs_.context;
  const bool needs_checkpoint =
      context.journal && generations.is_final() && !generations.is_standby() &&
      (context.policy.durability == Durability::events || !context.journal->checkpoint().is_large() ||
       !generations.store_alike() || needs_.unrecovered.needs_whole_log());
  if (!needs_checkpoint || (is_settled_ && stuck_active_.count > 0)) return become_idle(now_ns);
  step_ = Step::earlier_checkpoint;
  return Outcome::worked;
}

// Only a checkpoint that begins after the last switch proves that the other generation is not needed.
ShardRollout::Outcome ShardRollout::write_checkpoint(const Turn& turn) {
  if (needs_.unrecovered.needs_whole_log()) {
    stuck_stored_ = {};
    if (!needs_.context.generations().resets()) {
      stuck_stored_.add(
          "", fmt::format(
                  "shard {} can't write a checkpoint, because the state of entity {} cannot be read or saved",
                  needs_.context.id.value, needs_.unrecovered.checkpoint_blocker()));
    }
    return become_idle(turn.steady_now_ns());
  }
  // A checkpoint that cannot begin must not pass for one that has ended. The shard is about to be rebuilt.
  if (needs_.context.journal->store().has_failed()) return Outcome::waits;
  Checkpoint& checkpoint = needs_.context.journal->checkpoint();
  if (step_ == Step::earlier_checkpoint) {
    if (checkpoint.is_under_way())
      return needs_.checkpoint.write(checkpoint_step_bytes) ? Outcome::worked : Outcome::waits;
    if (!checkpoint.is_committed()) return Outcome::waits;
    checkpoint.request();
    stuck_in_pass_ = {};
    step_ = Step::checkpoint;
  }
  const EntityCheckpoint::Check check{turn, stuck_in_pass_};
  const bool has_written = needs_.checkpoint.write(checkpoint_step_bytes, &check);
  if (checkpoint.is_under_way()) return has_written ? Outcome::worked : Outcome::waits;
  stuck_stored_ = std::move(stuck_in_pass_);
  checkpoint_end_ = needs_.context.journal->appended();
  reloads_ = 0;
  step_ = Step::commit;
  return Outcome::worked;
}

// An entity that was made on the wrong generation meanwhile may have written to the log.
ShardRollout::Outcome ShardRollout::become_idle(std::int64_t now_ns) {
  if (stuck_active_.count + stuck_stored_.count == 0 && needs_.switches.take_strays()) {
    begin_pass();
    return Outcome::worked;
  }
  step_ = Step::idle;
  is_settled_ = true;
  resume_ns_ = now_ns + retry_pause_ns + static_cast<std::int64_t>(stuck_active_.count) * retry_pause_each_ns;
  return Outcome::worked;
}

void ShardRollout::report(RolloutProgress& progress) const {
  const std::uint64_t stuck = stuck_active_.count + stuck_stored_.count;
  if (!is_settled_ || (stuck == 0 && step_ != Step::idle)) {
    ++progress.switching_shards;
  } else if (stuck == 0) {
    progress.finished_shards.push_back(needs_.context.id);
  }
  progress.stuck_count += stuck;
  for (const StuckEntities* some : {&stuck_active_, &stuck_stored_}) progress.add_stuck(some->listed);
}

}  // namespace shoal::engine
