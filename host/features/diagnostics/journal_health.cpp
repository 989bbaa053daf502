// The checks and warnings about the journal and the state store.

#include <fmt/core.h>
#include <string>
#include <utility>

#include "host/api/issue_text.hpp"
#include "host/engine/lane.hpp"
#include "host/features/diagnostics/diagnostics.hpp"
#include "host/features/diagnostics/slow_commits.hpp"
#include "host/process/clock.hpp"
#include "host/storage/shard_logs.hpp"

namespace shoal::control {

namespace {

using management::Check;
using management::Severity;

Check check_journal(const HostParts& host, const ShardLogs& logs) {
  const ClosedShards closed = host.sharding == nullptr ? ClosedShards::all : ClosedShards::failed;
  // A host joins only when it has reached the journal, so until then this check explains why it is not
  // ready.
  const Severity in_cluster = host.shards.node() == nullptr ? Severity::starting : Severity::unhealthy;
  const Severity severity =
      host.sharding == nullptr ? standalone_journal_severity(host.lanes, host.types) : in_cluster;
  const auto [topics, is_refused, loss] = logs.health();
  const std::string issue = journal_issue(host.lanes, topics, closed);
  return Check{"journal"}
      .add(Severity::fatal, {.code = "journal_lost", .cause = loss})
      .add(severity, {.code = "journal_refused", .cause = is_refused ? issue : ""})
      .add(severity, {.code = "journal_unavailable", .cause = is_refused ? "" : issue});
}

void add_slow_journal_warnings(const engine::TypeDirectory& types, const SlowCommits::Delay& delay,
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
    if (type->durability == engine::Durability::none) continue;
    issues.push_back({.code = "slow_journal",
                      .message = fmt::format("type {}: the journal is slow on this host", type->name),
                      .cause = cause,
                      .type = type->name});
  }
}

void add_checkpoint_warning(const engine::LaneGroup& lanes, std::vector<management::HealthIssue>& issues) {
  for (std::uint32_t index = 0; index < lanes.count(); ++index) {
    std::string cause = lanes.lane(LaneIndex{index}).counters().blocked_checkpoint.text();
    if (!cause.empty()) return issues.push_back({.code = "checkpoint_blocked", .cause = std::move(cause)});
  }
}

}  // namespace

void add_journal_health(HostParts& host, const JournalParts& journal) {
  auto& commits = host.features.make<SlowCommits>(host.lanes.count());
  host.features.on_poll([&](Features::Clock::time_point) {
    for (std::uint32_t index = 0; index < host.lanes.count(); ++index) {
      const engine::LaneCounters& counters = host.lanes.lane(LaneIndex{index}).counters();
      commits.add({LaneIndex{index}, static_cast<std::int64_t>(counters.log_delay_ms.load()),
                   process::steady_ms(), static_cast<std::int64_t>(counters.log_queued_ms.load())});
    }
  });
  host.health.add_checks([&host, journal](HostHealth::Checks& checks) {
    if (journal.logs != nullptr) checks.push_back(check_journal(host, *journal.logs));
    if (journal.stores == nullptr) return;
    checks.push_back(Check{"state_store"}.add(
        Severity::unready, {.code = "state_store_failed", .cause = journal.stores->issue(host.lanes)}));
  });
  host.health.add_warnings([&](HostHealth::Issues& issues) {
    if (const auto delay = commits.recent(process::steady_ms()))
      add_slow_journal_warnings(host.types, *delay, issues);
    add_checkpoint_warning(host.lanes, issues);
  });
  host.health.add_status([&host, journal](management::Status& status) {
    if (journal.logs != nullptr) status.journal_foreign_records = journal.logs->foreign_records();
    if (journal.stores != nullptr) status.state_store = journal.stores->status(host.lanes);
  });
}

}  // namespace shoal::control
