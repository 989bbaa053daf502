#include "host/control/module_loading.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

#include "host/config/type_settings.hpp"
#include "host/control/type_policies.hpp"
#include "host/kafka/partitioner.hpp"

namespace shoal::control {

namespace {

management::ModuleInfo to_management(const modules::ModuleInfo& info) {
  return {info.id,    info.version,   info.built_with, info.sha256, info.path.string(), info.generation.value,
          info.types, info.strategies};
}

}  // namespace

ModuleLoading::ModuleLoading(Options options)
    : options_(std::move(options)), thread_(*options_.registry, options_.wake) {}

void ModuleLoading::load(const config::Module& module, const Loaded& done, const std::string& unless_sha256) {
  // The other thread reads a copy: the configuration may be read again meanwhile.
  const auto config = std::make_shared<const config::Config>(*options_.config);
  const bool taken = thread_.load(
      module, [config](std::string_view type) { return settings_of(*config, type).config; },
      [this, path = module.path, done](Result<modules::Registry::Begun> begun) {
        if (!begun) return done(begun.error());
        if (!begun.value().generation) return done(management::ModuleInfo{});
        done(open(std::move(begun).value(), path));
      },
      unless_sha256);
  if (!taken) done(error(ErrorCode::unavailable, "too many modules wait to be loaded: try again"));
}

Result<management::ModuleInfo> ModuleLoading::open(modules::Registry::Begun begun,
                                                   const std::filesystem::path& path) {
  const bool has_strategies = !begun.strategies.empty();
  SHOAL_TRY(generation,
            options_.registry->add(std::move(begun), [this](const modules::Registry::Types& types) {
              return admit_types(types);
            }));
  spdlog::info("module {} {} is loaded as generation {} from {}", generation->id(), generation->version(),
               generation->number().value, path.string());
  if (const auto provider = check_provider(*generation); !provider)
    spdlog::warn("{}", provider.error().message);
  if (has_strategies) {
    strategy_files_[path] = generation->sha256();
  } else {
    strategy_files_.erase(path);
    if (options_.sources != nullptr) options_.sources->module_loaded(generation);
  }
  if (options_.on_strategies) options_.on_strategies(options_.registry->strategies());
  for (const auto& type : options_.registry->types_of(*generation)) {
    if (options_.sources != nullptr) options_.sources->type_loaded(type->name, {type});
    if (!has_source(*options_.config, type->name)) unopened_.push_back(type);
  }
  if (opens_types_) open_types();
  std::vector<management::ModuleInfo> listed;
  for (const modules::ModuleInfo& info : options_.registry->list()) listed.push_back(to_management(info));
  const std::lock_guard lock(mutex_);
  modules_ = std::move(listed);
  if (!has_strategies) generations_.push_back(generation);
  failed_modules_.erase(path.string());
  return modules_.back();
}

void ModuleLoading::open_types() {
  std::vector<std::string> awaited;
  for (const auto& type : std::exchange(unopened_, {})) {
    if (awaits_shape(*type)) {
      unopened_.push_back(type);
      awaited.push_back(sources::nobody_can_run(*options_.config, type->name));
      continue;
    }
    const Result<void> admitted = is_admitted_late(*type) ? admit_to_journal(*type) : success();
    if (admitted) {
      open_type(type);
      continue;
    }
    spdlog::error("{}", admitted.error().message);
    const std::lock_guard lock(mutex_);
    refused_types_.push_back(admitted.error().message);
  }
  const std::lock_guard lock(mutex_);
  awaited_types_ = std::move(awaited);
  opens_types_ = true;
}

bool ModuleLoading::lacks_role(const modules::EntityType& type) const {
  return !may_be_home(*options_.config, settings_of(*options_.config, type.name));
}

// The homes may have a source that this host lacks. A default that it offered would bind them.
bool ModuleLoading::awaits_shape(const modules::EntityType& type) const {
  if (!lacks_role(type)) return false;
  const sources::AgreedShape shape = sources::agreed_shape(*options_.config, options_.sharding, type.name);
  return !shape.shard_count || shape.partitioner.empty();
}

// All that may be wrong with the types of a module, before any of them is there.
Result<void> ModuleLoading::admit_types(const modules::Registry::Types& types) const {
  for (const auto& type : types) SHOAL_TRYV(type_policy(*options_.config, *type));
  for (const auto& type : types) {
    if (!has_source(*options_.config, type->name) && !is_admitted_late(*type))
      SHOAL_TRYV(admit_to_journal(*type));
  }
  return success();
}

std::uint32_t ModuleLoading::shard_count_of(const modules::EntityType& type) const {
  return sources::agreed_shape(*options_.config, options_.sharding, type.name)
      .shard_count.value_or(shards_without_source(*options_.config, type.name));
}

Result<void> ModuleLoading::admit_to_journal(const modules::EntityType& type) const {
  return options_.lanes->admit_type(type, shard_count_of(type));
}

void ModuleLoading::open_type(const std::shared_ptr<const modules::EntityType>& type) const {
  const std::string name = sources::agreed_shape(*options_.config, options_.sharding, type->name).partitioner;
  const kafka::Partitioner& way = name.empty() ? kafka::partitioners.front() : kafka::partitioner_of(name);
  const auto placement = std::make_shared<lanes::Placement>(shard_count_of(*type), way.partition_of);
  options_.types->add(options_.lanes->open_type({type}, placement, std::string(way.name)));
}

void ModuleLoading::load_configured(const std::vector<config::Module>& modules,
                                    const std::function<void()>& then) {
  auto left = std::make_shared<std::size_t>(modules.size());
  if (modules.empty() && then) then();
  loading_configured_ += modules.size();
  for (const config::Module& module : modules) {
    load(module, [this, module, left, then](const Result<management::ModuleInfo>& loaded) {
      if (!loaded) load_failed(module, loaded.error());
      --loading_configured_;
      if (--*left == 0 && then) then();
    });
  }
}

void ModuleLoading::reload(const std::vector<config::Module>& modules, const std::function<void()>& then) {
  auto left = std::make_shared<std::size_t>(1);
  const auto go_on = [this, modules, then, left] {
    if (--*left == 0) load_configured(modules, then);
  };
  const auto done = [go_on](const Result<management::ModuleInfo>& loaded) {
    if (!loaded) spdlog::error("{}; the strategies that were loaded from it stay", loaded.error().message);
    go_on();
  };
  for (const config::Module& module : options_.config->modules) {
    const auto known = strategy_files_.find(module.path);
    if (known == strategy_files_.end()) continue;
    ++*left;
    load(module, done, known->second);
  }
  go_on();
}

void ModuleLoading::load_failed(const config::Module& module, const Error& why) {
  if (why.code == ErrorCode::unavailable) waiting_modules_.push_back(module);
  const std::lock_guard lock(mutex_);
  std::string& reason = failed_modules_[module.path.string()];
  if (reason != why.message) spdlog::error("{}", why.message);
  reason = why.message;
}

void ModuleLoading::load_file(const std::string& path, const Loaded& done) {
  if (is_shut_down_) return done(error(ErrorCode::unavailable, "the host is shutting down"));
  if (const auto allowed = check_directory(path); !allowed) return done(allowed.error());
  std::error_code ignored;
  const std::filesystem::path file = std::filesystem::canonical(path, ignored);
  for (const config::Module& configured : options_.config->modules) {
    std::error_code other;
    if (std::filesystem::canonical(configured.path, other) == file) return load(configured, done);
  }
  load({file, {}}, done);
}

void ModuleLoading::look(Clock::time_point now) {
  if (is_shut_down_) return;
  thread_.look();
  if (opens_types_ && !unopened_.empty()) open_types();
  if (std::string late = late_module(); late != named_) {
    named_ = std::move(late);
    if (!named_.empty()) spdlog::error("{}", named_);
  }
  if (!has_loaded()) return;
  if (waiting_modules_.empty()) return retry_.succeeded();
  if (!retry_.is_due(now)) return;
  retry_.failed(now, 0);
  std::vector<config::Module> modules = std::exchange(waiting_modules_, {});
  {
    const std::lock_guard lock(mutex_);
    // Somebody may have loaded one of them by hand.
    std::erase_if(modules, [this](const auto& one) { return !failed_modules_.contains(one.path.string()); });
  }
  load_configured(modules);
}

Result<void> ModuleLoading::check_directory(const std::string& path) const {
  std::error_code failed;
  const std::filesystem::path file = std::filesystem::canonical(path, failed);
  if (failed) return error(ErrorCode::not_found, modules::about_file(path) + failed.message());
  for (const std::filesystem::path& directory : options_.config->node.module_directories) {
    const std::filesystem::path allowed = std::filesystem::canonical(directory, failed);
    if (failed) continue;
    const auto [end, unused] = std::mismatch(allowed.begin(), allowed.end(), file.begin(), file.end());
    if (end == allowed.end()) return success();
  }
  return error(ErrorCode::refused,
               "module file " + file.string() +
                   " is in no directory of node.module_directories: add its directory there");
}

// types.NAME.module says who must provide a type: somebody else does.
Result<void> ModuleLoading::check_provider(const modules::Generation& generation) const {
  for (const auto& type : options_.registry->types_of(generation)) {
    for (const config::EntityType& configured : options_.config->types) {
      if (configured.name != type->name || configured.module.empty() || configured.module == generation.id())
        continue;
      return error(ErrorCode::bad_config, "types." + type->name + ".module is " + configured.module +
                                              ", but module " + generation.id() + " provides the type");
    }
  }
  return success();
}

std::string ModuleLoading::trouble() const {
  std::string text = late_module();
  if (text.empty() && !has_loaded()) {
    const std::string path = current();
    text = path.empty() ? "modules are being loaded" : "module " + path + " is being loaded";
  }
  const std::lock_guard lock(mutex_);
  for (const auto& [path, why] : failed_modules_) text += (text.empty() ? "" : "; ") + why;
  for (const std::string& why : refused_types_) text += (text.empty() ? "" : "; ") + why;
  for (const std::string& why : awaited_types_) text += (text.empty() ? "" : "; ") + why;
  return text;
}

// Empty where the module that is about to begin, if there is one, has not taken long.
std::string ModuleLoading::late_module() const {
  const auto current = thread_.current();
  if (!current || Clock::now() - current->since < options_.patience) return "";
  return "module " + current->path + " has not begun within " + std::to_string(options_.patience.count()) +
         " s: see what its init waits for; modules behind it wait, too";
}

std::string ModuleLoading::current() const {
  const auto current = thread_.current();
  return current ? current->path : "";
}

std::vector<management::ModuleInfo> ModuleLoading::list() const {
  const std::lock_guard lock(mutex_);
  return modules_;
}

std::vector<management::ModuleMetric> ModuleLoading::metrics() const {
  std::vector<management::ModuleMetric> all;
  const std::lock_guard lock(mutex_);
  for (const auto& generation : generations_) {
    for (modules::MetricValue& metric : generation->metrics()) {
      all.push_back({generation->id(), generation->number().value, std::move(metric.name),
                     std::move(metric.help), metric.kind == SHOAL_METRIC_COUNTER, metric.value});
    }
  }
  return all;
}

}  // namespace shoal::control
