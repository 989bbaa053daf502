#include "host/config/strategy_consistency.hpp"

#include <fmt/core.h>
#include <optional>
#include <string>

#include "host/config/names.hpp"
#include "host/config/type_settings.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::config {
namespace {

constexpr std::string_view with_prefix = "with:";

// Returns the type with whose shards the shards of `type` are co-located.
std::optional<std::string> anchor_of(const Config& config, const std::string& type) {
  const auto found = config.strategies.find(type);
  if (found == config.strategies.end() || !found->second.name.starts_with(with_prefix)) return std::nullopt;
  return found->second.name.substr(with_prefix.size());
}

// Computes the size in the same way as `sharding::Choice::bytes`.
std::size_t bytes_of(const Strategy& strategy) {
  std::size_t sum = 10 + strategy.name.size();
  for (const auto& [key, value] : strategy.settings) sum += 6 + key.size() + value.size();
  return sum;
}

bool is_threshold(std::string_view json) { return parse_number<std::uint32_t>(json).value_or(0) >= 1; }

std::string setting_problem(const Strategy& strategy, const std::string& key, const std::string& value) {
  if (strategy.name.starts_with(with_prefix))
    return fmt::format("is unknown: {} has no settings", strategy.name);
  if (strategy.name != default_strategy) return "";
  if (key != "threshold") return "is unknown: the only setting of least-shards is 'threshold'";
  return is_threshold(value) ? "" : fmt::format("must be an integer from 1 to 4294967295, not {}", value);
}

// Returns a path such as "a -> b -> a" if the `with:` references of `type` lead back to it, and otherwise an
// empty string.
std::string cycle_of(const Config& config, const std::string& type) {
  std::string path = type;
  std::optional<std::string> next = anchor_of(config, type);
  for (std::size_t steps = 0; next && steps < config.strategies.size(); ++steps) {
    path += " -> " + *next;
    if (*next == type) return path;
    next = anchor_of(config, *next);
  }
  return "";
}

std::string anchor_problem(const Config& config, const EntityType& type, const EntityType& anchor) {
  if (const std::string cycle = cycle_of(config, type.name); !cycle.empty()) {
    return fmt::format("that forms a cycle ({}): give one of these types another strategy", cycle);
  }
  if (anchor.local)
    return fmt::format("{} is a local type, whose shards are on every host: remove the key", anchor.name);
  const bool counts_own = !has_source(config, type.name) && !has_source(config, anchor.name);
  if (counts_own && type.shards && anchor.shards && *type.shards != *anchor.shards) {
    return fmt::format("{} has {} shards and {} has {}: give both the same number", type.name, *type.shards,
                       anchor.name, *anchor.shards);
  }
  const auto fits_any = [](const EntityType& one) { return one.partitioner == "auto" || one.has_workers(); };
  if (!fits_any(type) && !fits_any(anchor) && type.partitioner != anchor.partitioner) {
    return fmt::format("{} has the partitioner {} and {} has {}: give both the same one", type.name,
                       type.partitioner, anchor.name, anchor.partitioner);
  }
  return "";
}

void check_strategy(const Config& config, const EntityType& type, std::vector<Problem>& problems) {
  const Strategy& strategy = config.strategies.at(type.name);
  const auto report = [&](const std::string& key, const std::string& problem) {
    if (!problem.empty())
      problems.push_back({Origin{}, fmt::format("types.{}.{} {}", type.name, key, problem)});
  };
  for (const auto& [key, value] : strategy.settings) {
    report("strategy_config." + key, setting_problem(strategy, key, value));
  }
  if (bytes_of(strategy) > strategy_bytes_max) {
    report("strategy_config",
           fmt::format("has {} bytes, and the limit is {}: move large settings into the module's own config",
                       bytes_of(strategy), strategy_bytes_max));
  }
  if (const auto anchor = anchor_of(config, type.name)) {
    const std::string problem = anchor_problem(config, type, settings_of(config, *anchor));
    if (!problem.empty()) report("strategy", fmt::format("is \"{}\", but {}", strategy.name, problem));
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
    problems.push_back({Origin{}, fmt::format("the strategy settings of all types total {} bytes, and the "
                                              "limit is {}: move large settings into the modules' own config",
                                              bytes, strategies_bytes_max)});
  }
}

}  // namespace shoal::config
