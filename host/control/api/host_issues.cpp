#include "host/control/api/host_issues.hpp"

#include <fmt/core.h>

#include <cstdint>
#include <string>
#include <utility>

namespace shoal::control {

namespace {

// Names one of the type's failing workers, or returns an empty string if there are none.
std::string worker_failure(const lanes::OpenType& type) {
  for (const auto& counters : type.counters) {
    const std::string failure = counters->worker_failure.text();
    if (failure.empty()) continue;
    const std::uint64_t failing = type.sum(&lanes::TypeCounters::failing_workers);
    return fmt::format("type {}: {}{}", type.name, failure,
                       failing > 1 ? fmt::format(", and {} more workers have failed", failing - 1) : "");
  }
  return "";
}

}  // namespace

management::HealthIssue api_issue(const sharding::HealthIssue& issue) {
  using Level = management::HealthIssue::Level;
  return {.code = std::string(issue.code()),
          .message = issue.message,
          .next_step = issue.next_step,
          .severity = issue.is_warning() ? Level::warning : Level::error,
          .type = issue.type,
          .shards = issue.shards};
}

void add_standalone_warnings(const config::Config& config, std::vector<management::HealthIssue>& issues) {
  for (const config::EntityType& type : config.types) {
    if (type.standbys == 0) continue;
    issues.push_back(
        {.code = "too_few_standbys",
         .message = fmt::format("type {}: 0 of {} standbys are available", type.name, type.standbys),
         .cause = "this host is standalone",
         .type = type.name});
  }
}

void add_type_warnings(const lanes::OpenType& type, std::vector<management::HealthIssue>& issues) {
  if (const std::uint64_t parked = type.sum(&lanes::TypeCounters::parked); parked > 0) {
    issues.push_back({.code = "parked_entities",
                      .message = fmt::format("type {} has {} parked {}", type.name, parked,
                                             parked == 1 ? "entity" : "entities"),
                      .type = type.name});
  }
  if (std::string failure = worker_failure(type); !failure.empty())
    issues.push_back({.code = "failing_workers", .message = std::move(failure), .type = type.name});
  if (const std::uint64_t blocked = type.sum(&lanes::TypeCounters::shards_blocked); blocked > 0) {
    issues.push_back(
        {.code = "retrying_asks_full",
         .message = fmt::format("type {}: messages to {} of its shards wait", type.name, blocked),
         .type = type.name});
  }
  for (std::uint32_t thread = 0; type.pool && thread < type.pool->threads(); ++thread) {
    const auto turn = type.watchdog->state(LaneIndex{thread}, lanes::TurnWatchdog::Clock::now());
    if (turn.stuck) issues.push_back(lanes::stuck_pool_issue(LaneIndex{thread}, turn));
  }
}

}  // namespace shoal::control
