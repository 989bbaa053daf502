#include "host/lanes/group/turn_watchdog.hpp"

#include <algorithm>
#include <utility>

#include <fmt/core.h>

#include "host/management/api/percent.hpp"

namespace shoal::lanes {

namespace {

using namespace std::chrono_literals;

constexpr std::chrono::milliseconds check_interval = 1s;
constexpr auto warn_interval = 1min;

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
      seen = running ? Seen{running->turn, now, epoch_ms, now + options_.warn_after} : Seen{};
      return;
    }
    if (now < seen.warn_due) return;
    seen.warn_due = now + warn_interval;
  }
  const State found = state(lane, now);
  if (found.stuck) options_.warn(options_.text ? options_.text(lane, found) : text_of(lane, found));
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
  return state;
}

namespace {

std::string names_of(const TurnWatchdog::State& state) {
  const management::StuckTurn& stuck = *state.stuck;
  std::string id = management::percent_encode(stuck.id);
  if (stuck.id.size() < stuck.id_bytes) id += fmt::format("... ({} bytes)", stuck.id_bytes);
  return fmt::format("one turn{} for {} s: type {}, entity {}, module {} {}",
                     stuck.is_last ? ", now in on_stop," : "", static_cast<std::uint64_t>(state.seconds),
                     stuck.type, id, stuck.module, stuck.version);
}

}  // namespace

std::string text_of(LaneIndex lane, const TurnWatchdog::State& state) {
  return fmt::format(
      "lane {} has been running {}: if the turn does not end, fix the module and restart the host",
      lane.value, names_of(state));
}

std::string blocking_text_of(LaneIndex thread, const TurnWatchdog::State& state) {
  return fmt::format(
      "blocking thread {} has been running {}: the turn occupies the thread and its entity; check what it is "
      "waiting for",
      thread.value, names_of(state));
}

}  // namespace shoal::lanes
