#pragma once
// These functions format the document that GET /v1/status returns, for a terminal.

#include <nlohmann/json.hpp>
#include <string>

namespace shoal::command {

// Whether the document's `ready` is true and it lists no failed check.
bool is_healthy(const nlohmann::ordered_json& status);

// Returns the host's name and readiness, followed by its failed checks and its warnings.
std::string headline_text(const nlohmann::ordered_json& status);

// Returns the headline, and tables of the Kafka sources, the sinks and the entity types. A missing or null
// field is shown as "-".
std::string status_text(const nlohmann::ordered_json& status);

}  // namespace shoal::command
