#include "host/engine/inputs/ready_run.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

namespace shoal::engine {

namespace {

constexpr std::size_t timers_at_once = 256;
// These turns share one commit, which matters when each has waited for a read from the state store.
constexpr std::size_t ready_at_once = 1'024;
constexpr std::uint32_t eviction_tries_at_once = 4'096;
constexpr std::size_t shed_at_once = 1'024;  // in addition to what activations owe

}  // namespace

void ReadyRun::resume_if_leased() {
  if (ctx_.lease.has_expired(ctx_.steady_ns(), ctx_.options.clock)) return;
  ctx_.shared_state.is_lease_expired = false;
  for (const EntityRef& ready : std::exchange(ctx_.shared_state.suspended_ready, {})) {
    if (const auto& port = ctx_.shards.find(ready.type)->blocking) {
      port->add_ready(ready);
    } else {
      ctx_.shared_state.ready.push_back(ready);
    }
  }
  messages_.take_up_waiting();
}

std::optional<TimerQueue::Due> ReadyRun::next_timer(std::int64_t now_ns) {
  ShardSharedState& shared = ctx_.shared_state;
  if (shared.suspended_timers.empty() || shared.is_lease_expired) return shared.timers.pop_due(now_ns);
  const TimerQueue::Due due = shared.suspended_timers.front();
  shared.suspended_timers.pop_front();
  return due;
}

bool ReadyRun::run_timers() {
  const std::int64_t now_ns = ctx_.steady_ns();
  std::size_t ran = 0;
  while (ran < timers_at_once && (ran == 0 || !ctx_.slice.ends_with_turn())) {
    const auto due = next_timer(now_ns);
    if (!due) break;
    if (ran++ == 0) ctx_.begin_slice(now_ns);
    const EntityRef& owner = due->payload.owner;
    if (owner.incarnation == 0) {
      messages_.replies().expire(static_cast<std::uint32_t>(due->payload.owner_timer), due->id);
      continue;
    }
    Shard& shard = ctx_.shards.at(owner);
    // A worker that keeps itself busy would never let the lane drain.
    if (shard.worker() != nullptr && ctx_.is_draining()) continue;
    if (shard.is_suspended()) {
      ctx_.shared_state.suspended_timers.push_back(*due);
      continue;
    }
    const MeasuredTurn measured = ctx_.measured(shard);
    outflow_.messages().settle_own(shard, shard.own_turns().run_timer(ctx_.turn, *due));
  }
  if (ran == 0) return false;
  outflow_.release();
  return true;
}

bool ReadyRun::run_ready() {
  const bool evicts = evict();
  bool ran = false;
  for (std::size_t i = 0; i < ready_at_once && !ctx_.shared_state.ready.empty(); ++i) {
    if (outflow_.must_release() || (ran && ctx_.slice.is_over())) break;
    if (!ran) ctx_.begin_slice(ctx_.steady_ns());
    ran = true;
    const EntityRef ready = ctx_.shared_state.ready.front();
    ctx_.shared_state.ready.pop_front();
    if (unfinished_ > 0) --unfinished_;
    run_mailbox(ready);
  }
  if (messages_.slow().is_held() && (unfinished_ == 0 || ctx_.shared_state.ready.empty()))
    messages_.slow().release();
  if (!ran) return evicts;
  outflow_.release();
  return true;
}

void ReadyRun::run_mailbox(const EntityRef& ready) {
  Shard& shard = ctx_.shards.at(ready);
  if (shard.is_suspended()) return ctx_.shared_state.suspended_ready.push_back(ready);
  const MeasuredTurn measured = ctx_.measured(shard);
  outflow_.messages().settle_own(shard, shard.own_turns().run_stop_message(ctx_.turn, ready));
  while (const auto input = shard.take_waiting(ready)) {
    settler_.run(shard, ready, *input);
    if (!ctx_.slice.ends_with_turn() && !outflow_.must_release()) continue;
    if (const auto id_hash = shard.find_backlog(ready)) {
      ctx_.shared_state.ready.push_back(ready);
      unfinished_ = ctx_.shared_state.ready.size();
      return messages_.slow().hold(ready.type, *id_hash);
    }
  }
  ctx_.slice.count_turn();  // for the stop message, if any
}

// The attempts are bounded over all shards; the next round does the rest. Returns true if that round should
// follow at once.
//
// What activations owe comes first. It is either evicted, or the full backlog stops further activations. The
// rest of a lowered limit is evicted only after a round in which turns could run, so that neither starves.
bool ReadyRun::evict() {
  std::vector<Shard*>& over_limit = ctx_.shared_state.lists[ShardList::over_limit];
  if (over_limit.empty()) return false;
  StoreBacklog& backlog = outflow_.backlog();
  if (backlog.is_full()) backlog.write();
  const bool may_replays_shed = ctx_.shared_state.recovered_backlog + ctx_.shared_state.read_ahead_backlog <
                                ctx_.options.store_backlog_bytes_max / 8;
  const auto more = static_cast<std::uint32_t>(std::max<std::size_t>(shed_at_once / over_limit.size(), 1));
  const Outflow::Turns turns(outflow_);
  std::uint32_t tries = eviction_tries_at_once;
  std::uint32_t gone = 0;
  const std::vector<Shard*> shards = std::exchange(over_limit, {});
  auto next = shards.begin();
  for (; next != shards.end() && tries > 0; ++next) {
    Shard& shard = **next;
    const Passivation::HasCapacity has_capacity = [&] { return outflow_.may_passivate(shard); };
    const bool sheds_more = shard.is_open() ? !was_backlog_full_ || !shard.is_durable() : may_replays_shed;
    gone += shard.passivation().evict(ctx_.turn, tries, has_capacity);
    gone += shard.passivation().shed(ctx_.turn, sheds_more ? more : 0, has_capacity);
  }
  // Shards that this round did not reach come first in the next one.
  over_limit.insert(over_limit.begin(), next, shards.end());
  const bool was_full = std::exchange(was_backlog_full_, backlog.is_full());
  return (gone > 0 || (was_full && !was_backlog_full_)) && !over_limit.empty();
}

}  // namespace shoal::engine
