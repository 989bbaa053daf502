#pragma once
// The settings of one entity type. Pure.

#include <cstdint>
#include <string>
#include <string_view>

#include "host/config/config.hpp"

namespace shoal::config {

// The type's own table; the defaults where it has none.
const EntityType& settings_of(const Config& config, std::string_view type);

// Whether a source of this host feeds the type.
bool has_source(const Config& config, std::string_view type);
// How many shards a type has that no source feeds.
std::uint32_t shards_without_source(const Config& config, std::string_view type);

// The value of types.NAME.durability.
std::string durability_of(const Config& config, std::string_view type);
bool has_durable_types(const Config& config);
// Whether this host runs alone, or has the role that the type asks for.
bool may_be_home(const Config& config, const EntityType& type);
// Whether this host may be the home of a durable type.
bool needs_journal(const Config& config);

}  // namespace shoal::config
