#include "host/modules/registry.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <utility>

#include "cluster/sharding/protocol/policy.hpp"
#include "host/config/names.hpp"
#include "host/config/type_settings.hpp"
#include "host/modules/handshake.hpp"
#include "host/modules/thread_exits.hpp"
#include "shoal/abi/allocation.h"
#include "shoal/event_number.hpp"

namespace shoal::modules {

namespace {

std::string about(const Generation& generation) {
  return fmt::format("generation {} (module {} {})", generation.number().value, generation.id(),
                     generation.version());
}

constexpr std::size_t version_hash_digits = 12;

bool replaces(const Registry::Begun& next, const Registry::Begun& loaded) {
  if (next.is_beside) return next.generation->id() == loaded.generation->id();
  if (loaded.strategies.empty()) return false;
  return next.generation->source() == loaded.generation->source() ||
         (!next.strategies.empty() && next.generation->id() == loaded.generation->id());
}

template <class Types>
std::vector<std::string> type_names_of(const Types& types) {
  std::vector<std::string> names;
  names.reserve(types.size());
  for (const auto& type : types) names.emplace_back(type->name);
  return names;
}

}  // namespace

std::string outdated_modules(const std::vector<ModuleInfo>& modules) {
  std::string text;
  for (const ModuleInfo& module : modules) {
    if (module.abi >= SHOAL_ABI) continue;
    text += fmt::format("{}module {} {} was built for ABI revision {}: {}", text.empty() ? "" : "; ",
                        module.id, module.version, module.abi, rebuild_advice(module.built_with));
  }
  return text;
}

Registry::Registry(Options options) : options_(std::move(options)) {}

// Destroys the modules in reverse order of loading.
Registry::~Registry() {
  formats_.set({});
  while (!loaded_.empty()) {
    loaded_.pop_back();
  }
}

Result<void> Registry::refuse_loaded_path(const std::filesystem::path& path) const {
  const std::lock_guard lock(mutex_);
  for (const Begun& loaded : loaded_) {
    if (loaded.strategies.empty() && loaded.generation->source() == path) {
      return error(ErrorCode::already_exists,
                   "{}the file is already loaded as {}: a host cannot load the same path twice",
                   about_file(path), about(*loaded.generation));
    }
  }
  return success();
}

Result<void> Registry::refuse_loaded_content(const ModuleFile& file) const {
  const std::lock_guard lock(mutex_);
  for (const Begun& loaded : loaded_) {
    if (loaded.strategies.empty() && loaded.generation->sha256() == file.sha256) {
      return error(ErrorCode::already_exists, "{}the same content is already loaded as {} from {}",
                   about_file(file.source), about(*loaded.generation), loaded.generation->source().string());
    }
  }
  return success();
}

Result<void> Registry::refuse_loaded_id(const Begun& begun) const {
  const std::lock_guard lock(mutex_);
  for (const Begun& loaded : loaded_) {
    if (loaded.generation->id() != begun.generation->id() || replaces(begun, loaded)) continue;
    return error(ErrorCode::already_exists,
                 "{}the module's id is already used by {} from {}: give it another id, or replace that "
                 "module with `shoal module load`",
                 about_file(begun.generation->source()), about(*loaded.generation),
                 loaded.generation->source().string());
  }
  return success();
}

Result<void> Registry::refuse_duplicate_types(const Begun& begun,
                                              const std::vector<std::string>& types) const {
  const std::lock_guard lock(mutex_);
  const std::string file = about_file(begun.generation->source());
  for (const Begun& loaded : loaded_) {
    const bool is_replaced = replaces(begun, loaded);
    for (const auto& other : loaded.types) {
      const auto same = std::ranges::find(types, event_number(other->name),
                                          [](const std::string& type) { return event_number(type); });
      if (same == types.end() || (is_replaced && other->name == *same)) continue;
      if (other->name == *same) {
        return error(ErrorCode::already_exists, "{}entity type {} is already provided by {} from {}", file,
                     other->name, about(*loaded.generation), loaded.generation->source().string());
      }
      return error(ErrorCode::already_exists,
                   "{}entity type {} and entity type {} (from {}) have names with the same CRC32C, which "
                   "identifies a type in the journal and between hosts: rename one of them",
                   file, *same, other->name, about(*loaded.generation));
    }
  }
  return success();
}

Result<void> Registry::refuse_strategies(const Begun& begun) const {
  const std::lock_guard lock(mutex_);
  const std::string file = about_file(begun.generation->source());
  std::size_t count = begun.strategies.size();
  for (const Begun& loaded : loaded_) {
    if (replaces(begun, loaded)) continue;
    count += loaded.strategies.size();
    for (const Strategy& other : loaded.strategies) {
      if (std::ranges::count(begun.strategies, other.name, &Strategy::name) == 0) continue;
      return error(ErrorCode::already_exists,
                   "{}strategy {} is already provided by {} from {}: rename the strategy, or give the new "
                   "module the same id so that it replaces the old one",
                   file, other.name, about(*loaded.generation), other.source.string());
    }
  }
  if (count <= sharding::strategies_max) return success();
  return error(ErrorCode::failed,
               "{}this host would have {} strategies, but at most {} are allowed: restart it without the "
               "modules that no type uses",
               file, count, sharding::strategies_max);
}

Result<void> Registry::refuse_duplicate_formats(const Begun& begun) const {
  const std::lock_guard lock(mutex_);
  for (const auto& format : begun.formats) {
    if (config::is_built_in_key_format(format->name) || format->name == "json") {
      return error(ErrorCode::already_exists, "{}format {} has the name of a built-in key format: rename it",
                   about_file(begun.generation->source()), format->name);
    }
    for (const Begun& loaded : loaded_) {
      if (replaces(begun, loaded) || std::ranges::count(loaded.formats, format->name, &Format::name) == 0)
        continue;
      return error(ErrorCode::already_exists, "{}format {} is already provided by {}: rename one of them",
                   about_file(begun.generation->source()), format->name, about(*loaded.generation));
    }
  }
  return success();
}

Result<std::shared_ptr<const Generation>> Registry::load(const std::filesystem::path& path,
                                                         const config::ModuleTable& module_config,
                                                         const TypeConfig& type_config,
                                                         const Accept& accept) {
  SHOAL_TRY(file, read_module_file(path));
  SHOAL_TRY(begun, begin(file, module_config, type_config));
  return add(std::move(begun), accept);
}

Result<Registry::Begun> Registry::begin(const ModuleFile& file, const config::ModuleTable& module_config,
                                        const TypeConfig& type_config) const {
  SHOAL_TRYV(refuse_loaded_path(file.source));
  SHOAL_TRYV(refuse_loaded_content(file));
  return begin_file(file, module_config, type_config, options_.log_names, Place::alone);
}

Result<Registry::Begun> Registry::begin_beside(const ModuleFile& file,
                                               const config::ModuleTable& module_config,
                                               const config::Config& application,
                                               const Mapping* reserve) const {
  const auto type_config = [&](std::string_view type) { return settings_of(application, type).config; };
  return begin_file(file, module_config, type_config, log_names(application), Place::beside, reserve);
}

GenerationNumber Registry::next_number() const {
  const std::lock_guard lock(mutex_);
  return GenerationNumber{loads_ + 1};
}

Result<Registry::Begun> Registry::begin_file(const ModuleFile& file, const config::ModuleTable& module_config,
                                             const TypeConfig& type_config,
                                             const std::map<std::string, std::string>& log_names, Place place,
                                             const Mapping* reserve) const {
  std::unique_lock opening(open_mutex_);
  SHOAL_TRY(generation,
            Generation::open(file, {next_number(), options_.copies_dir, options_.host_version, options_.log,
                                    options_.copies_key, options_.cache_dir, reserve}));
  opening.unlock();
  {
    const std::lock_guard lock(mutex_);
    MappedModule& mapped = mapped_[generation->id()];
    if (reserve == nullptr) {
      ++mapped.generations;
      mapped.last_static_tls_bytes = generation->mapping().static_tls_bytes;
      mapped.static_tls_bytes += mapped.last_static_tls_bytes;
    }
    mapped.shares_libraries |= !generation->mapping().shared_libraries.empty();
  }
  SHOAL_TRYV(generation->init(module_config));
  Begun begun{generation, {}, {}, place == Place::beside};
  SHOAL_TRY(formats, formats_of(generation));
  if (!formats.empty()) {
    begun.formats = std::move(formats);
    SHOAL_TRYV(refuse_loaded_id(begun));
    return begun;
  }

  SHOAL_TRY(strategies, generation->strategies());
  for (const shoal_strategy* strategy : strategies) {
    begun.strategies.push_back({strategy->name, file.source, generation->copy(), module_config,
                                generation->version() + " " + file.sha256.substr(0, version_hash_digits),
                                generation->number()});
  }
  if (!strategies.empty()) {
    generation->end();
    SHOAL_TRYV(refuse_strategies(begun));
    SHOAL_TRYV(refuse_loaded_id(begun));
    return begun;
  }

  SHOAL_TRY(tables, generation->entity_types());
  SHOAL_TRYV(refuse_duplicate_types(begun, type_names_of(tables)));
  SHOAL_TRYV(refuse_loaded_id(begun));
  for (const shoal_entity_type* table : tables) {
    const auto log = log_names.find(table->name);
    SHOAL_TRY(type, EntityType::configure(generation, *table,
                                          type_config ? type_config(table->name) : config::ModuleTable{},
                                          log == log_names.end() ? "" : log->second));
    begun.types.push_back(std::move(type));
  }
  return begun;
}

Result<std::shared_ptr<const Generation>> Registry::add(Begun begun, const Accept& accept) {
  // Another module may have been added since `begin`.
  SHOAL_TRYV(refuse_duplicate_types(begun, type_names_of(begun.types)));
  SHOAL_TRYV(refuse_strategies(begun));
  SHOAL_TRYV(refuse_duplicate_formats(begun));
  if (accept) SHOAL_TRYV(accept(begun.types));
  begun.generation->finish_loading(next_number());
  const std::lock_guard lock(mutex_);
  ++loads_;
  if (!begun.is_beside) std::erase_if(loaded_, [&](const Begun& loaded) { return replaces(begun, loaded); });
  loaded_.push_back(std::move(begun));
  return loaded_.back().generation;
}

void Registry::remove(const Generation& generation) {
  const std::lock_guard lock(mutex_);
  std::erase_if(loaded_, [&](const Begun& loaded) { return loaded.generation.get() == &generation; });
}

void Registry::restore(Begun begun) {
  const std::lock_guard lock(mutex_);
  loaded_.push_back(std::move(begun));
}

std::shared_ptr<const EntityType> Registry::find_type(std::string_view name) const {
  const std::lock_guard lock(mutex_);
  for (const Begun& loaded : loaded_) {
    for (const auto& type : loaded.types) {
      if (type->name == name) return type;
    }
  }
  return nullptr;
}

std::set<std::string> Registry::type_names() const {
  const std::lock_guard lock(mutex_);
  std::set<std::string> names;
  for (const Begun& loaded : loaded_) {
    for (const auto& type : loaded.types) names.insert(type->name);
  }
  return names;
}

Registry::Types Registry::types_of(const Generation& generation) const {
  const std::lock_guard lock(mutex_);
  for (const Begun& loaded : loaded_) {
    if (loaded.generation.get() == &generation) {
      return loaded.types;
    }
  }
  return {};
}

std::vector<ModuleInfo> Registry::list() const {
  const std::lock_guard lock(mutex_);
  std::vector<ModuleInfo> modules;
  modules.reserve(loaded_.size());
  for (const Begun& loaded : loaded_) {
    const Generation& generation = *loaded.generation;
    ModuleInfo info{generation.id(),     generation.version(), generation.built_with(), generation.abi(),
                    generation.sha256(), generation.source(),  generation.number(),     {}};
    for (const auto& type : loaded.types) {
      info.types.push_back(type->name);
    }
    for (const Strategy& strategy : loaded.strategies) info.strategies.push_back(strategy.name);
    const Mapping& mapping = generation.mapping();
    info.is_isolated = !mapping.data_directory.empty() && mapping.shared_libraries.empty();
    modules.push_back(std::move(info));
  }
  return modules;
}

std::map<std::string, MappedModule> Registry::mapped() const {
  const std::lock_guard lock(mutex_);
  return mapped_;
}

void Registry::unmap(const std::string& module, const Mapping& mapping) {
  bool is_unmapped = false;
  ThreadExits::leak_during([&] { is_unmapped = mapping.library->close(); });
  if (!is_unmapped) return;
  const std::lock_guard lock(mutex_);
  --mapped_[module].generations;
}

std::vector<Strategy> Registry::strategies() const {
  const std::lock_guard lock(mutex_);
  std::vector<Strategy> all;
  for (const Begun& loaded : loaded_)
    all.insert(all.end(), loaded.strategies.begin(), loaded.strategies.end());
  return all;
}

}  // namespace shoal::modules
