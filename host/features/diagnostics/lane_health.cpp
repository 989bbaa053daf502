// The check of the lanes, and the warnings about each type's entities.

#include <fmt/core.h>
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>

#include "host/api/issue_codes.hpp"
#include "host/api/issue_text.hpp"
#include "host/api/percent.hpp"
#include "host/config/type_settings.hpp"
#include "host/engine/lane.hpp"
#include "host/features/diagnostics/blocking_status.hpp"
#include "host/features/diagnostics/diagnostics.hpp"

namespace shoal::control {

namespace {

// One token is refused at three quarters, and under load it hovers just below that, because keys keep
// expiring.
constexpr std::uint64_t full_window_percent = 70;
constexpr std::uint64_t full_rows_percent = 80;
constexpr std::uint64_t failed_batches_min = 3;

void add_request_window_warning(const engine::OpenType& type, std::vector<management::HealthIssue>& issues) {
  const std::uint64_t percent = type.requests.bytes_used->load() * 100 / type.requests.bytes_max;
  if (percent < full_window_percent) return;
  issues.push_back({.code = "request_window_full",
                    .message = fmt::format("type {}: its request window on this host is {} % full", type.name,
                                           std::min<std::uint64_t>(percent, 100)),
                    .type = type.name});
}

// `resident_bytes` is the memory of the host's rows and reminders that cannot be evicted.
void add_row_warnings(const engine::OpenType& type, std::uint64_t resident_bytes,
                      std::vector<management::HealthIssue>& issues) {
  for (const auto& counters : type.counters) {
    std::string cause = counters->large_states.text();
    if (cause.empty()) continue;
    issues.push_back({.code = "large_states",
                      .message = fmt::format("type {}: its entities have large states", type.name),
                      .cause = std::move(cause),
                      .type = type.name});
    break;
  }
  const std::uint64_t own_bytes = type.sum(&engine::TypeCounters::resident_row_bytes);
  if (type.row_budget == nullptr || own_bytes == 0) return;
  const std::uint64_t percent = resident_bytes * 100 / type.row_budget->bytes_max;
  if (percent < full_rows_percent) return;
  issues.push_back({.code = "row_memory_full",
                    .message = fmt::format(
                        "type {}: rows and reminders that cannot be evicted take {} % of their memory on "
                        "this host, and this type has {} of its {} KiB",
                        type.name, percent, own_bytes / 1024, type.row_budget->bytes_max / 1024),
                    .type = type.name});
}

// Names one of the type's failing workers, or returns an empty string if there are none.
std::string worker_failure(const engine::OpenType& type) {
  for (const auto& counters : type.counters) {
    const std::string failure = counters->worker_failure.text();
    if (failure.empty()) continue;
    const std::uint64_t failing = type.sum(&engine::TypeCounters::failing_workers);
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

AffectedOfType sum_affected(const engine::OpenType& type,
                            engine::AffectedEntities engine::TypeCounters::*which) {
  AffectedOfType sum;
  for (const auto& counters : type.counters) {
    const engine::AffectedEntities& of_lane = (*counters).*which;
    const std::uint64_t count = of_lane.count.load(std::memory_order_relaxed);
    const std::string id = of_lane.id.text();
    if (count > 0 && !id.empty())
      sum = {sum.count + count, management::percent_encode(id), of_lane.reason.text()};
  }
  return sum;
}

management::HealthIssue waiting_issue(std::string code, const std::string& type,
                                      const AffectedOfType& affected) {
  const std::string which = affected.count == 1
                                ? "entity " + affected.id
                                : fmt::format("{} entities, such as {}", affected.count, affected.id);
  return {.code = std::move(code),
          .message = fmt::format("type {}: input is held up at {}", type, which),
          .cause = affected.reason,
          .type = type};
}

// Parking is offered only for a single state, since many unreadable states point to the module.
void add_waiting_entities(const engine::OpenType& type, std::vector<management::HealthIssue>& issues) {
  if (AffectedOfType retrying = sum_affected(type, &engine::TypeCounters::retrying); retrying.count > 0) {
    retrying.reason.insert(0, "its turn is being retried: ");
    issues.push_back(waiting_issue("turns_retried", type.name, retrying));
  }
  const AffectedOfType unreadable = sum_affected(type, &engine::TypeCounters::unreadable);
  if (unreadable.count == 0) return;
  management::HealthIssue& issue =
      issues.emplace_back(waiting_issue("unreadable_states", type.name, unreadable));
  if (unreadable.count > 1) return;
  issue.next_step =
      "if no module can read the state, park the entity, which turns its input into dead letters";
  issue.command = fmt::format("shoal entity park {} {}", type.name, management::id_word(unreadable.id));
}

// A single bad input fails one batch, and is reported as a dead letter.
void add_failed_batches(const engine::OpenType& type, std::vector<management::HealthIssue>& issues) {
  std::uint64_t count = 0;
  std::string cause;
  for (std::uint32_t lane = 0; type.pool && lane < type.pool->lanes(); ++lane) {
    const engine::FailedBatches& failed = type.pool->counters(LaneIndex{lane}).failed_batches;
    const std::uint64_t of_lane = failed.count(engine::steady_ns());
    count += of_lane;
    if (of_lane > 0) cause = failed.last_error();
  }
  if (count >= failed_batches_min)
    issues.push_back({.code = "batches_failing", .cause = std::move(cause), .type = type.name});
}

void add_type_warnings(const engine::OpenType& type, const config::Config& config,
                       std::vector<management::HealthIssue>& issues) {
  const auto add_counted = [&](management::HealthIssue issue) {
    if (issue.count == 0) return;
    issue.type = type.name;
    management::add_default_texts(issue);
    issue.message += " on this host";
    issues.push_back(std::move(issue));
  };
  add_counted({.code = "parked_entities", .count = type.sum(&engine::TypeCounters::parked)});
  add_waiting_entities(type, issues);
  add_failed_batches(type, issues);
  if (type.sum(&engine::TypeCounters::state_outside_events) > 0) {
    issues.push_back({.code = "state_outside_events",
                      .message = fmt::format(
                          "type {} is event-sourced, but its handlers change its state directly", type.name),
                      .type = type.name});
  }
  if (config::settings_of(config, type.name).source_order == "timestamp")
    add_counted({.code = "records_reordered", .count = type.sum(&engine::TypeCounters::reordered_in_logs)});
  if (std::string failure = worker_failure(type); !failure.empty())
    issues.push_back({.code = "failing_workers", .message = std::move(failure), .type = type.name});
  add_counted({.code = "retrying_asks_full", .count = type.sum(&engine::TypeCounters::shards_blocked)});
  add_counted(
      {.code = "dead_letters_full", .count = type.sum(&engine::TypeCounters::shards_full_of_letters)});
  add_counted({.code = "index_abandoned", .count = type.sum(&engine::TypeCounters::abandoned_indexes)});
  add_request_window_warning(type, issues);
  for (std::uint32_t thread = 0; type.pool && thread < type.pool->threads(); ++thread) {
    const auto turn = type.watchdog->state(LaneIndex{thread}, engine::TurnWatchdog::Clock::now());
    if (turn.stuck) issues.push_back(engine::stuck_pool_issue(LaneIndex{thread}, turn));
  }
}

// The issue is empty unless the lane has waited too long. Failing writes have an issue of their own.
management::HealthIssue store_wait_issue(const engine::Lane& lane, LaneIndex index,
                                         const config::Node& node) {
  const std::int64_t since_ns = lane.turn_watch().store_since_ns();
  const std::int64_t read_ms = since_ns == 0 ? 0 : (engine::steady_ns() - since_ns) / engine::ns_per_ms;
  const auto write_ms = static_cast<std::int64_t>(lane.counters().store_stall_ms.load());
  const bool reads = node.turn_warning_ms > 0 && read_ms >= node.turn_warning_ms;
  if (!reads && (write_ms < node.progress_warning_ms || lane.counters().store_stuck != 0)) return {};
  return {
      .code = "store_stuck",
      .cause = fmt::format("lane {} has been waiting for one {} of the state store for {}", index.value,
                           reads ? "read" : "write", management::duration_text(reads ? read_ms : write_ms)),
      .lane = index.value};
}

// A turn cannot be aborted, so only a restart frees a lane that stays blocked. The threads of a blocking type
// usually wait for a service that all hosts share.
management::Check check_lanes(const HostParts& host, const engine::TurnWatchdog& watchdog) {
  using management::Severity;
  management::Check check{"lanes"};
  const bool is_shutting_down = host.loading.status().phase() > application::HostPhase::serving;
  if (is_shutting_down) {
    const std::string step = host.health.shutdown_step();
    check.add(Severity::unready, {.code = "shutting_down",
                                  .message = "this host is shutting down",
                                  .cause = step.empty() ? "" : "it is waiting for " + step});
  }
  if (host.lanes.is_opening() && !is_shutting_down)
    check.add(Severity::starting,
              {.code = "shards_opening", .message = "the shards of a type are being created"});
  // The turn's timeout comes first, because a restart from outside would not record the cause.
  const auto config = host.config.get();
  const std::chrono::milliseconds hung_after(config->node.turn_timeout_ms + config->node.progress_warning_ms);
  for (std::uint32_t index = 0; index < host.lanes.count(); ++index) {
    const LaneIndex lane{index};
    const auto turn = watchdog.state(lane, engine::TurnWatchdog::Clock::now());
    // A restart must not cut a shutdown short, which has its own time limit, and does not repair a disk.
    const bool is_hung = !is_shutting_down && !turn.waits_for_store &&
                         std::chrono::duration<double>(turn.seconds) >= hung_after;
    if (turn.stuck) check.add(is_hung ? Severity::fatal : Severity::unready, stuck_lane_issue(lane, turn));
    if (!turn.stuck)
      check.add(Severity::unready, store_wait_issue(host.lanes.lane(lane), lane, config->node));
    check.add(Severity::unhealthy,
              {.code = "slow_receiver", .cause = host.lanes.lane(lane).counters().stalled_tells.text()});
    check.add(Severity::unhealthy, {.code = "partition_awaited",
                                    .cause = host.lanes.lane(lane).counters().awaited_partition.text()});
  }
  for (const auto& type : host.types.all()) check.add(Severity::unhealthy, blocking_issue(*type));
  return check;
}

}  // namespace

void add_lane_health(HostParts& host, const engine::TurnWatchdog& watchdog) {
  host.health.add_checks([&](HostHealth::Checks& checks) { checks.push_back(check_lanes(host, watchdog)); });
  host.health.add_warnings([&host](HostHealth::Issues& issues) {
    const auto config = host.config.get();
    const auto types = host.types.all();
    std::uint64_t resident_bytes = 0;
    for (const auto& type : types) resident_bytes += type->sum(&engine::TypeCounters::resident_row_bytes);
    for (const auto& type : types) {
      add_type_warnings(*type, *config, issues);
      add_row_warnings(*type, resident_bytes, issues);
    }
  });
}

}  // namespace shoal::control
