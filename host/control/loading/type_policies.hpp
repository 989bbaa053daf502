#pragma once
// How the entities of a module's type live, as the configuration says. Pure.

#include "host/config/config.hpp"
#include "host/lanes/entities/type_policy.hpp"
#include "host/modules/entity_type.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

// How many may be active is not in it: that may change. bad_config: the type has no such stop message, the
// bounds of the pause contradict one another, or its log would be another durable type's.
Result<lanes::TypePolicy> type_policy(const config::Config& config, const modules::EntityType& type);

}  // namespace shoal::control
