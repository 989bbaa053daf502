#pragma once
// A host's document of one module (GET /v1/modules/{id}): what it says, and its text for people. Any JSON
// value is accepted. Pure.

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

namespace shoal::command {

// The phase is `loading` or `switching`.
bool is_in_progress(const nlohmann::ordered_json& module);
bool is_stuck(const nlohmann::ordered_json& module);
// Of all generations.
std::uint64_t entity_count_of(const nlohmann::ordered_json& module);

// The state that a command asks for.
struct ModuleTarget {
  std::string sha256;  // of the generation that stays, or of the canary; empty: none stays
  std::uint32_t share = 100;
};

// The target of a command that has set this share, from the host's answer to it.
ModuleTarget target_of(const nlohmann::ordered_json& answer, std::uint32_t share);
// The target of a rollback, from the host's answer to it.
ModuleTarget rollback_target_of(const nlohmann::ordered_json& answer);
// Why the module is not as asked, with the next step. Empty where it is.
std::string shortfall_of(const nlohmann::ordered_json& module, const ModuleTarget& target);

// One line, without its line break.
std::string module_progress_text(const nlohmann::ordered_json& module);
std::string module_text(const nlohmann::ordered_json& module);

}  // namespace shoal::command
