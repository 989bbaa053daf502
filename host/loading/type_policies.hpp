#pragma once
// type_policy derives the life-cycle policy of an entity type from the configuration. It does no I/O.

#include "host/config/config.hpp"
#include "host/engine/entities/type_policy.hpp"
#include "host/modules/registry.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

// The limit on active entities is not part of the policy, because that limit can change at run time. Fails
// with bad_config if the type lacks the configured stop message, if the minimum backoff exceeds the maximum,
// or if the hash of the type's name collides with that of another durable type.
Result<engine::TypePolicy> type_policy(const config::Config& config, const modules::EntityType& type);

// Whether the type cannot run without a log, and the application gives it neither a log nor a source. Such a
// type is loaded with its module, but is not opened.
bool is_unused(const config::Config& config, const std::string& type, bool needs_settings);
bool is_unused(const config::Config& config, const modules::EntityType& type);
// Fails unless each used type of a module fits its settings. A module whose types are all unused fails too.
Result<void> check_settings(const config::Config& config, const modules::Registry::Types& types);

// Fails with bad_config if another type is configured to continue the log of this one, which a module
// provides.
Result<void> check_no_heir(const config::Config& config, const std::string& type);

}  // namespace shoal::control
