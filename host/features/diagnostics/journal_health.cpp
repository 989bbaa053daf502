// The checks, warnings and status of the journal, its recoveries, and the state store.

#include <fmt/core.h>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>

#include "host/api/issue_text.hpp"
#include "host/base/worker.hpp"
#include "host/engine/lane.hpp"
#include "host/features/diagnostics/diagnostics.hpp"
#include "host/features/diagnostics/recovery_progress.hpp"
#include "host/features/diagnostics/slow_commits.hpp"
#include "host/process/clock.hpp"
#include "host/storage/shard_logs.hpp"

namespace shoal::control {

namespace {

using management::Check;
using management::Severity;

constexpr double long_recovery_seconds = 3;
constexpr std::chrono::seconds disk_usage_interval{2};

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

management::HealthIssue recovery_issue(const std::string& type, const management::RecoveryStatus& recovery) {
  const auto text_of = [](double seconds) {
    return management::duration_text(static_cast<std::int64_t>(seconds * 1e3));
  };
  return {.code = "shards_recovering",
          .message = fmt::format("type {}: this host is recovering {} of its shards", type, recovery.shards),
          .cause = fmt::format(
              "it has replayed {} % of their logs in {}, and {}", recovery.percent, text_of(recovery.seconds),
              recovery.seconds_left ? "needs about " + text_of(*recovery.seconds_left) + " more"
                                    : "is claiming or fetching them"),
          .type = type};
}

void add_recoveries(HostParts& host) {
  struct Recoveries {
    std::mutex mutex;
    std::map<std::string, RecoveryProgress> of_type;
  };
  auto& recoveries = host.features.make<Recoveries>();
  host.features.on_poll([&](Features::Clock::time_point) {
    const std::lock_guard lock(recoveries.mutex);
    for (const auto& type : host.types.all()) {
      recoveries.of_type[type->name].add(
          {process::steady_ms(), type->sum(&engine::TypeCounters::shards_recovering),
           static_cast<double>(type->sum(&engine::TypeCounters::unreplayed_millionths)) / 1e6});
    }
  });
  host.health.add_warnings([&](HostHealth::Issues& issues) {
    const std::lock_guard lock(recoveries.mutex);
    for (const auto& [type, progress] : recoveries.of_type) {
      if (const auto recovery = progress.status(); recovery && recovery->seconds >= long_recovery_seconds)
        issues.push_back(recovery_issue(type, *recovery));
    }
  });
  host.health.add_status([&](management::Status& status) {
    const std::lock_guard lock(recoveries.mutex);
    for (management::TypeStatus& type : status.types) type.recovery = recoveries.of_type[type.name].status();
  });
}

// The estimates have their own thread, because the status must not wait for a disk that hangs.
void add_disk_usage(HostParts& host, journal::StateStore& store) {
  struct DiskUsage {
    std::mutex mutex;
    std::map<std::string, std::uint64_t> of_type;
    std::unique_ptr<base::Worker> worker = std::make_unique<base::Worker>();
  };
  auto& usage = host.features.make<DiskUsage>();
  host.features.on_stop("the estimates of disk usage", [&usage] { usage.worker.reset(); });
  usage.worker->run([&, &worker = *usage.worker] {
    while (!worker.stops_within(disk_usage_interval)) {
      for (const auto& type : host.types.all()) {
        const std::uint64_t bytes = store.disk_bytes(type->number);
        const std::lock_guard lock(usage.mutex);
        usage.of_type[type->name] = bytes;
      }
    }
  });
  host.health.add_status([&](management::Status& status) {
    const std::lock_guard lock(usage.mutex);
    for (management::TypeStatus& type : status.types) type.disk_bytes = usage.of_type[type.name];
  });
}

}  // namespace

void add_journal_health(HostParts& host, const JournalParts& journal) {
  add_recoveries(host);
  if (journal.stores != nullptr) add_disk_usage(host, journal.stores->store());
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
