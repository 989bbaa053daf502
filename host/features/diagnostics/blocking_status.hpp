#pragma once
// These functions report on the thread pool of a blocking entity type, for the status, readiness and
// shutdown. Such a type may block in its turns (the runs of its handlers). The functions may be called from
// any thread.

#include <optional>
#include <string>
#include <vector>

#include "host/api/health_issue.hpp"
#include "host/api/status.hpp"
#include "host/engine/group/type_directory.hpp"

namespace shoal::control {

// Returns nullopt for a type whose turns are not allowed to block.
std::optional<management::BlockingStatus> blocking_status(const engine::OpenType& type);

// Returns the reason why no turn of the type can start, or an issue without text if a turn can start.
management::HealthIssue blocking_issue(const engine::OpenType& type);

// The percent-encoded ids of the entities whose turns are running.
std::vector<std::string> running_entities(const engine::OpenType& type);

}  // namespace shoal::control
