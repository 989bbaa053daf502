#include "host/loading/loading_status.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include "host/config/type_settings.hpp"
#include "host/loading/restart_advice.hpp"

namespace shoal::control {

namespace {

using application::HostPhase;
using management::Severity;

constexpr std::chrono::seconds census_interval{2};
// A revision that takes longer to converge is reported.
constexpr std::chrono::minutes convergence_warning{1};

}  // namespace

void LoadingStatus::add_issues(Published& published, Clock::time_point now) {
  published.warnings = parts_.deployer.trial_warnings();
  std::vector<Error> failures = parts_.deployer.health_issues();
  for (const Error& failure : parts_.controller.file().module_failures()) {
    if (logged_failures_.insert(failure.message).second) spdlog::error("{}", failure.message);
    failures.push_back(failure);
  }
  for (const Error& failure : failures) {
    if (failure.code == ErrorCode::refused) {
      published.issues.add(Severity::unready, {.code = "module_refused", .cause = failure.message});
    } else {
      published.issues.add(Severity::unready, {.code = "module_failed", .cause = failure.message});
    }
  }
  parts_.runtime.add_issues(published.issues);
  parts_.runtime.add_warnings(*parts_.config.get(), published.warnings);
  if (!restart_cause_.empty())
    published.warnings.push_back({.code = "restart_advised", .cause = restart_cause_});
  // A host whose types are running stays ready, because a revision reaches all hosts at the same time.
  if (parts_.lanes.awaits_sinks()) {
    published.issues.add(Severity::starting, {.code = "sink_not_open", .cause = parts_.writers.waits_for()});
  } else {
    for (const std::string& cause : parts_.writers.failures())
      published.warnings.push_back({.code = "sink_not_updated", .cause = cause});
  }
  published.has_failure = !failures.empty() || !parts_.unresolved.empty();
  for (const std::string& cause : parts_.unresolved)
    published.issues.add(Severity::unready, {.code = "application_unresolved", .cause = cause});
  const application::Keeper& keeper = parts_.controller.keeper();
  for (const std::string& cause : {keeper.damage(), keeper.unsaved()})
    published.issues.add(Severity::unhealthy, {.code = "application_not_stored", .cause = cause});
  if (const std::string& cause = parts_.shapes.setback(); !cause.empty() && keeper.damage().empty())
    published.warnings.push_back({.code = "shapes_not_stored", .cause = cause});
  if (std::string stale = parts_.controller.file().staleness(); !stale.empty())
    published.warnings.push_back({.code = "stale_file", .cause = std::move(stale)});
  if (const application::Revision& newest = keeper.newest();
      keeper.has_synced() && newest.number > 0 && !keeper.needs_migration() &&
      newest.cluster_version < keeper.build().version_max) {
    published.warnings.push_back(
        {.code = "upgrade_unfinished",
         .cause =
             newest.required_version > newest.cluster_version
                 ? fmt::format("cluster version {} is committed, so hosts cannot go back; it becomes active "
                               "when all members have confirmed it",
                               newest.required_version)
                 : fmt::format("cluster version {} is active, and Shoal {} supports version {}",
                               newest.cluster_version, keeper.build().release, keeper.build().version_max),
         .command = fmt::format("shoal cluster raise-version {} --dry-run", keeper.build().version_max)});
  }
  if (!outdated_modules_.empty()) {
    published.warnings.push_back({.code = "upgrade_unfinished",
                                  .message = "the next release will refuse modules that this host runs",
                                  .cause = outdated_modules_,
                                  .next_step = "rebuild them once all hosts run this release"});
  }
  const std::string waits_for = parts_.controller.waits_for();
  if (!parts_.controller.is_running())
    published.issues.add(Severity::starting, {.code = "application_pending", .cause = waits_for});
  if (parts_.controller.has_applied_newest() || waits_for.empty()) return converging_since_.reset();
  if (!converging_since_) converging_since_ = now;
  if (now - *converging_since_ < convergence_warning || published.has_failure ||
      !parts_.controller.is_running())
    return;
  published.warnings.push_back(
      {.code = "application_converging",
       .message = fmt::format("this host does not run revision {} completely", keeper.head().number),
       .cause = waits_for});
}

void LoadingStatus::publish(Clock::time_point now) {
  if (now >= census_due_) {
    census_due_ = now + census_interval;
    // The files of a load in progress would count as replaced.
    if (parts_.thread->job_count() == 0)
      replaced_ = modules::footprint_of_unused(parts_.files.directory(), parts_.runtime.mapped_copies());
    restart_cause_ = why_restart({replaced_, parts_.registry.mapped(),
                                  parts_.types.opens_types() ? parts_.thread->overtaken_count() : 0,
                                  are_thread_keys_scarce(), memory_limit_bytes_});
    outdated_modules_ = modules::outdated_modules(parts_.registry.list());
  }
  Published published;
  add_issues(published, now);
  published.is_loading = !parts_.controller.is_running() || parts_.deployer.is_loading_first_file();
  published.reports = parts_.deployer.reports();
  libraries_.poll(published.reports,
                  std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch()).count());
  for (const auto& [module, cause] : libraries_.differences()) {
    published.warnings.push_back(
        {.code = "libraries_differ",
         .message = fmt::format("module {} may compute different results on different members", module),
         .cause = cause});
  }
  for (const auto& [module, report] : published.reports) {
    const deployment::Deployment one =
        in_effect(parts_.deployer.deployment(module), parts_.deployer.target(module));
    const deployment::Progress& progress = report.progress;
    const bool is_switching = one.step == deployment::Deployment::Step::switching && one.new_file;
    published.deployments.push_back({one.module, one.number, progress.generations.size(), one.share,
                                     progress.stuck_count, one.old_file ? one.old_file->version : "",
                                     is_switching ? one.new_file->version : "", one.note});
    published.deployed_types.insert(one.types.begin(), one.types.end());
  }
  const std::lock_guard lock(mutex_);
  published_ = std::move(published);
}

