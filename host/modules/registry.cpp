#include "host/modules/registry.hpp"

#include <algorithm>
#include <utility>

#include "cluster/sharding/policy.hpp"
#include "shoal/abi/allocation.h"
#include "shoal/event_number.hpp"

namespace shoal::modules {

namespace {

std::string about(const Generation& generation) {
  return "generation " + std::to_string(generation.number().value) + " (module " + generation.id() + " " +
         generation.version() + ")";
}

constexpr std::size_t version_hash_digits = 12;

bool replaces(const Registry::Begun& next, const Registry::Begun& loaded) {
  if (loaded.strategies.empty()) return false;
  return next.generation->source() == loaded.generation->source() ||
         (!next.strategies.empty() && next.generation->id() == loaded.generation->id());
}

}  // namespace

Registry::Registry(Options options) : options_(std::move(options)) {}

// Types first, newest first: each holds its generation.
Registry::~Registry() {
  types_.clear();
  while (!loaded_.empty()) {
    loaded_.pop_back();
  }
}

Result<void> Registry::refuse_loaded_path(const std::filesystem::path& path) const {
  for (const Begun& loaded : loaded_) {
    if (loaded.strategies.empty() && loaded.generation->source() == path) {
      return error(ErrorCode::already_exists, about_file(path) + "it is already loaded as " +
                                                  about(*loaded.generation) +
                                                  ": a host does not load one path twice");
    }
  }
  return success();
}

Result<void> Registry::refuse_loaded_content(const ModuleFile& file) const {
  for (const Begun& loaded : loaded_) {
    if (loaded.strategies.empty() && loaded.generation->sha256() == file.sha256) {
      return error(ErrorCode::already_exists,
                   about_file(file.source) + "the same content is already loaded as " +
                       about(*loaded.generation) + " from " + loaded.generation->source().string());
    }
  }
  return success();
}

Result<void> Registry::refuse_duplicate_types(const Generation& generation,
                                              const std::vector<const shoal_entity_type*>& types) const {
  for (const shoal_entity_type* type : types) {
    if (const auto other = find_type(type->name)) {
      return error(ErrorCode::already_exists, about_file(generation.source()) + "entity type " + type->name +
                                                  " is already provided by " + about(*other->generation) +
                                                  " from " + other->generation->source().string());
    }
    for (const auto& [name, other] : types_) {
      if (event_number(name) != event_number(type->name)) continue;
      return error(ErrorCode::already_exists, about_file(generation.source()) + "the names of entity type " +
                                                  type->name + " and of " + name + ", of " +
                                                  about(*other->generation) +
                                                  ", have the same CRC32C, by which journals and other "
                                                  "hosts name them: rename one");
    }
  }
  return success();
}

Result<void> Registry::refuse_strategies(const Begun& begun) const {
  const std::string file = about_file(begun.generation->source());
  std::size_t count = begun.strategies.size();
  for (const Begun& loaded : loaded_) {
    if (replaces(begun, loaded)) continue;
    count += loaded.strategies.size();
    for (const Strategy& other : loaded.strategies) {
      if (std::ranges::count(begun.strategies, other.name, &Strategy::name) == 0) continue;
      return error(ErrorCode::already_exists,
                   file + "strategy " + other.name + " is already provided by " + about(*loaded.generation) +
                       " from " + other.source.string() +
                       ": rename it, or give its module that id to replace that one");
    }
  }
  if (count <= sharding::strategies_max) return success();
  return error(ErrorCode::failed, file + "this host would have " + std::to_string(count) + " strategies, " +
                                      std::to_string(sharding::strategies_max) +
                                      " are allowed: start it again without the modules that no type uses");
}

Result<std::shared_ptr<const Generation>> Registry::load(const std::filesystem::path& path,
                                                         const config::ModuleTable& module_config,
                                                         const TypeConfig& type_config,
                                                         const Accept& accept) {
  SHOAL_TRY(begun, begin(path, module_config, type_config));
  return add(std::move(begun), accept);
}

Result<Registry::Begun> Registry::begin(const std::filesystem::path& path,
                                        const config::ModuleTable& module_config,
                                        const TypeConfig& type_config) const {
  SHOAL_TRYV(refuse_loaded_path(resolve_module_path(path)));
  SHOAL_TRY(file, read_module_file(path));
  SHOAL_TRYV(refuse_loaded_content(file));
  SHOAL_TRY(generation, Generation::open(file, {GenerationNumber{loads_ + 1}, options_.copies_dir,
                                                options_.host_version, options_.log, options_.copies_key}));
  SHOAL_TRYV(generation->init(module_config));
  Begun begun{generation, {}};
  SHOAL_TRY(strategies, generation->strategies());
  for (const shoal_strategy* strategy : strategies) {
    begun.strategies.push_back({strategy->name, file.source, generation->copy(), module_config,
                                generation->version() + " " + file.sha256.substr(0, version_hash_digits),
                                generation->number()});
  }
  if (!strategies.empty()) {
    generation->end();
    SHOAL_TRYV(refuse_strategies(begun));
    return begun;
  }

  SHOAL_TRY(tables, generation->entity_types());
  SHOAL_TRYV(refuse_duplicate_types(*generation, tables));
  for (const shoal_entity_type* table : tables) {
    SHOAL_TRY(type, EntityType::configure(generation, *table,
                                          type_config ? type_config(table->name) : config::ModuleTable{}));
    begun.types.push_back(std::move(type));
  }
  return begun;
}

Result<std::shared_ptr<const Generation>> Registry::add(Begun begun, const Accept& accept) {
  if (accept) SHOAL_TRYV(accept(begun.types));
  begun.generation->finish_loading();
  ++loads_;
  for (const auto& type : begun.types) {
    types_.emplace(type->name, type);
  }
  std::erase_if(loaded_, [&](const Begun& loaded) { return replaces(begun, loaded); });
  loaded_.push_back(std::move(begun));
  return loaded_.back().generation;
}

std::shared_ptr<const EntityType> Registry::find_type(std::string_view name) const {
  const auto found = types_.find(name);
  return found == types_.end() ? nullptr : found->second;
}

Registry::Types Registry::types_of(const Generation& generation) const {
  for (const Begun& loaded : loaded_) {
    if (loaded.generation.get() == &generation) {
      return loaded.types;
    }
  }
  return {};
}

std::vector<ModuleInfo> Registry::list() const {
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
    modules.push_back(std::move(info));
  }
  return modules;
}

std::vector<Strategy> Registry::strategies() const {
  std::vector<Strategy> all;
  for (const Begun& loaded : loaded_)
    all.insert(all.end(), loaded.strategies.begin(), loaded.strategies.end());
  return all;
}

}  // namespace shoal::modules
