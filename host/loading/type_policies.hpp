#pragma once
// type_policy derives the life-cycle policy of an entity type from the configuration. It does no I/O.

#include "host/config/config.hpp"
#include "host/engine/entities/type_policy.hpp"
#include "host/modules/entity_type.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

// The limit on active entities is not part of the policy, because that limit can change at run time. Fails
// with bad_config if the type lacks the configured stop message, if the minimum backoff exceeds the maximum,
// or if the hash of the type's name collides with that of another durable type.
Result<lanes::TypePolicy> type_policy(const config::Config& config, const modules::EntityType& type);

}  // namespace shoal::control
