#include "host/engine/group/turn_watchdog.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "host/api/issue_text.hpp"
#include "host/api/percent.hpp"

namespace shoal::engine {

namespace {

using namespace std::chrono_literals;

constexpr std::chrono::milliseconds check_interval = 1s;
constexpr auto warn_interval = 1min;

// Includes the read that is under way.
std::int64_t store_ns_until(TurnWatchdog::Clock::time_point now, const TurnWatch& watch) {
  const std::int64_t since_ns = watch.store_since_ns();
  const std::int64_t now_ns = std::chrono::nanoseconds(now.time_since_epoch()).count();
  return watch.store_ns() + (since_ns == 0 ? 0 : now_ns - since_ns);
}

}  // namespace

TurnWatchdog::TurnWatchdog(Options options) : options_(std::move(options)), seen_(options_.watches.size()) {}

void TurnWatchdog::check(Clock::time_point now, std::int64_t epoch_ms) {
  if (options_.warn_after.count() == 0 || now < check_due_) return;
  check_due_ = now + std::min(check_interval, options_.warn_after);
  for (std::uint32_t index = 0; index < seen_.size(); ++index) check_lane(LaneIndex{index}, now, epoch_ms);
}

void TurnWatchdog::check_lane(LaneIndex lane, Clock::time_point now, std::int64_t epoch_ms) {
  const auto running = options_.watches[lane.value]->current();
  {
    const std::lock_guard lock(mutex_);
    Seen& seen = seen_[lane.value];
    if (!running || running->turn != seen.turn) {
      seen = running ? Seen{running->turn, now, epoch_ms, now + options_.warn_after,
                            store_ns_until(now, *options_.watches[lane.value])}
                     : Seen{};
      return;
    }
    if (now < seen.warn_due) return;
    seen.warn_due = now + warn_interval;
  }
  const State found = state(lane, now);
  if (!found.stuck) return;
  options_.warn(
      management::issue_line(options_.issue ? options_.issue(lane, found) : stuck_lane_issue(lane, found)));
}

TurnWatchdog::State TurnWatchdog::state(LaneIndex lane, Clock::time_point now) const {
  Seen seen;
  {
    const std::lock_guard lock(mutex_);
    seen = seen_[lane.value];
  }
  State state;
  const auto running = options_.watches[lane.value]->current();
  if (!running || running->turn != seen.turn) return state;
  state.seconds = std::chrono::duration<double>(now - seen.since).count();
  if (now - seen.since < options_.warn_after) return state;
  Names names = options_.names_of(running->type);
  state.stuck = management::StuckTurn{std::move(names.type),   std::string(running->id()), running->id_bytes,
                                      std::move(names.module), std::move(names.version),   seen.since_ms,
                                      running->is_last};
  state.shard = running->shard;
  const std::chrono::nanoseconds in_store(store_ns_until(now, *options_.watches[lane.value]) - seen.store_ns);
  state.waits_for_store = 2 * in_store >= now - seen.since;
  return state;
}

namespace {

management::HealthIssue stuck_issue(const std::string& thread, const TurnWatchdog::State& state) {
  const management::StuckTurn& stuck = *state.stuck;
  std::string id = management::percent_encode(stuck.id);
  if (stuck.id.size() < stuck.id_bytes) id += fmt::format("... ({} bytes)", stuck.id_bytes);
  return {.code = "turn_stuck",
          .message =
              fmt::format("{} has been running one turn{} for {} s: type {}, entity {}, module {} {}", thread,
                          stuck.is_last ? ", now in on_stop," : "", static_cast<std::uint64_t>(state.seconds),
                          stuck.type, id, stuck.module, stuck.version),
          .about = management::entity_subject(stuck.type, state.shard.value, stuck.id, stuck.id_bytes),
          .since = management::utc_text(stuck.since_ms),
          .type = stuck.type,
          .shards = {state.shard.value}};
}

}  // namespace

management::HealthIssue stuck_lane_issue(LaneIndex lane, const TurnWatchdog::State& state) {
  management::HealthIssue issue = stuck_issue(fmt::format("lane {}", lane.value), state);
  issue.next_step = "if the turn does not end, load a fixed module; the host aborts at node.turn_timeout";
  issue.lane = lane.value;
  if (!state.waits_for_store) return issue;
  issue.code = "store_stuck";
  issue.cause = "the turn has spent most of that time waiting for reads of the state store";
  issue.next_step.clear();
  return issue;
}

management::HealthIssue stuck_pool_issue(LaneIndex thread, const TurnWatchdog::State& state) {
  management::HealthIssue issue = stuck_issue(fmt::format("blocking thread {}", thread.value), state);
  issue.next_step = "the turn occupies the thread and its entity; check what it is waiting for";
  return issue;
}

}  // namespace shoal::engine
