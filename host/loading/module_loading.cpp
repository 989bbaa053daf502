#include "host/loading/module_loading.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/config/type_settings.hpp"
#include "host/process/clock.hpp"
#include "shoal/detail/partitioners.hpp"

namespace shoal::control {

namespace {

using application::HostPhase;
using management::Severity;

constexpr std::chrono::minutes cleanup_interval{1};
constexpr std::chrono::seconds census_interval{2};
// A revision that takes longer to converge is reported.
constexpr std::chrono::minutes convergence_warning{1};

void log_info(const std::string& text) { spdlog::info("{}", text); }
void log_warning(const std::string& text) { spdlog::warn("{}", text); }

// Passivated entities are not counted anywhere, so they are estimated from the sizes of the logs.
std::uint64_t entities_to_recover(const engine::OpenType& type) {
  constexpr std::uint64_t log_bytes_per_entity = 128;
  std::uint64_t log_bytes = 0;
  for (const engine::ShardLoad& load : *type.loads)
    log_bytes += load.log_bytes.load(std::memory_order_relaxed);
  return std::max(type.sum(&engine::TypeCounters::entities), log_bytes / log_bytes_per_entity);
}

const config::Module* find_module(const config::Config& config, const std::string& name) {
  const auto found = std::ranges::find(config.modules, name, &config::Module::name);
  return found == config.modules.end() ? nullptr : &*found;
}

}  // namespace

ModuleLoading::ModuleLoading(Options options)
    : options_(std::move(options)),
      peers_(options_.make_peers ? options_.make_peers(*this)
                                 : solo_.emplace(node_.name, *options_.store, *this, options_.wake)),
      files_({&config_, options_.own_file, options_.registry, &peers_, options_.revisions, &file_thread_,
              options_.trial}),
      runtime_({options_.registry, options_.types.sources, &types_, &thread_, &files_, &writers_,
                std::bind_front(&ModuleLoading::source_of, this),
                std::bind_front(&ModuleLoading::is_wanted, this), options_.on_strategies,
                node_.module_load_timeout_ms, options_.types.lanes}),
      deployer_({node_.name, node_.module_trial_ms, &runtime_, &peers_, options_.store, log_info, log_warning,
                 node_.module_load_timeout_ms}),
      controller_({node_.name,
                   {&peers_, this, options_.revisions, options_.saved_revisions->history(),
                    std::bind_front(&application::DiskRevisions::save, options_.saved_revisions), log_warning,
                    options_.admit_revision, options_.stored_version},
                   &deployer_,
                   log_info}) {}

// Only a file that a revision names is ever loaded, whatever the coordinator's table says.
Result<ModuleRuntime::Source> ModuleLoading::source_of(const std::string& module,
                                                       const deployment::File& file) const {
  const application::Revision* revision = revision_of(controller_.keeper().history(), module, file);
  if (revision == nullptr)
    return error(ErrorCode::not_found, "no stored revision has {} of module {}", file.text(), module);
  SHOAL_TRY(place, files_.place_of(*revision->document.find(config::Document::Kind::module, module)));
  SHOAL_TRY(resolved, resolve(revision->document, *config_.get()));
  std::map<std::string, std::string> unresolved_types;
  for (const auto& [kind, name, message] : resolved.unresolved) {
    if (kind == config::Document::Kind::module && name == module)
      return error(ErrorCode::bad_config, message);
    if (kind == config::Document::Kind::type) unresolved_types.emplace(name, message);
  }
  resolved.config.revision = revision->number;
  const auto config = std::make_shared<const config::Config>(std::move(resolved.config));
  return ModuleRuntime::Source{std::move(place), find_module(*config, module)->config, config,
                               std::move(unresolved_types)};
}

bool ModuleLoading::is_wanted(const std::string& module) const {
  return wanted_ && !other_roles_.contains(module);
}

void ModuleLoading::run(const application::Wanted& wanted) {
  wanted_ = wanted;
  follow_wanted(types_.opens_types() ? FormerSinks::keep : FormerSinks::drop);
}

// A removed sink stays until the types that the same revision removes or reopens have closed their shards.
// If the application contradicts this host's settings, or a running type would lose its own, the host keeps
// the application that it runs.
void ModuleLoading::follow_wanted(FormerSinks former_sinks) {
  const application::Wanted& wanted = *wanted_;
  const auto running = config_.get();
  has_former_sinks_ = false;
  const std::uint64_t newest = controller_.keeper().newest().number;
  if (std::exchange(writers_revision_, newest) != newest) writers_.refresh();
  Result<config::Resolved> resolved = resolve(wanted.document, *running);
  unresolved_.clear();
  if (!resolved) return unresolved_.push_back(resolved.error().message);
  bool is_usable = true;
  for (const auto& [kind, name, message] : resolved.value().unresolved) {
    unresolved_.push_back(message);
    is_usable = is_usable && !(kind == config::Document::Kind::type && options_.registry->find_type(name));
  }
  if (!is_usable) return;
  config::Config& next = resolved.value().config;
  next.revision = wanted.revision;
  next.definitions = wanted.definitions;
  want_writers(next.sinks);
  for (const config::Sink& sink : running->sinks) {
    const auto same = std::ranges::find(next.sinks, sink.name, &config::Sink::name);
    // A changed sink keeps its settings until the new ones can be written.
    if (same != next.sinks.end() && types_.opens_types() && !writers_.format_of(*same).is_open &&
        writers_.format_of(sink).is_open)
      *same = sink;
    if (former_sinks == FormerSinks::drop || same != next.sinks.end()) continue;
    if (!writers_.format_of(sink).is_open) continue;  // it would hold back the types that are opening
    next.sinks.push_back(sink);
    has_former_sinks_ = true;
  }
  for (const config::Module& module : next.modules)
    has_role_of(next, module) ? void(other_roles_.erase(module.name))
                              : void(other_roles_.insert(module.name));
  if (const Result<void> followed = options_.follow(std::move(next)); !followed)
    unresolved_.push_back(followed.error().message);
  types_.poll();
}

// The newest revision's sinks are opened while its modules load, so that both can take effect together.
void ModuleLoading::want_writers(const SinkWriters::Sinks& current) {
  const auto newest = resolve(controller_.keeper().newest().document, *config_.get());
  writers_.want(current, newest ? newest.value().config.sinks : current);
}

void ModuleLoading::check(application::Candidate candidate,
                          std::function<void(Result<application::Verdict>)> done) {
  checks_.check(std::move(candidate), controller_.keeper().newest(), running_types(), std::move(done));
}

std::string ModuleLoading::waits_for() const {
  if (!unresolved_.empty()) return unresolved_.front();
  if (std::string text = writers_.waits_for(); !text.empty()) return text;
  if (!types_.opens_types()) return "its types are not open yet";
  if (std::string text = types_.waits_for(); !text.empty() || !options_.types.sharding) return text;
  const auto view = options_.types.sharding();
  for (const auto& type : options_.types.lanes->types()) {
    if (type->is_local || options_.types.lanes->is_withdrawn(*type)) continue;
    const sharding::HomeTable::Type* known = view->table->find(sharding::TypeNumber{type->number.value});
    const auto is_homeless = [](const sharding::Home& home) { return !home.owner.exists(); };
    if (known == nullptr || (may_be_home(*config_.get(), settings_of(*config_.get(), type->name)) &&
                             std::ranges::any_of(known->homes, is_homeless)))
      return fmt::format("shards of type {} have no homes yet", type->name);
  }
  const std::size_t coming = view->coming();
  return coming == 0 ? "" : fmt::format("{} shards are not open yet", coming);
}

application::RunningTypes ModuleLoading::running_types() const {
  application::RunningTypes types;
  for (const management::ModuleInfo& module : runtime_.list()) {
    for (const std::string& name : module.types) {
      application::RunningType& type = types[name] = {module.id};
      const auto open = options_.types.types->find(name);
      if (!open) continue;
      type.shards = open->shard_count;
      if (open->placement->is_settled())
        type.partitioner = detail::ShardFunction::parse(open->partitioner).partitioner;
      type.entities_max = entities_to_recover(*open);
      type.has_parked = open->sum(&engine::TypeCounters::parked) > 0;
      type.is_suspended = options_.types.lanes->suspension_of(*open) != engine::Suspension::none;
    }
  }
  return types;
}

// The host's values may have changed, and may have cured a failure.
void ModuleLoading::reload(application::HostFile::Done done) {
  writers_.refresh();
  if (wanted_) follow_wanted(FormerSinks::keep);
  runtime_.reload_strategies([this, done = std::move(done)] { controller_.reload(done); });
  options_.wake();
}

void ModuleLoading::serve(const std::string& request, deployment::Answered done) {
  controller_.serve(request, std::move(done));
}

void ModuleLoading::poll(Clock::time_point now) {
  if (is_shut_down()) return types_.finish_reopens();
  thread_.poll();
  file_thread_.poll();
  if (options_.revisions != nullptr) options_.revisions->poll();
  if (solo_) solo_->poll();
  types_.poll();
  runtime_.poll();
  controller_.poll(
      {std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch()).count(), process::unix_ms()});
  if (wanted_ && writers_revision_ != controller_.keeper().newest().number) follow_wanted(FormerSinks::keep);
  if (writers_.poll(now, config_.get()->sinks)) follow_wanted(FormerSinks::keep);
  if (has_former_sinks_ && !types_.runs_former_types()) follow_wanted(FormerSinks::drop);
  if (now >= census_due_ && thread_.job_count() == 0) {
    census_due_ = now + census_interval;
    restart_cause_ = why_restart(modules::footprint_of_unused(files_.directory(), runtime_.mapped_copies()),
                                 memory_limit_bytes_);
  }
  publish(now);
  if (now < cleanup_due_ || thread_.job_count() > 0) return;
  if (const auto needed = controller_.needed_copies()) {
    files_.retain(*needed, runtime_.mapped_copies());
    cleanup_due_ = now + cleanup_interval;
  }
}

