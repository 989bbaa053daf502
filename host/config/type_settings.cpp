#include "host/config/type_settings.hpp"

#include <algorithm>

namespace shoal::config {

namespace {

constexpr std::uint32_t shards_default = 64;

}  // namespace

const EntityType& settings_of(const Config& config, std::string_view type) {
  static const EntityType defaults;
  const auto found = std::ranges::find(config.types, type, &EntityType::name);
  return found == config.types.end() ? defaults : *found;
}

std::uint32_t shards_without_source(const Config& config, std::string_view type) {
  return settings_of(config, type).shards.value_or(shards_default);
}

std::string durability_of(const Config& config, std::string_view type) {
  return settings_of(config, type).durability;
}

bool has_durable_types(const Config& config) {
  return std::ranges::any_of(config.types, [](const auto& type) { return type.durability != "none"; });
}

bool needs_journal(const Config& config) {
  const std::vector<std::string>& roles = config.cluster.roles;
  return std::ranges::any_of(config.types, [&](const EntityType& type) {
    const bool has_role = type.role.empty() || std::ranges::find(roles, type.role) != roles.end();
    return type.durability != "none" && (has_role || !config.cluster.is_on());
  });
}

}  // namespace shoal::config