void LoadingStatus::set_step(const application::HostStep& step) {
  const std::lock_guard lock(mutex_);
  step_ = step;
}

HostPhase LoadingStatus::phase() const {
  const std::lock_guard lock(mutex_);
  return step_.phase;
}

application::TypeState LoadingStatus::state_of(const std::string& type) const {
  const auto config = parts_.config.get();
  const bool is_declared =
      has_source(*config, type) || std::ranges::count(config->types, type, &config::EntityType::name) > 0;
  const std::lock_guard lock(mutex_);
  return application::state_of({.is_provided = published_.deployed_types.contains(type),
                                .is_declared = is_declared,
                                .is_any_module_loading = published_.is_loading,
                                .has_any_module_failed = published_.has_failure},
                               step_.phase);
}

// A hot-loaded file whose `init` hangs is refused, and the running version keeps serving.
management::Check LoadingStatus::check() const {
  const management::Check of_types = parts_.types.check();
  const std::lock_guard lock(mutex_);
  management::Check check{"modules"};
  if (published_.is_loading && step_.phase >= HostPhase::syncing && published_.issues.ok) {
    const std::string path = current();
    const std::string text =
        path.empty() ? "modules are being loaded" : fmt::format("module {} is being loaded", path);
    check.add(Severity::starting, {.code = "module_loading", .message = text});
  }
  check.add(published_.issues).add(of_types);
  if (!check.fails(Severity::starting) && step_.phase < HostPhase::serving)
    check.add(Severity::starting, {.code = "host_starting", .cause = std::string(text_of(step_.waits_for))});
  return check;
}

void LoadingStatus::add_warnings(std::vector<management::HealthIssue>& issues) const {
  const std::lock_guard lock(mutex_);
  issues.insert(issues.end(), published_.warnings.begin(), published_.warnings.end());
}

std::vector<management::DeploymentStatus> LoadingStatus::deployments() const {
  const std::lock_guard lock(mutex_);
  return published_.deployments;
}

std::string LoadingStatus::report(const std::string& module) const {
  const std::lock_guard lock(mutex_);
  const auto found = published_.reports.find(module);
  return deployment::encode(found == published_.reports.end() ? deployment::Report{.is_loading = true}
                                                              : found->second);
}

}  // namespace shoal::control
