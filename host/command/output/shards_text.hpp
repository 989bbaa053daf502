#pragma once
// What a host says of shards, and of members that did not answer, for people. Pure; any document will do.

#include <nlohmann/json.hpp>
#include <string>

namespace shoal::command {

std::string shards_text(const nlohmann::ordered_json& document);

// Names the members that have no part in the document, and why; empty where there are none.
std::string unanswered_text(const nlohmann::ordered_json& document);
// The same for a list, and that it was cut off.
std::string list_note(const nlohmann::ordered_json& document);

}  // namespace shoal::command
