#include "host/control/api/host_issues.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>

#include "host/control/api/blockages.hpp"
#include "host/lanes/lane.hpp"
#include "host/management/api/issue_text.hpp"
#include "host/management/api/percent.hpp"

namespace shoal::control {

namespace {

// One token is refused at three quarters, and under load it hovers just below that, because keys keep
// expiring.
constexpr std::uint64_t full_window_percent = 70;
constexpr std::uint64_t full_rows_percent = 80;

void add_request_window_warning(const lanes::OpenType& type, std::vector<management::HealthIssue>& issues) {
  const std::uint64_t percent = type.requests.bytes_used->load() * 100 / type.requests.bytes_max;
  if (percent < full_window_percent) return;
  issues.push_back({.code = "request_window_full",
                    .message = fmt::format("type {}: its request window on this host is {} % full", type.name,
                                           std::min<std::uint64_t>(percent, 100)),
                    .type = type.name});
}

void add_row_warnings(const lanes::OpenType& type, std::vector<management::HealthIssue>& issues) {
  for (const auto& counters : type.counters) {
    std::string cause = counters->large_states.text();
    if (cause.empty()) continue;
    issues.push_back({.code = "large_states",
                      .message = fmt::format("type {}: its entities have large states", type.name),
                      .cause = std::move(cause),
                      .type = type.name});
    break;
  }
  const std::uint64_t own_bytes = type.sum(&lanes::TypeCounters::row_bytes);
  if (type.row_budget == nullptr || own_bytes == 0) return;
  const std::uint64_t percent = type.row_budget->bytes_used.load() * 100 / type.row_budget->bytes_max;
  if (percent < full_rows_percent) return;
  issues.push_back(
      {.code = "row_memory_full",
       .message = fmt::format("type {}: the memory for rows and reminders on this host is {} % full, "
                              "and this type has {} of its {} KiB",
                              type.name, percent, own_bytes / 1024, type.row_budget->bytes_max / 1024),
       .type = type.name});
}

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

struct AffectedOfType {
  std::uint64_t count = 0;
  std::string id;  // of one of them, percent-encoded
  std::string reason;
};

AffectedOfType sum_affected(const lanes::OpenType& type,
                            lanes::AffectedEntities lanes::TypeCounters::*which) {
  AffectedOfType sum;
  for (const auto& counters : type.counters) {
    const lanes::AffectedEntities& of_lane = (*counters).*which;
    const std::uint64_t count = of_lane.count.load(std::memory_order_relaxed);
    const std::string id = of_lane.id.text();
    if (count > 0 && !id.empty())
      sum = {sum.count + count, management::percent_encode(id), of_lane.reason.text()};
  }
  return sum;
}

management::HealthIssue waiting_issue(std::string code, const std::string& type,
                                      const AffectedOfType& affected) {
  const std::string others = affected.count == 1 ? "" : fmt::format(" and {} more", affected.count - 1);
  return {.code = std::move(code),
          .message = fmt::format("type {}: the input of entity {}{} waits", type, affected.id, others),
          .cause = affected.reason,
          .type = type};
}

// Parking is offered only for a single state, since many unreadable states point to the module.
void add_waiting_entities(const lanes::OpenType& type, std::vector<management::HealthIssue>& issues) {
  if (AffectedOfType retrying = sum_affected(type, &lanes::TypeCounters::retrying); retrying.count > 0) {
    retrying.reason.insert(0, "its turn is being retried: ");
    issues.push_back(waiting_issue("turns_retried", type.name, retrying));
  }
  const AffectedOfType unreadable = sum_affected(type, &lanes::TypeCounters::unreadable);
  if (unreadable.count == 0) return;
  management::HealthIssue& issue =
      issues.emplace_back(waiting_issue("unreadable_states", type.name, unreadable));
  if (unreadable.count > 1) return;
  // The first character of an id must not make it look like an option.
  const std::string id = unreadable.id.starts_with('-') ? "%2D" + unreadable.id.substr(1) : unreadable.id;
  issue.next_step =
      "if no module can read the state, park the entity, which turns its input into dead letters";
  issue.command = fmt::format("shoal entity park {} {}", type.name, management::shell_word(id));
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

management::Severity severity_of(sharding::HealthIssue::Kind kind) {
  using management::Severity;
  using Kind = sharding::HealthIssue::Kind;
  switch (kind) {
    case Kind::journal_broken:
      return Severity::fatal;
    case Kind::not_joined:
    case Kind::join_pending:
    case Kind::minority:
    case Kind::type_rejected:
    case Kind::type_mismatch:
    case Kind::host_stalled:
    case Kind::sidelined:
    case Kind::lease_expired:
      return Severity::unready;
    case Kind::no_coordinator:
    case Kind::no_table:
      return Severity::starting;
    default:
      return Severity::unhealthy;
  }
}

void add_standalone_warnings(const config::Config& config, std::vector<management::HealthIssue>& issues) {
  for (const config::EntityType& type : config.types) {
    if (type.standbys == 0) continue;
    issues.push_back(
        {.code = "too_few_standbys",
         .message = fmt::format("type {}: 0 of {} standbys are available", type.name, type.standbys),
         .cause = "this host is standalone",
         // A second standalone host would take the shards away from this one.
         .next_step = fmt::format(
             "form a cluster with cluster.bind and cluster.seeds, or remove types.{}.standbys", type.name),
         .type = type.name});
  }
}

void add_slow_journal_warnings(const lanes::TypeDirectory& types, const SlowCommits::Delay& delay,
                               std::vector<management::HealthIssue>& issues) {
  const std::string cause =
      delay.is_queued
          ? fmt::format(
                "a commit has waited {} in this host's own queue, because a lane has more busy "
                "shards than its connection to a broker can commit: add lanes, hosts or brokers",
                management::duration_text(delay.ms))
          : fmt::format("its storage has taken at least {} for a commit, and replies and outputs wait for it",
                        management::duration_text(delay.ms));
  for (const auto& type : types.all()) {
    if (type->durability == lanes::Durability::none) continue;
    issues.push_back({.code = "slow_journal",
                      .message = fmt::format("type {}: the journal is slow on this host", type->name),
                      .cause = cause,
                      .type = type->name});
  }
}

void add_checkpoint_warning(const lanes::LaneGroup& lanes, std::vector<management::HealthIssue>& issues) {
  for (std::uint32_t index = 0; index < lanes.count(); ++index) {
    std::string cause = lanes.lane(LaneIndex{index}).counters().blocked_checkpoint.text();
    if (!cause.empty()) return issues.push_back({.code = "checkpoint_blocked", .cause = std::move(cause)});
  }
}

void add_type_warnings(const lanes::OpenType& type, std::vector<management::HealthIssue>& issues) {
  if (const std::uint64_t parked = type.sum(&lanes::TypeCounters::parked); parked > 0) {
    issues.push_back({.code = "parked_entities",
                      .message = fmt::format("type {} has {} parked {}", type.name, parked,
                                             parked == 1 ? "entity" : "entities"),
                      .type = type.name});
  }
  add_waiting_entities(type, issues);
  if (std::string failure = worker_failure(type); !failure.empty())
    issues.push_back({.code = "failing_workers", .message = std::move(failure), .type = type.name});
  if (const std::uint64_t blocked = type.sum(&lanes::TypeCounters::shards_blocked); blocked > 0) {
    issues.push_back(
        {.code = "retrying_asks_full",
         .message = fmt::format("type {}: messages to {} of its shards wait", type.name, blocked),
         .type = type.name});
  }
  add_skip_commands(type, issues);
  add_request_window_warning(type, issues);
  add_row_warnings(type, issues);
  for (std::uint32_t thread = 0; type.pool && thread < type.pool->threads(); ++thread) {
    const auto turn = type.watchdog->state(LaneIndex{thread}, lanes::TurnWatchdog::Clock::now());
    if (turn.stuck) issues.push_back(lanes::stuck_pool_issue(LaneIndex{thread}, turn));
  }
}

}  // namespace shoal::control
