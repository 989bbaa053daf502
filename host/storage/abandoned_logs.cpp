#include "host/storage/abandoned_logs.hpp"

#include <fmt/core.h>

#include <algorithm>

#include "host/config/type_settings.hpp"

namespace shoal::control {

namespace {

// A table that a rename has left behind in the configuration does not keep a log in use.
bool has_vanished(const config::Config& config, const std::string& log, const std::set<std::string>& loaded) {
  const config::EntityType* type = type_of_log(config, log);
  if (type == nullptr) return true;
  return !loaded.contains(type->name) && !has_source(config, type->name) && may_be_home(config, *type);
}

// Says how the type could continue the log.
std::string way_to_keep(const config::Config& config, const std::string& type, const std::string& log) {
  const config::EntityType& settings = settings_of(config, type);
  std::string way;
  if (log != type) way = fmt::format("set types.{}.renamed_from = \"{}\"", type, log);
  if (log == type && !settings.renamed_from.empty()) way = fmt::format("remove types.{}.renamed_from", type);
  if (settings.durability != config::Durability::none) return way;
  return fmt::format("{}set types.{}.durability to \"state\" or \"events\", as before",
                     way.empty() ? "" : way + " and ", type);
}

Error abandoned(const config::Config& config, const std::string& type, const std::string& log,
                const std::string& evidence) {
  return error(
      ErrorCode::refused,
      "type {0} would start empty, but {1}: to keep those states, {2}; to discard them, stop all hosts "
      "and run 'shoal journal delete {3} --config FILE'; then restart the hosts. If another service may own "
      "that log, give this one its own cluster.name and journal instead",
      type, evidence, way_to_keep(config, type, log), log);
}

}  // namespace

Result<void> check_abandoned_logs(const config::Config& config, const StartingType& type,
                                  const journal::LogWriters& logs, const std::set<std::string>& loaded) {
  const config::EntityType& settings = settings_of(config, type.name);
  const bool has_log =
      settings.durability != config::Durability::none && logs.contains(log_name_of(config, type.name));
  for (const auto& [log, writer] : logs) {
    const bool is_own = log == type.name || writer.renamed_to == type.name;
    if (is_own && type_of_log(config, log) == nullptr)
      return abandoned(config, type.name, log, fmt::format("the journal has its states in the log {}", log));
  }
  if (has_log) return success();
  // A configured type may only be waiting for its module, so a log that no type claims is the better suspect.
  std::vector<std::string> suspects;
  for (const auto& [log, writer] : logs) {
    if (has_vanished(config, log, loaded)) suspects.push_back(log);
  }
  std::stable_partition(suspects.begin(), suspects.end(),
                        [&](const auto& log) { return type_of_log(config, log) == nullptr; });
  for (const std::string& log : suspects) {
    const auto topic = std::ranges::find_first_of(type.topics, logs.at(log).topics);
    if (topic != type.topics.end()) {
      return abandoned(
          config, type.name, log,
          fmt::format("its topic {} has fed type {}, which has vanished and has left a log", *topic, log));
    }
    if (!settings.renamed_from.empty()) {
      return abandoned(config, type.name, log,
                       fmt::format("the journal has no log {}, and the vanished type {} has left one",
                                   settings.renamed_from, log));
    }
  }
  return success();
}

}  // namespace shoal::control
