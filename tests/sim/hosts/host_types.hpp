#pragma once
// The entity types of a run, and their settings.

#include <cstddef>

#include "host/engine/entities/type_policy.hpp"
#include "tests/sim/hosts/plan.hpp"
#include "tests/sim/pipelines/replacements.hpp"

namespace shoal::sim::hosts {

inline constexpr std::size_t replica_bytes_max = 1024 * 1024;

// The types as their modules give them. The types with workers come last.
Replacements::Types types_of(const Plan& plan);
engine::TypePolicy policy_of(const Plan& plan, const modules::EntityType& type);

}  // namespace shoal::sim::hosts
