#pragma once
// top_page formats the screen of `shoal top`, which shows a host's status with rates since the previous poll.

#include <nlohmann/json.hpp>
#include <string>

namespace shoal::command {

// `before` and `now` are two documents from GET /v1/status that are `seconds` apart. A rate is shown as "-"
// if `before` is null, if the row is new, or if the counter has decreased because the host restarted.
std::string top_page(const nlohmann::ordered_json& before, const nlohmann::ordered_json& now, double seconds);

}  // namespace shoal::command
