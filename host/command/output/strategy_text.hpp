#pragma once
// What the coordinator says of strategies, plans and single shards, for people. Pure; any document will do.
// host/management/strategies.md has the documents.

#include <cstdint>
#include <nlohmann/json.hpp>
#include <string>

namespace shoal::command {

std::string strategies_text(const nlohmann::ordered_json& strategies);
// A line for that type, or for each where it is empty.
std::string pauses_text(const nlohmann::ordered_json& strategies, const std::string& type);

// With the next step, unless the plan cannot be applied.
std::string plan_text(const nlohmann::ordered_json& plan);
// Of a plan that was made with that file.
std::string trial_text(const nlohmann::ordered_json& plan, const std::string& file);

// `id` is the entity that was asked for, percent-encoded; empty: the shard was.
std::string shard_text(const nlohmann::ordered_json& explanation, const std::string& id);
// Where the shard goes, and how long it stays there.
std::string move_text(const nlohmann::ordered_json& explanation);
std::string pin_text(const nlohmann::ordered_json& pins, std::uint64_t shard);

}  // namespace shoal::command
