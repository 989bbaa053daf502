#pragma once
// Formats allocation strategies and their plans as human-readable text. Pure.

#include <cstdint>
#include <string>

#include "host/management/api/strategies.hpp"

namespace shoal::command {

// A strategy's name and its settings.
std::string choice_text(const sharding::Choice& choice);
// A load as a percentage of one lane's time.
std::string work_text(std::uint64_t work_us);
std::string size_text(std::uint64_t bytes);

std::string strategies_text(const sharding::Strategies& all);
// Returns one line for `type`, or one line for each type if `type` is empty.
std::string pauses_text(const sharding::Strategies& all, const std::string& type);

// If the plan can be applied, the text ends with the operator's next step.
std::string plan_text(const management::Plan& plan);
// Like `plan_text`, for a plan whose strategy ran locally from `file`.
std::string trial_text(const management::Plan& plan, const std::string& file);

}  // namespace shoal::command
