#include "host/config/strategy_consistency.hpp"

#include <charconv>
#include <optional>
#include <string>

#include "host/config/names.hpp"
#include "host/config/type_settings.hpp"

namespace shoal::config {
namespace {

constexpr std::string_view with_prefix = "with:";

// The type whose shards those of `type` go with.
std::optional<std::string> leader_of(const Config& config, const std::string& type) {
  const auto found = config.strategies.find(type);
  if (found == config.strategies.end() || !found->second.name.starts_with(with_prefix)) return std::nullopt;
  return found->second.name.substr(with_prefix.size());
}

// As `sharding::Choice::bytes` counts.
std::size_t bytes_of(const Strategy& strategy) {
  std::size_t sum = 10 + strategy.name.size();
  for (const auto& [key, value] : strategy.settings) sum += 6 + key.size() + value.size();
  return sum;
}

bool is_threshold(std::string_view json) {
  std::uint32_t number = 0;
  const char* const end = json.data() + json.size();
  const auto read = std::from_chars(json.data(), end, number);
  return read.ec == std::errc{} && read.ptr == end && number >= 1;
}

std::string setting_problem(const Strategy& strategy, const std::string& key, const std::string& value) {
  if (strategy.name.starts_with(with_prefix)) return "is unknown: " + strategy.name + " has no settings";
  if (strategy.name != default_strategy) return "";
  if (key != "threshold") return "is unknown: least-shards has the setting 'threshold' only";
  return is_threshold(value) ? "" : "must be a whole number of 1 to 4294967295, not " + value;
}

// "a -> b -> a" where the leaders of `type` lead back to it, else empty.
std::string circle_of(const Config& config, const std::string& type) {
  std::string way = type;
  std::optional<std::string> next = leader_of(config, type);
  for (std::size_t steps = 0; next && steps < config.strategies.size(); ++steps) {
    way += " -> " + *next;
    if (*next == type) return way;
    next = leader_of(config, *next);
  }
  return "";
}

std::string leader_problem(const Config& config, const EntityType& type, const EntityType& leader) {
  if (const std::string circle = circle_of(config, type.name); !circle.empty()) {
    return "that is a circle (" + circle + "): give one of these types another strategy";
  }
  const bool counts_own = !has_source(config, type.name) && !has_source(config, leader.name);
  if (counts_own && type.shards && leader.shards && *type.shards != *leader.shards) {
    return type.name + " has " + std::to_string(*type.shards) + " shards and " + leader.name + " has " +
           std::to_string(*leader.shards) + ": give both the same number";
  }
  if (type.partitioner != "auto" && leader.partitioner != "auto" && type.partitioner != leader.partitioner) {
    return type.name + " has the partitioner " + type.partitioner + " and " + leader.name + " has " +
           leader.partitioner + ": give both the same one";
  }
  return "";
}

void check_strategy(const Config& config, const EntityType& type, std::vector<Problem>& problems) {
  const Strategy& strategy = config.strategies.at(type.name);
  const auto report = [&](const std::string& key, const std::string& problem) {
    if (!problem.empty()) problems.push_back({Origin{}, "types." + type.name + "." + key + " " + problem});
  };
  for (const auto& [key, value] : strategy.settings) {
    report("strategy_config." + key, setting_problem(strategy, key, value));
  }
  if (bytes_of(strategy) > strategy_bytes_max) {
    report("strategy_config", "takes " + std::to_string(bytes_of(strategy)) + " bytes, and may take " +
                                  std::to_string(strategy_bytes_max) +
                                  ": move what is large into the module's own config");
  }
  if (const auto leader = leader_of(config, type.name)) {
    const std::string problem = leader_problem(config, type, settings_of(config, *leader));
    if (!problem.empty()) report("strategy", "is \"" + strategy.name + "\", but " + problem);
  }
}

}  // namespace

std::string_view strategy_problem(std::string_view text) {
  if (text.starts_with(with_prefix)) text.remove_prefix(with_prefix.size());
  return type_name_problem(text).empty()
             ? ""
             : "must be a strategy's name (1 to 64 of a-z 0-9 _ -, a letter first) or with:TYPE";
}

void check_strategies(const Config& config, std::vector<Problem>& problems) {
  std::size_t bytes = 0;
  for (const auto& [type, strategy] : config.strategies) {
    check_strategy(config, settings_of(config, type), problems);
    bytes += 8 + bytes_of(strategy);
  }
  if (bytes > strategies_bytes_max) {
    problems.push_back({Origin{}, "the strategies of all types take " + std::to_string(bytes) +
                                      " bytes with their strategy_config, and may take " +
                                      std::to_string(strategies_bytes_max) +
                                      ": move what is large into the modules' own config"});
  }
}

}  // namespace shoal::config
