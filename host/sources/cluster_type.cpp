#include "host/sources/cluster_type.hpp"

#include <algorithm>

#include "host/config/type_settings.hpp"
#include "host/kafka/partitioner.hpp"

namespace shoal::sources {

const sharding::HomeTable::Type* find_in_table(const host_sharding::ShardingView& view,
                                               const std::string& type) {
  for (const auto& [number, known] : view.table->types()) {
    if (known.shape.name == type) return &known;
  }
  return nullptr;
}

AgreedShape agreed_shape(const config::Config& config, const ViewOfSharding& sharding,
                         const std::string& type) {
  const config::EntityType& settings = settings_of(config, type);
  AgreedShape shape{settings.shards, settings.partitioner == "auto" ? "" : settings.partitioner};
  if (!sharding) return shape;
  const auto view = sharding();
  const sharding::HomeTable::Type* known = find_in_table(*view, type);
  if (known == nullptr) return shape;
  if (!shape.shard_count) shape.shard_count = known->shape.shards;
  // A later version may have one more. This host is no home of such a type.
  const bool has_partitioner = kafka::find_partitioner(known->shape.partitioner) != nullptr;
  if (shape.partitioner.empty() && has_partitioner) shape.partitioner = known->shape.partitioner;
  return shape;
}

std::string module_advice(const config::Config& config, const std::string& type) {
  const std::string& role = settings_of(config, type).role;
  return "load a module that has it on a member" + (role.empty() ? "" : " of role " + role);
}

std::string nobody_can_run(const config::Config& config, const std::string& type) {
  return "no member can run type " + type + ": " + module_advice(config, type);
}

std::optional<std::string> why_no_homes(const host_sharding::ShardingView& view, const std::string& type) {
  const sharding::HomeTable::Type* known = find_in_table(view, type);
  if (known == nullptr) return std::nullopt;
  if (std::ranges::any_of(known->homes, [](const sharding::Home& home) { return home.owner.exists(); }))
    return "";
  const std::string& text = known->homes.front().text;
  return text.empty() ? "type " + type + " has no homes yet" : text;
}

}  // namespace shoal::sources
