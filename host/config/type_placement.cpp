#include "host/config/type_placement.hpp"

#include <fmt/core.h>

#include <string>
#include <string_view>

#include "host/config/type_settings.hpp"
#include "shoal/detail/partitioners.hpp"

namespace shoal::config {
namespace {

// Reports the keys of a type that must not be combined with `key`.
struct ExcludedKeys {
  void check(bool is_set, std::string_view other, std::string_view reason) const {
    if (!is_set) return;
    problems.push_back(
        {Origin{}, fmt::format("types.{0}.{1} conflicts with types.{0}.{2}, because {3}: remove "
                               "one of the two keys",
                               type.name, other, key, reason)});
  }

  const EntityType& type;
  std::string_view key;
  std::vector<Problem>& problems;
};

void check_workers(const EntityType& type, std::vector<Problem>& problems) {
  const ExcludedKeys excluded{type, "workers", problems};
  constexpr std::string_view own_shard = "worker n always lives in shard n";
  excluded.check(type.shards.has_value(), "shards", own_shard);
  excluded.check(type.partitioner != "auto", "partitioner", own_shard);
  excluded.check(!type.id_separator.empty(), "id_separator", own_shard);
  constexpr std::string_view always_runs = "a worker is never passivated";
  excluded.check(type.passivate_after != "never", "passivate_after", always_runs);
  excluded.check(type.active_entities_max.has_value(), "active_entities_max", always_runs);
  excluded.check(type.on_memory_pressure == "passivate", "on_memory_pressure", always_runs);
  excluded.check(type.remember_entities, "remember_entities", "a worker always starts with its shard");
  excluded.check(type.erase_after != "never", "erase_after", "a worker lives as long as its shard");
}

// A member that cannot run the type's shards learns their number from the cluster.
void check_flow(const Config& config, const EntityType& type, std::vector<Problem>& problems) {
  if (has_source(config, type.name) || !may_be_home(config, type)) return;
  problems.push_back(
      {Origin{}, fmt::format("types.{0}.workers is \"partitions\", but no source feeds the type: add "
                             "[[sources]] with type = \"{0}\", or set a number of workers",
                             type.name)});
}

void check_local(const Config& config, const EntityType& type, std::vector<Problem>& problems) {
  const ExcludedKeys excluded{type, "local", problems};
  excluded.check(type.durability != Durability::none, "durability", "a local type has no journal");
  constexpr std::string_view everywhere = "every host runs all shards of a local type";
  excluded.check(!type.role.empty(), "role", everywhere);
  const auto strategy = config.strategies.find(type.name);
  excluded.check(strategy != config.strategies.end() && strategy->second.name != default_strategy, "strategy",
                 everywhere);
  for (const Source& source : config.sources) {
    if (source.type != type.name) continue;
    problems.push_back({Origin{}, fmt::format("source '{0}' feeds type {1}, but a local type has no source: "
                                              "remove types.{1}.local, or feed another type",
                                              source.name, type.name)});
  }
}

}  // namespace

void resolve_placement(Config& config, std::vector<Problem>& problems) {
  for (EntityType& type : config.types) {
    if (type.local) check_local(config, type, problems);
    if (!type.has_workers()) continue;
    if (type.is_flow) check_flow(config, type, problems);
    check_workers(type, problems);
    type.shards = type.workers;
    type.partitioner = detail::worker_partitioner;
  }
}

}  // namespace shoal::config
