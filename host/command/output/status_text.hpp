#pragma once
// Formats the document of GET /v1/status for a terminal. Pure.

#include <nlohmann/json.hpp>
#include <string>

namespace shoal::command {

// Whether the document's `ready` is true.
bool is_ready(const nlohmann::ordered_json& status);

// The host's name and readiness, followed by its failed checks and its warnings.
std::string headline_text(const nlohmann::ordered_json& status);

// The headline, and tables of sources, sinks and types. A missing or null field is shown as "-".
std::string status_text(const nlohmann::ordered_json& status);

}  // namespace shoal::command
