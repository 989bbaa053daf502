#include "host/config/reload.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <map>
#include <string_view>

#include "host/config/schema.hpp"
#include "host/config/value.hpp"

namespace shoal::config {
namespace {

bool is_of_module(const Setting& setting) { return setting.path.starts_with("modules["); }

// A type without a table also gets the defaults, so adding or removing a table changes only the keys that it
// sets.
bool is_default_of_type(const Setting& setting) {
  return setting.path.starts_with("types.") && setting.origin == to_text(Origin{});
}

std::map<std::string_view, std::size_t> digests_of(const std::vector<Setting>& settings) {
  std::map<std::string_view, std::size_t> digests;
  for (const Setting& setting : settings) {
    if (!is_of_module(setting)) digests.emplace(setting.path, setting.digest);
  }
  return digests;
}

// Returns the paths whose values differ, including paths that only one side has, in order.
std::vector<std::string> different_paths(const std::vector<Setting>& running,
                                         const std::vector<Setting>& next) {
  const auto before = digests_of(running);
  const auto after = digests_of(next);
  std::vector<std::string> paths;
  for (const auto& [path, digest] : before) {
    const auto found = after.find(path);
    if (found == after.end() || found->second != digest) paths.emplace_back(path);
  }
  for (const auto& [path, digest] : after) {
    if (!before.contains(path)) paths.emplace_back(path);
  }
  const auto is_default_in = [](const std::vector<Setting>& settings, const std::string& path) {
    const auto found = std::ranges::find(settings, path, &Setting::path);
    return found == settings.end() || is_default_of_type(*found);
  };
  std::erase_if(paths, [&](const std::string& path) {
    return is_default_in(running, path) && is_default_in(next, path);
  });
  std::ranges::sort(paths);
  return paths;
}

// Returns the schema key for a path such as "node.lanes", "types.NAME.shards" or
// "types.NAME.strategy_config.threshold". Returns null for a path inside a list element.
const Key* key_at(std::string_view path) {
  const auto next_part = [&path] {
    const std::string_view part = path.substr(0, path.find('.'));
    path.remove_prefix(std::min(part.size() + 1, path.size()));
    return part;
  };
  const std::string_view section = next_part();
  if (section == "types") next_part();
  return find_key(section, next_part());
}

// Returns null if no type has the name.
template <class Types>
auto* find_type(Types& types, std::string_view name) {
  const auto found = std::ranges::find(types, name, &EntityType::name);
  return found == types.end() ? nullptr : &*found;
}

// Applies a key of a type that both configurations have. Types cannot be added, because other threads hold
// references to the type tables.
bool apply_type_key(Config& running, const Config& next, std::string_view path) {
  const Key* key = key_at(path);
  if (key == nullptr || key->apply_to_type == nullptr) return false;
  const std::size_t name_at = path.find('.') + 1;
  const std::string_view name = path.substr(name_at, path.find('.', name_at) - name_at);
  EntityType* before = find_type(running.types, name);
  const EntityType* after = find_type(next.types, name);
  if (before == nullptr || after == nullptr) return false;
  key->apply_to_type(*before, *after);
  return true;
}

// Copies one setting from `next` to `running`. A key without a default may be present in only one of them.
void apply_setting(std::vector<Setting>& running, const std::vector<Setting>& next, std::string_view path) {
  const auto before = std::ranges::find(running, path, &Setting::path);
  const auto after = std::ranges::find(next, path, &Setting::path);
  if (after == next.end()) {
    running.erase(before);
  } else if (before != running.end()) {
    *before = *after;
  } else {
    const auto section = std::ranges::find(running, after->header, &Setting::header);
    running.insert(section, *after);
  }
}

const Module* find_module(const std::vector<Module>& modules, const std::filesystem::path& path) {
  const auto found = std::ranges::find(modules, path, &Module::path);
  return found == modules.end() ? nullptr : &*found;
}

void apply_modules(std::vector<Module>& running, const std::vector<Module>& next, Reload& reload) {
  for (const Module& module : running) {
    const Module* found = find_module(next, module.path);
    if (found == nullptr)
      reload.needs_restart.push_back(fmt::format("modules: {} was removed", module.path.string()));
    if (found != nullptr && found->config.json != module.config.json) {
      reload.needs_restart.push_back(fmt::format("modules: config of {}", module.path.string()));
    }
  }
  for (const Module& module : next) {
    if (find_module(running, module.path) != nullptr) continue;
    reload.modules.push_back(module);
    running.push_back(module);
  }
}

}  // namespace

Reload apply_reload(Loaded& running, const Loaded& next) {
  Reload reload;
  for (const std::string& path : different_paths(running.settings, next.settings)) {
    const Key* key = key_at(path);
    if (key != nullptr && key->apply != nullptr) {
      key->apply(running.config, next.config);
    } else if (!apply_type_key(running.config, next.config, path)) {
      reload.needs_restart.push_back(path);
      continue;
    }
    apply_setting(running.settings, next.settings, path);
    reload.changed.push_back(path);
  }
  apply_modules(running.config.modules, next.config.modules, reload);
  return reload;
}

}  // namespace shoal::config
