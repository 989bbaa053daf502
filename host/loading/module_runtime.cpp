#include "host/loading/module_runtime.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <string_view>
#include <utility>

#include "host/engine/turns/crash_report.hpp"
#include "host/loading/module_fit.hpp"
#include "host/loading/module_info.hpp"
#include "host/loading/restart_advice.hpp"
#include "host/process/clock.hpp"

namespace shoal::control {

namespace {

namespace fs = std::filesystem;

using Begun = modules::Registry::Begun;

std::shared_ptr<const modules::EntityType> type_named(const Begun& begun, const std::string& name) {
  const auto found = std::ranges::find_if(begun.types, [&](const auto& type) { return type->name == name; });
  return found == begun.types.end() ? nullptr : *found;
}

std::string not_ready_reason(const Begun& begun) {
  return begun.types.empty() ? "" : begun.generation->readiness().reason();
}

// The setting types.NAME.module specifies which module is expected to provide a type.
void warn_of_other_provider(const config::Config& config, const Begun& begun) {
  for (const config::EntityType& configured : config.types) {
    if (configured.module.empty() || configured.module == begun.generation->id()) continue;
    if (!type_named(begun, configured.name)) continue;
    spdlog::warn("types.{}.module is {}, but module {} provides the type", configured.name, configured.module,
                 begun.generation->id());
  }
}

Error no_thread_left() {
  return error(ErrorCode::unavailable,
               "an init or deinit of a module hangs on {} threads, and the last one is kept for a rollback: "
               "restart the hosts one at a time",
               base::Worker::threads_max - 1);
}

}  // namespace

bool ModuleRuntime::lacks_copy(const std::string& module, const deployment::File& file) const {
  if (options_.files->has_copy(file.sha256)) return false;
  const Result<Source> source = options_.source_of(module, file);
  return source && !source.value().place.sha256.empty();
}

// [the module thread]
Result<Begun> ModuleRuntime::begin(const std::string& module, const Source& source,
                                   const std::optional<Trial>& trial, const std::string& tried,
                                   const std::optional<EndedGenerations::Ended>& reserve) const {
  SHOAL_TRY(file, options_.files->read(source.place));
  const bool has_reserve = reserve && reserve->sha256 == file.sha256;
  const auto begin_fresh = [&]() -> Result<Begun> {
    // A library that gets no key may abort, or use another library's.
    if (has_reserve && are_thread_keys_scarce())
      return error(ErrorCode::failed, "few keys for thread-specific data are left");
    if (trial && tried != file.sha256) SHOAL_TRYV(as_load_result(options_.files->run_trial(*trial, file)));
    return options_.registry->begin_beside(file, source.of_module, *source.config);
  };
  Result<Begun> attempt = begin_fresh();
  if (!attempt && has_reserve) {
    const Error why = attempt.error();
    attempt = options_.registry->begin_beside(file, source.of_module, *source.config, &reserve->mapping);
    if (attempt) {
      spdlog::warn("module {} reuses the static variables of an earlier generation: {}", module, why.message);
    }
  }
  SHOAL_TRY(begun, std::move(attempt));
  for (const auto& [type, why] : source.unresolved_types) {
    if (type_named(begun, type)) return error(ErrorCode::bad_config, why);
  }
  if (source.check && begun.generation->id() == module) SHOAL_TRYV(source.check(begun));
  if (begun.generation->id() == module) return begun;
  return error(ErrorCode::refused, "{}the file contains module {}, not {}", modules::about_file(file.source),
               begun.generation->id(), module);
}

// A generation whose handler or deinit hangs never ends, so half of the time is left for a fresh copy.
void ModuleRuntime::load(const std::string& module, const deployment::File& file, Done done) {
  if (!is_former(module, file) || !awaits_reserve(file.sha256))
    return start_load(module, file, std::move(done));
  spdlog::info("module {}: the load of {} waits for its last generation to end", module, file.text());
  postponed_.push_back(
      {module, file, std::move(done), process::steady_ms() + options_.fallback_timeout_ms / 2});
}

// A starting host has nothing to lose in a crash, so it skips the trial.
void ModuleRuntime::start_load(const std::string& module, const deployment::File& file, Done done) {
  const Result<Source> source = options_.source_of(module, file);
  const auto trial =
      options_.types->opens_types() ? std::optional(options_.files->next_trial()) : std::nullopt;
  auto job = [this, module, file, source, trial, tried = std::exchange(tried_sha256_, {}),
              reserve = ended_.reserve_of(file.sha256), is_rollback = is_former(module, file),
              done = std::move(done)] {
    // If this init hung too, no thread would be left for a rollback.
    const bool is_last_thread = options_.thread->overtaken_count() + 1 == base::Worker::threads_max;
    const Result<Begun> begun = !source ? source.error()
                                : trial && is_last_thread && !is_rollback
                                    ? no_thread_left()
                                    : begin(module, source.value(), trial, tried, reserve);
    return [this, module, file, source, done, begun] {
      begun ? admit({module, file, begun.value()}, source.value().config, done) : done(begun.error());
    };
  };
  options_.thread->put(source ? source.value().place.path : "", std::move(job));
}

// Renames come first, because admitting a type creates its log, and `renamed_from` could not abandon that
// one.
void ModuleRuntime::admit(const Loaded& loaded, const std::shared_ptr<const config::Config>& config,
                          const Done& done) {
  options_.check_renames(loaded.file, loaded.begun.generation, config,
                         [this, loaded, config, done](const Result<void>& checked) {
                           if (checked) return admit_contents(loaded, config, done);
                           retired_.push_back(loaded.begun);
                           done(checked);
                         });
}

// The shapes come last, because the catalog must not list those of a generation that cannot run.
void ModuleRuntime::admit_contents(const Loaded& loaded, const std::shared_ptr<const config::Config>& config,
                                   const Done& done) {
  const auto admit_types = [&](const modules::Registry::Types& types) {
    return options_.types->admit(types, *config);
  };
  if (const auto added = options_.registry->add(loaded.begun, admit_types); !added) {
    retired_.push_back(loaded.begun);
    return done(added.error());
  }
  options_.admit_shapes(loaded.file, loaded.begun.generation, config,
                        [this, loaded, config, done](const Result<void>& admitted) {
                          if (admitted) {
                            add(loaded, *config);
                          } else {
                            options_.registry->remove(*loaded.begun.generation);
                            retired_.push_back(loaded.begun);
                          }
                          done(admitted);
                        });
}

void ModuleRuntime::add(Loaded loaded, const config::Config& config) {
  const Begun& begun = loaded.begun;
  for (modules::Strategy& strategy : loaded.begun.strategies)
    strategy.generation = begun.generation->number();
  const modules::Generation& generation = *begun.generation;
  spdlog::info("module {} {} is loaded as generation {} from {}", generation.id(), generation.version(),
               generation.number().value, generation.source().string());
  warn_of_other_provider(config, begun);
  begun.generation->set_revision(loaded.file.revision);
  engine::report_crashes_of(generation);
  retire([&](const Loaded& earlier) { return earlier.file == loaded.file; });
  loaded.signature = control::signature_of(begun);
  loaded.shapes = modules::read_stored_shapes(generation.stored_shapes()).value_or(modules::StoredShapes{});
  loaded_.push_back(std::move(loaded));
}

bool ModuleRuntime::is_former(const std::string& module, const deployment::File& file) const {
  const auto running = running_.find(module);
  return running != running_.end() && running->second.plan.former_file == file;
}

bool ModuleRuntime::awaits_reserve(const std::string& sha256) const {
  const auto is_of_file = [&](const Begun& begun) { return begun.generation->sha256() == sha256; };
  return (ending_.contains(sha256) || std::ranges::any_of(retired_, is_of_file)) &&
         !ended_.reserve_of(sha256);
}

void ModuleRuntime::resume_loads() {
  for (Postponed& one : std::exchange(postponed_, {})) {
    if (awaits_reserve(one.file.sha256) && process::steady_ms() < one.deadline_ms) {
      postponed_.push_back(std::move(one));
    } else {
      start_load(one.module, one.file, std::move(one.done));
    }
  }
}

void ModuleRuntime::retire(const std::function<bool(const Loaded&)>& is_over) {
  for (Loaded& loaded : std::exchange(loaded_, {})) {
    if (!is_over(loaded)) {
      loaded_.push_back(std::move(loaded));
      continue;
    }
    options_.registry->remove(*loaded.begun.generation);
    retired_.push_back(std::move(loaded.begun));
  }
}

void ModuleRuntime::reload_strategies(const std::function<void()>& then) {
  const auto left = std::make_shared<std::size_t>(1);
  const base::Worker::Completion count_down = [left, then] {
    if (--*left == 0) then();
  };
  for (const Loaded& loaded : loaded_) {
    if (loaded.begun.strategies.empty()) continue;
    const Result<Source> source = options_.source_of(loaded.module, loaded.file);
    if (!source || !source.value().place.sha256.empty()) continue;
    ++*left;
    const base::Worker::Completion load_again = [this, module = loaded.module, file = loaded.file,
                                                 count_down] {
      load(module, file, [this, module, count_down](const Result<void>& done) {
        if (!done) spdlog::error("{}; its previously loaded strategies stay in effect", done.error().message);
        const auto running = running_.find(module);
        if (done && running != running_.end()) run(deployment::Plan(running->second.plan));
        count_down();
      });
    };
    options_.thread->put("", [path = source.value().place.path, sha256 = loaded.begun.generation->sha256(),
                              count_down, load_again] {
      const Result<modules::ModuleFile> now = modules::read_module_file(path);
      return now && now.value().sha256 == sha256 ? count_down : load_again;
    });
  }
  count_down();
}

const Begun* ModuleRuntime::find(const deployment::File& file) const {
  const auto found = std::ranges::find(loaded_, file, &Loaded::file);
  return found == loaded_.end() ? nullptr : &found->begun;
}

bool ModuleRuntime::is_loaded(const deployment::File& file) const { return find(file) != nullptr; }

deployment::Signature ModuleRuntime::signature_of(const deployment::File& file) const {
  return std::ranges::find(loaded_, file, &Loaded::file)->signature;
}

// A type that exists in only one generation runs entirely on that generation. A dropped type runs until the
// replacement ends, and an added type runs as soon as the share exceeds 0. If the module declares its
// readiness, an added type opens at once, because it may be the one that makes the module ready.
TypeRollouts::Rollouts ModuleRuntime::rollouts_of(const Running& running) const {
  using modules::Rollout;
  const deployment::Plan& plan = running.plan;
  TypeRollouts::Rollouts rollouts;
  for (const auto& type : running.old_one.types) {
    Rollout& rollout = rollouts[type->name] = {type, type_named(running.new_one, type->name)};
    if (!rollout.new_type) continue;
    rollout.share = plan.share;
    rollout.stage = plan.is_switching ? Rollout::Stage::switching : Rollout::Stage::loaded;
    rollout.on_stuck = plan.resets_stuck ? Rollout::OnStuck::reset : Rollout::OnStuck::stay;
  }
  for (const auto& type : running.new_one.types) {
    if ((plan.is_switching || type->declares_readiness()) &&
        (plan.share > 0 || options_.types->has(type->name)))
      rollouts.try_emplace(type->name, Rollout{type});
  }
  const Begun& on_trial = plan.trial == deployment::Plan::Trial::of_new ? running.new_one : running.old_one;
  for (auto& [name, rollout] : rollouts) {
    const auto type = type_named(on_trial, name);
    if (!type || plan.trial == deployment::Plan::Trial::none) continue;
    rollout.trial = type == rollout.old_type ? Rollout::Trial::of_old : Rollout::Trial::of_new;
    const auto fallback = type_named(running.fallback, name);
    if (!fallback) continue;
    // Stand-ins keep a replaced generation up to date, for reruns and for a rollback.
    const bool has_stand_ins =
        !plan.new_file && fallback->declares_readiness() && options_.types->has_local_workers(name);
    const bool is_withheld = running.fallback_use == FallbackUse::withheld;
    if (has_stand_ins || (!is_withheld && can_fall_back(*type, *fallback))) rollout.fallback = fallback;
  }
  for (const deployment::MessageName& removed : plan.removed_messages) {
    const auto rollout = rollouts.find(removed.type);
    if (rollout != rollouts.end()) rollout->second.removed_messages.push_back(removed.message);
  }
  return rollouts;
}

ModuleRuntime::FallbackUse ModuleRuntime::Running::due_fallback_use() const {
  if (not_ready_reason(fallback).empty()) return FallbackUse::ready;
  return process::steady_ms() < fallback_deadline_ms ? FallbackUse::awaited : FallbackUse::withheld;
}

void ModuleRuntime::follow_fallbacks() {
  for (auto& [module, running] : running_) {
    const FallbackUse use = running.due_fallback_use();
    if (std::exchange(running.fallback_use, use) == use) continue;
    if (use == FallbackUse::withheld) {
      spdlog::warn("module {}: input no longer waits for the former version {}, which is not ready: {}",
                   module, running.fallback.generation->version(), not_ready_reason(running.fallback));
    }
    options_.types->set(module, rollouts_of(running), running.plan.number);
  }
}

void ModuleRuntime::run(const deployment::Plan& plan) {
  const auto begun_of = [this](const std::optional<deployment::File>& file) {
    return file ? *find(*file) : Begun{};
  };
  Running& running = running_[plan.module];
  // Only the fallback with which the module starts is awaited, so a module that is serving never pauses.
  std::int64_t deadline_ms =
      plan.fallback_file == running.plan.fallback_file ? running.fallback_deadline_ms : 0;
  if (!running.old_one.generation) deadline_ms = process::steady_ms() + options_.fallback_timeout_ms;
  running = {plan, begun_of(plan.old_file), begun_of(plan.new_file), begun_of(plan.fallback_file),
             deadline_ms};
  running.fallback_use = running.due_fallback_use();
  retire([&](const Loaded& loaded) {
    return loaded.module == plan.module && loaded.file != plan.old_file && loaded.file != plan.new_file &&
           loaded.file != plan.fallback_file;
  });
  update_standby(plan);
  // The old generation keeps managing the source offsets until the replacement ends.
  if (options_.sources != nullptr && running.old_one.generation && running.old_one.strategies.empty())
    options_.sources->module_loaded(running.old_one.generation);
  publish();
  options_.types->set(plan.module, rollouts_of(running), plan.number);
}

void ModuleRuntime::update_standby(const deployment::Plan& plan) {
  for (Loaded& loaded : loaded_) {
    const bool is_standby = !plan.new_file && loaded.file == plan.fallback_file;
    if (loaded.module != plan.module || std::exchange(loaded.is_standby, is_standby) == is_standby) continue;
    if (is_standby) {
      options_.registry->remove(*loaded.begun.generation);
    } else {
      options_.registry->restore(loaded.begun);
    }
  }
}

void ModuleRuntime::publish() {
  std::vector<management::ModuleInfo> listed;
  std::vector<std::shared_ptr<const modules::Generation>> measured;
  std::vector<modules::Strategy> strategies;
  modules::Formats formats;
  for (const auto& [module, running] : running_) {
    const bool runs_new = running.plan.is_switching && running.plan.share == deployment::full_share;
    const Begun& used = runs_new ? running.new_one : running.old_one;
    strategies.insert(strategies.end(), used.strategies.begin(), used.strategies.end());
    formats.insert(formats.end(), used.formats.begin(), used.formats.end());
    for (const Begun* begun : {&running.old_one, &running.new_one}) {
      if (!begun->generation) continue;
      listed.push_back(module_info_of(*begun));
      if (begun->strategies.empty()) measured.push_back(begun->generation);
    }
  }
  std::ranges::sort(listed, {}, &management::ModuleInfo::generation);
  if (options_.on_strategies) options_.on_strategies(strategies);
  options_.registry->use_formats(std::move(formats));
  const std::lock_guard lock(mutex_);
  listed_ = std::move(listed);
  measured_ = std::move(measured);
}

deployment::Progress ModuleRuntime::progress(const std::string& module) const {
  const Running& running = running_.at(module);
  deployment::Progress progress;
  for (const auto* begun : {&running.old_one, &running.new_one}) {
    if (begun->generation)
      progress.generations.push_back({begun->generation->version(), begun->generation->sha256()});
  }
  progress.old_not_ready = not_ready_reason(running.old_one);
  progress.new_not_ready = not_ready_reason(running.new_one);
  if (progress.new_not_ready.empty() && !running.new_one.types.empty())
    progress.new_not_ready = options_.writers->waits_for();
  progress.replaced_mapped = options_.registry->mapped()[module].generations - progress.generations.size();
  if (const auto& newest = (running.new_one.generation ? running.new_one : running.old_one).generation) {
    for (const auto& library : newest->mapping().shared_libraries) {
      if (progress.libraries.size() < deployment::Progress::libraries_max) progress.libraries.insert(library);
    }
  }
  options_.types->add_progress(module, running.new_one.generation.get(), progress);
  for (const auto& type : running.new_one.types) {
    if (std::ranges::count(progress.types, type->name, &deployment::TypeProgress::name) == 0)
      progress.types.push_back({type->name});
  }
  for (deployment::TypeProgress& type : progress.types) {
    type.is_in_old = type_named(running.old_one, type.name) != nullptr;
    type.is_in_new = type_named(running.new_one, type.name) != nullptr;
    if (progress.growing_lag.empty() && lags_.contains(module))
      progress.growing_lag = lags_.at(module).new_one_of(type.name);
  }
  return progress;
}

void ModuleRuntime::set_growing_lags(const GrowingLags::Partitions& partitions) {
  for (const auto& [module, running] : running_)
    lags_[module].observe(partitions, running.plan, process::steady_ms());
}

void ModuleRuntime::add_issues(management::Check& issues) const {
  const auto add = [&issues](const Begun& begun, std::string_view role = "") {
    std::string reason = not_ready_reason(begun);
    if (reason.empty()) return;
    issues.add(management::Severity::starting,
               {.code = "module_not_ready",
                .message = fmt::format("module {} {}{} is not ready", begun.generation->id(),
                                       begun.generation->version(), role),
                .cause = std::move(reason)});
  };
  for (const auto& [module, running] : running_) {
    const std::uint32_t share = running.plan.is_switching ? running.plan.share : 0;
    if (share < deployment::full_share) add(running.old_one);
    if (share > 0) add(running.new_one);
    if (running.fallback_use == FallbackUse::awaited)
      add(running.fallback, ", the fallback of the version on trial,");
  }
}

void ModuleRuntime::add_warnings(const config::Config& config,
                                 std::vector<management::HealthIssue>& warnings) const {
  std::vector<RunningGeneration> all;
  for (const Loaded& one : loaded_) {
    if (!one.is_standby)
      all.push_back({{one.module, &one.signature, &one.shapes}, one.begun.generation.get()});
  }
  add_fit_warnings(config, all, warnings);
}

// No new reference to a retired generation can be created, so its use count never increases.
void ModuleRuntime::poll() {
  follow_fallbacks();
  resume_loads();
  ended_.poll([this](const EndedGenerations::Ended& ended) {
    const auto running = running_.find(ended.module);
    if (running == running_.end()) return false;
    const std::optional<deployment::File>& former = running->second.plan.former_file;
    return former && former->sha256 == ended.sha256 && !is_loaded(*former);
  });
  for (Begun& begun : std::exchange(retired_, {})) {
    const auto is_free = [](const auto& part) { return part.use_count() == 1; };
    const bool has_free_parts =
        std::ranges::all_of(begun.types, is_free) && std::ranges::all_of(begun.formats, is_free);
    const auto running = running_.find(begun.generation->id());
    const bool is_unloaded = running != running_.end() && !running->second.old_one.generation;
    if (has_free_parts && is_unloaded && options_.sources != nullptr)
      options_.sources->module_unloaded(running->first);
    if (!has_free_parts ||
        std::cmp_greater(begun.generation.use_count(), 1 + begun.types.size() + begun.formats.size())) {
      retired_.push_back(std::move(begun));
      continue;
    }
    const std::string path = begun.generation->source();
    ending_.insert(begun.generation->sha256());
    options_.thread->put(path, [this, ending = std::move(begun)]() mutable {
      const management::ModuleInfo info = module_info_of(ending);
      EndedGenerations::Ended ended{info.id, info.sha256, ending.generation->mapping()};
      ending = {};
      spdlog::info("generation {} of module {} {} has been unloaded", info.generation, info.id, info.version);
      return base::Worker::Completion([this, ended = std::move(ended)]() mutable {
        ending_.erase(ending_.find(ended.sha256));
        ended_.add(std::move(ended));
      });
    });
  }
}

std::set<fs::path> ModuleRuntime::mapped_copies() const {
  std::set<fs::path> copies;
  const auto add_names = [&](const Begun& begun) {
    copies.merge(std::set(begun.generation->mapping().names));
  };
  for (const Loaded& loaded : loaded_) add_names(loaded.begun);
  std::ranges::for_each(retired_, add_names);
  ended_.add_names(copies);
  return copies;
}

std::vector<management::ModuleInfo> ModuleRuntime::list() const {
  const std::lock_guard lock(mutex_);
  return listed_;
}

std::vector<management::ModuleMetric> ModuleRuntime::metrics() const {
  std::vector<management::ModuleMetric> all;
  const std::lock_guard lock(mutex_);
  for (const auto& generation : measured_) {
    for (modules::MetricValue& metric : generation->metrics()) {
      all.push_back({generation->id(), generation->number().value, std::move(metric.name),
                     std::move(metric.help), metric.kind == SHOAL_METRIC_COUNTER, metric.value});
    }
  }
  return all;
}

std::vector<management::PublishedMetrics> ModuleRuntime::published_metrics() const {
  std::vector<management::PublishedMetrics> all;
  const std::lock_guard lock(mutex_);
  for (const auto& generation : measured_) {
    all.push_back({generation->id(), generation->number().value, generation->metric_families()});
    if (auto json = generation->published_metrics())
      all.push_back({generation->id(), generation->number().value, [json] { return *json; }});
  }
  return all;
}

}  // namespace shoal::control
