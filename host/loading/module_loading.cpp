#include "host/loading/module_loading.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/application/defaults.hpp"
#include "host/config/former_defaults.hpp"
#include "host/config/type_settings.hpp"
#include "host/loading/default_durability.hpp"
#include "host/loading/module_fit.hpp"
#include "host/loading/type_discovery.hpp"
#include "host/process/clock.hpp"
#include "host/process/memory_limit.hpp"
#include "shoal/detail/partitioners.hpp"

namespace shoal::control {

namespace {

constexpr std::chrono::minutes cleanup_interval{1};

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
      peers_(options_.make_peers ? options_.make_peers(peer_service_)
                                 : solo_.emplace(node_.name, *options_.store, peer_service_, options_.wake)),
      files_({&config_, options_.own_file, options_.registry, &peers_, options_.revisions, &file_thread_,
              options_.trial}),
      runtime_({options_.registry, options_.types.sources, &types_, &thread_, &files_, &writers_,
                std::bind_front(&ModuleLoading::source_of, this),
                std::bind_front(&ModuleLoading::is_wanted, this), options_.on_strategies,
                node_.module_load_timeout_ms, options_.types.lanes,
                std::bind_front(&ShapeGuard::check_renames, &shapes_),
                std::bind_front(&ShapeGuard::admit, &shapes_)}),
      deployer_({node_.name, node_.module_trial_ms, &runtime_, &peers_, options_.store, log_info, log_warning,
                 node_.module_load_timeout_ms,
                 [limit_bytes = memory_limit(node_)] {
                   return deployment::Memory{read_memory_used(), limit_bytes};
                 }}),
      controller_({node_.name,
                   {&peers_, this, options_.revisions, options_.saved_revisions->history(),
                    std::bind_front(&application::DiskRevisions::save, options_.saved_revisions), log_warning,
                    options_.admit_revision, options_.stored_version},
                   &deployer_,
                   log_info,
                   options_.has_claim}) {}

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
  ModuleRuntime::Source source{std::move(place), find_module(*config, module)->config, config,
                               std::move(unresolved_types)};
  if (revision->cluster_version < config::default_durability_version) return source;
  source.check = [document = revision->document, config](const modules::Registry::Begun& begun) {
    return check_durabilities(document, *config, signature_of(begun));
  };
  return source;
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
  next.newly_durable = newly_durable_types(controller_.keeper().history(), wanted);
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

void ModuleLoading::discover(const config::Document& next, const std::set<std::string>& modules,
                             std::function<void(application::Discovery)> done) {
  discover_types({*config_.get(), controller_.keeper().newest(), files_, runtime_, file_thread_}, next,
                 modules, std::move(done));
}

void ModuleLoading::check(application::Candidate candidate,
                          std::function<void(Result<application::Verdict>)> done) {
  const application::Revision& next = candidate.revision;
  if (candidate.is_cold) return checks_.check_cold(std::move(candidate), controller_.keeper().newest(), done);
  const bool has_new_file = std::ranges::count(next.targets, next.number, &deployment::Target::since) > 0;
  const auto with_shapes = [this, candidate = std::move(candidate),
                            done = std::move(done)](const Result<deployment::ShapeCatalog>& shapes) {
    if (!shapes) return done(shapes.error());
    checks_.check(candidate, controller_.keeper().newest(), running_types(), shapes.value(), done);
  };
  has_new_file ? shapes_.read(with_shapes) : with_shapes(deployment::ShapeCatalog());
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
      type.has_state = runtime_.has_state(name);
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

void ModuleLoading::poll(Clock::time_point now) {
  if (status_.is_shut_down()) return types_.finish_reopens();
  thread_.poll();
  file_thread_.poll();
  if (options_.revisions != nullptr) options_.revisions->poll();
  if (solo_) solo_->poll();
  types_.poll();
  shapes_.poll();
  runtime_.poll();
  controller_.poll(
      {std::chrono::floor<std::chrono::milliseconds>(now.time_since_epoch()).count(), process::unix_ms()});
  if (wanted_ && writers_revision_ != controller_.keeper().newest().number) follow_wanted(FormerSinks::keep);
  if (writers_.poll(now, config_.get()->sinks)) follow_wanted(FormerSinks::keep);
  if (has_former_sinks_ && !types_.runs_former_types()) follow_wanted(FormerSinks::drop);
  status_.publish(now);
  if (now < cleanup_due_ || thread_.job_count() > 0) return;
  if (const auto needed = controller_.needed_copies()) {
    files_.retain(*needed, runtime_.mapped_copies());
    cleanup_due_ = now + cleanup_interval;
  }
}

}  // namespace shoal::control
