#pragma once
// These functions format shard allocation strategies and their plans (proposed moves) as human-readable text.

#include <cstdint>
#include <string>

#include "host/api/strategies.hpp"

namespace shoal::command {

// Formats a strategy's name and its settings.
std::string choice_text(const sharding::Choice& choice);
// Formats a load, given in microseconds of work per second, as a percentage of one worker thread's time.
std::string work_text(std::uint64_t work_us);
std::string size_text(std::uint64_t bytes);

std::string strategies_text(const sharding::Strategies& all);
// Describes the pauses in rebalancing. Returns one line for `type`, or one line for each type if `type` is
// empty.
std::string pauses_text(const sharding::Strategies& all, const std::string& type);

// If the plan can be applied, the text ends with what the operator should do next.
std::string plan_text(const management::Plan& plan);
// Like `plan_text`, for a plan whose strategy ran locally from `file`.
std::string trial_text(const management::Plan& plan, const std::string& file);

}  // namespace shoal::command
