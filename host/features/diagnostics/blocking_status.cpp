#include "host/features/diagnostics/blocking_status.hpp"

#include <algorithm>
#include <utility>

#include "host/api/percent.hpp"

namespace shoal::control {

std::optional<management::BlockingStatus> blocking_status(const engine::OpenType& type) {
  if (!type.pool) return std::nullopt;
  const engine::BlockingPool& pool = *type.pool;
  management::BlockingStatus status;
  status.threads = pool.threads();
  status.running = pool.running();
  for (std::uint32_t lane = 0; lane < pool.lanes(); ++lane) {
    const engine::BlockingCounters& counters = pool.counters(LaneIndex{lane});
    status.turns_total += counters.turns.load(std::memory_order_relaxed);
    status.waiting += counters.waiting.load(std::memory_order_relaxed);
    status.waiting_bytes += counters.waiting_bytes.load(std::memory_order_relaxed);
  }
  for (std::uint32_t thread = 0; thread < pool.threads(); ++thread) {
    engine::TurnWatchdog::State turn =
        type.watchdog->state(LaneIndex{thread}, engine::TurnWatchdog::Clock::now());
    status.turn_seconds = std::max(status.turn_seconds, turn.seconds);
    if (turn.stuck) status.stuck.push_back(std::move(*turn.stuck));
  }
  return status;
}

management::HealthIssue blocking_issue(const engine::OpenType& type) {
  const auto status = blocking_status(type);
  if (!status || status->stuck.size() < status->threads) return {};
  return {
      .code = "pool_stuck",
      .message = fmt::format("each of the {0} threads of type {1} has been running one turn for longer than "
                             "types.{1}.blocking_warning",
                             status->threads, type.name),
      .next_step = fmt::format(
          "check what blocks them (`shoal status`), or raise types.{}.blocking_threads in the application",
          type.name),
      .type = type.name};
}

std::vector<std::string> running_entities(const engine::OpenType& type) {
  std::vector<std::string> ids;
  if (!type.pool) return ids;
  for (std::uint32_t thread = 0; thread < type.pool->threads(); ++thread) {
    const auto turn = type.pool->watch(thread).current();
    if (!turn) continue;
    ids.push_back(management::percent_encode(turn->id()) + (turn->id().size() < turn->id_bytes ? "..." : ""));
  }
  return ids;
}

}  // namespace shoal::control
