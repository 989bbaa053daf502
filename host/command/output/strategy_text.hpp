#pragma once
// Formats allocation strategies and their plans for people. Pure.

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
// One line for `type`, or one for each type if it is empty.
std::string pauses_text(const sharding::Strategies& all, const std::string& type);

// Ends with the next step if the plan can be applied.
std::string plan_text(const management::Plan& plan);
// The same for a plan whose strategy ran locally from `file`.
std::string trial_text(const management::Plan& plan, const std::string& file);

}  // namespace shoal::command
