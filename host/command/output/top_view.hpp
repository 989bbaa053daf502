#pragma once
// The screen of `shoal top`: a host's status, with rates since the previous poll. Pure.

#include <nlohmann/json.hpp>
#include <string>

namespace shoal::command {

// Formats two documents of GET /v1/status that are `seconds` apart. A rate is "-" if `before` is null, if the
// row is new, or if the counter has decreased because the host restarted.
std::string top_page(const nlohmann::ordered_json& before, const nlohmann::ordered_json& now, double seconds);

}  // namespace shoal::command
