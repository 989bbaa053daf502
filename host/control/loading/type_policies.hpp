#pragma once
// Derives the life-cycle policy of an entity type from the configuration. Pure.

#include "host/config/config.hpp"
#include "host/lanes/entities/type_policy.hpp"
#include "host/modules/entity_type.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

// The limit on active entities is not part of the policy, because it can change at run time. Fails with
// bad_config if the type lacks the stop message, the backoff bounds are reversed, or its journal number
// collides with another durable type's.
Result<lanes::TypePolicy> type_policy(const config::Config& config, const modules::EntityType& type);

}  // namespace shoal::control