void ModuleLoading::add_issues(Published& published, Clock::time_point now) {
  published.warnings = deployer_.trial_warnings();
  std::vector<Error> failures = deployer_.health_issues();
  for (const Error& failure : controller_.file().module_failures()) {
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
  runtime_.add_issues(published.issues);
  if (!restart_cause_.empty())
    published.warnings.push_back({.code = "restart_advised", .cause = restart_cause_});
  // A host whose types are running stays ready, because a revision reaches all hosts at the same time.
  if (options_.types.lanes->awaits_sinks()) {
    published.issues.add(Severity::starting, {.code = "sink_not_open", .cause = writers_.waits_for()});
  } else {
    for (const std::string& cause : writers_.failures())
      published.warnings.push_back({.code = "sink_not_updated", .cause = cause});
  }
  published.has_failure = !failures.empty() || !unresolved_.empty();
  for (const std::string& cause : unresolved_)
    published.issues.add(Severity::unready, {.code = "application_unresolved", .cause = cause});
  const application::Keeper& keeper = controller_.keeper();
  for (const std::string& cause : {keeper.damage(), keeper.unsaved()})
    published.issues.add(Severity::unhealthy, {.code = "application_not_stored", .cause = cause});
  if (std::string stale = controller_.file().staleness(); !stale.empty())
    published.warnings.push_back({.code = "stale_file", .cause = std::move(stale)});
  if (const application::Revision& newest = keeper.newest();
      keeper.has_synced() && newest.number > 0 && newest.cluster_version < keeper.build().version_max) {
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
  const std::string waits_for = controller_.waits_for();
  if (!controller_.is_running())
    published.issues.add(Severity::starting, {.code = "application_pending", .cause = waits_for});
  if (controller_.has_applied_newest() || waits_for.empty()) return converging_since_.reset();
  if (!converging_since_) converging_since_ = now;
  if (now - *converging_since_ < convergence_warning || published.has_failure || !controller_.is_running())
    return;
  published.warnings.push_back(
      {.code = "application_converging",
       .message = fmt::format("this host does not run revision {} completely", keeper.head().number),
       .cause = waits_for});
}

void ModuleLoading::publish(Clock::time_point now) {
  Published published;
  add_issues(published, now);
  published.is_loading = !controller_.is_running() || is_loading();
  published.reports = deployer_.reports();
  libraries_.poll(published.reports,
                  std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch()).count());
  for (const auto& [module, cause] : libraries_.differences()) {
    published.warnings.push_back(
        {.code = "libraries_differ",
         .message = fmt::format("module {} may compute different results on different members", module),
         .cause = cause});
  }
  for (const auto& [module, report] : published.reports) {
    const deployment::Deployment one = in_effect(deployer_.deployment(module), deployer_.target(module));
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

void ModuleLoading::set_step(const application::HostStep& step) {
  const std::lock_guard lock(mutex_);
  step_ = step;
}

HostPhase ModuleLoading::phase() const {
  const std::lock_guard lock(mutex_);
  return step_.phase;
}

application::TypeState ModuleLoading::state_of(const std::string& type) const {
  const auto config = config_.get();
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
management::Check ModuleLoading::check() const {
  const management::Check of_types = types_.check();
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

void ModuleLoading::add_warnings(std::vector<management::HealthIssue>& issues) const {
  const std::lock_guard lock(mutex_);
  issues.insert(issues.end(), published_.warnings.begin(), published_.warnings.end());
}

std::vector<management::DeploymentStatus> ModuleLoading::deployments() const {
  const std::lock_guard lock(mutex_);
  return published_.deployments;
}

std::string ModuleLoading::report(const std::string& module) const {
  const std::lock_guard lock(mutex_);
  const auto found = published_.reports.find(module);
  return deployment::encode(found == published_.reports.end() ? deployment::Report{.is_loading = true}
                                                              : found->second);
}

std::optional<std::filesystem::path> ModuleLoading::file(const std::string& sha256) const {
  if (!deployment::is_sha256(sha256) || !files_.has_copy(sha256)) return std::nullopt;
  return modules::copy_path(files_.directory(), sha256);
}

}  // namespace shoal::control
