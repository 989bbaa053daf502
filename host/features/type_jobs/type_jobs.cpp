#include "host/features/type_jobs/type_jobs.hpp"

#include <algorithm>
#include <memory>
#include <mutex>
#include <utility>

#include "host/api/type_jobs.hpp"
#include "host/engine/lane.hpp"
#include "host/engine/outputs/commit_wait.hpp"
#include "host/features/type_jobs/lane/erasure_deadlines.hpp"
#include "host/features/type_jobs/lane/state_publishing.hpp"
#include "host/http/forwarding.hpp"

namespace shoal::control {
namespace {

using management::HealthIssue;
using management::ShardJob;
using management::ShardJobProgress;

// Starts or continues a job in an open shard, and fills in `is_done` and `obstacle`. [lane]
using AdvanceJob = Result<void> (*)(engine::Lane&, const engine::Shard&, const ShardJob&, ShardJobProgress&);

Result<void> advance_publishing(engine::Lane& lane, const engine::Shard& shard, const ShardJob& job,
                                ShardJobProgress& progress) {
  auto& publishing = lane.part<engine::StatePublishing>();
  if (!job.began) SHOAL_TRYV(publishing.start(shard));
  progress.is_done = !publishing.is_pending(shard);
  progress.obstacle = publishing.obstacle(shard);
  return success();
}

Result<void> advance_purge(engine::Lane& lane, const engine::Shard& shard, const ShardJob&,
                           ShardJobProgress& progress) {
  if (!engine::ErasureDeadlines::purge(shard, journal::Sequence{progress.began})) {
    progress.obstacle = engine::ErasureDeadlines::obstacle(shard);
  } else if (const auto deleted = lane.core().ctx.log->has_deleted(shard.journal()->log_shard())) {
    progress.is_done = deleted.value();
  } else {
    progress.obstacle = deleted.error().message;
  }
  return success();
}

void run_shard_job(const HostParts& host, AdvanceJob advance, const ShardJob& job,
                   const management::Callback<ShardJobProgress>& done) {
  const auto open = host.shards.find_open(job.type);
  if (!open) return done(open.error());
  const engine::OpenType& type = *open.value();
  if (type.durability == engine::Durability::none)
    return done(
        error(ErrorCode::refused, "type {} has no stored entities: its durability is none", job.type));
  if (job.shard >= type.shard_count)
    return done(
        error(ErrorCode::not_found, "type {} has no shard {}: see 'shoal shard list'", job.type, job.shard));
  const auto work = [=, count = type.shard_count](engine::Lane& lane, engine::Shard* shard) {
    if (shard == nullptr || !shard->is_open() || shard->is_closing())
      return done(error(ErrorCode::unavailable, "shard {} of type {} is not open: see 'shoal why'", job.shard,
                        job.type));
    shard->journal()->flush();
    const std::uint64_t appended = shard->journal()->appended();
    ShardJobProgress progress{count, std::min(job.began.value_or(appended), appended)};
    if (const auto advanced = advance(lane, *shard, job, progress); !advanced) return done(advanced.error());
    await_commit(lane.core().ctx, lane.core().outflow, *shard, [done, progress](const Result<void>& commit) {
      commit ? done(progress) : done(commit.error());
    });
  };
  host.lanes.on_shard(type, ShardId{job.shard}, done, work);
}

void add_shard_job(HostParts& host, const management::Endpoint<ShardJob, ShardJobProgress>& endpoint,
                   AdvanceJob advance) {
  host.routes.add_plain(endpoint, [&host, advance](const ShardJob& job, const management::RouteCall& call) {
    return at_shard_home(host.shards, call, job.type, job.shard, [&] {
      if (!call.context.deliver) return call.no_capacity();
      run_shard_job(host, advance, job, management::Responder<ShardJobProgress>(call).callback());
      return management::wait_for(call.timeout);
    });
  });
}

class JobMonitor {
 public:
  explicit JobMonitor(const HostParts& host) : host_(host) {}

  // [control]
  void poll(Features::Clock::time_point now) {
    if (now < due_ || census_->is_running.exchange(true)) return;
    due_ = now + std::chrono::seconds(1);
    host_.lanes.gather<HealthIssue>(&find_issues, [census = census_](std::vector<HealthIssue> issues) {
      const std::lock_guard lock(census->mutex);
      census->warnings = merged(std::move(issues));
      census->is_running = false;
    });
  }

  // [any-thread]
  void add_warnings(HostHealth::Issues& issues) const {
    const std::lock_guard lock(census_->mutex);
    issues.insert(issues.end(), census_->warnings.begin(), census_->warnings.end());
  }

 private:
  struct Census {
    std::atomic<bool> is_running{false};
    std::mutex mutex;
    HostHealth::Issues warnings;
  };

  static std::vector<HealthIssue> find_issues(engine::Lane& lane) {
    std::vector<HealthIssue> issues;
    const auto& publishing = lane.part<engine::StatePublishing>();
    const auto& deadlines = lane.part<engine::ErasureDeadlines>();
    for (const auto& [log, durable] : lane.core().ctx.shards.durable()) {  // `for_each` would wake them
      const engine::Shard& shard = *durable.shard;
      const auto add = [&](HealthIssue issue) {
        issue.type = shard.type().name;
        issue.shards = {shard.id().value};
        issues.push_back(std::move(issue));
      };
      if (!shard.is_open() || shard.is_closing()) continue;
      if (publishing.is_pending(shard))
        add({.code = "publish_incomplete", .cause = publishing.obstacle(shard)});
      if (deadlines.is_overdue(shard))
        add({.code = "erasure_overdue", .cause = engine::ErasureDeadlines::obstacle(shard)});
      if (const auto deleted = lane.core().ctx.log->has_deleted(log); !deleted)
        add({.code = "journal_undeleted", .cause = deleted.error().message});
    }
    return issues;
  }

  // Returns one issue for each code and type.
  static HostHealth::Issues merged(std::vector<HealthIssue> of_shards) {
    std::ranges::sort(of_shards, {}, &HealthIssue::shards);
    HostHealth::Issues issues;
    for (const HealthIssue& one : of_shards) {
      const auto same = std::ranges::find_if(
          issues, [&](const HealthIssue& other) { return other.code == one.code && other.type == one.type; });
      if (same == issues.end()) {
        issues.push_back(one);
        continue;
      }
      same->shards.push_back(one.shards.front());
      if (same->cause.empty()) same->cause = one.cause;
    }
    return issues;
  }

  const HostParts& host_;
  Features::Clock::time_point due_;
  const std::shared_ptr<Census> census_ = std::make_shared<Census>();
};

}  // namespace

void add_type_jobs(HostParts& host) {
  auto& monitor = host.features.make<JobMonitor>(host);
  host.features.on_poll(std::bind_front(&JobMonitor::poll, &monitor));
  host.health.add_warnings(std::bind_front(&JobMonitor::add_warnings, &monitor));
  host.routes.begin_section(management::Section::shards);
  add_shard_job(host, management::endpoints::publish_shard, advance_publishing);
  add_shard_job(host, management::endpoints::purge_shard, advance_purge);
}

}  // namespace shoal::control
