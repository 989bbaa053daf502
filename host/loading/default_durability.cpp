#include "host/loading/default_durability.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "host/application/elements.hpp"
#include "host/config/consistency.hpp"
#include "host/config/needed_logs.hpp"
#include "host/config/type_settings.hpp"
#include "host/loading/module_fit.hpp"
#include "host/loading/type_policies.hpp"

namespace shoal::control {

namespace {

using Type = deployment::Signature::Type;

// Returns the first rule between keys that the type would break if it were durable, or an empty string.
std::string broken_rule(config::Config config, const std::string& name) {
  std::vector<config::Problem> before;
  check_application(config, {}, before);  // it may refer to an element that this host cannot resolve
  add_settings(config, name).durability = config::Durability::state;
  std::vector<config::Problem> after;
  check_application(config, {}, after);
  check_requirements(config, {}, after);
  const auto added = std::ranges::find_if(after, [&](const config::Problem& problem) {
    return std::ranges::count(before, problem.text, &config::Problem::text) == 0;
  });
  return added == after.end() ? "" : added->text;
}

// Returns an empty string if the type can be durable.
std::string why_not_durable(const config::Config& config, const std::string& name, const Type& type) {
  if (type.may_block) return "its turns may block";
  if (settings_of(config, name).local) return "it is local";
  if (!type.keeps_state) {
    return "it cannot save that state (in C++, it needs SHOAL_FIELDS, and .state(shoal::json) if its "
           "messages are raw)";
  }
  if (!cluster_has_journal(config)) {
    return R"(the hosts have no journal (start them all with journal.mode = "on", and in a cluster with )"
           R"(journal.log = "kafka" or a shared journal.directory))";
  }
  return broken_rule(config, name);
}

// A log would override the choice of where the partitions resume, or of who assigns them.
bool has_own_offsets(const config::Config& config, const std::string& type) {
  return std::ranges::any_of(config.sources, [&](const config::Source& source) {
    return source.type == type && (source.joins_group() || source.offsets != config::OffsetStorage::group);
  });
}

std::string refusal_of(const std::string& type, const std::string& obstacle) {
  return fmt::format(R"(type {0} has state, but cannot be durable, because {1}. To accept that the state is )"
                     R"(lost at each restart, move or failed turn, add durability = "none" to [types.{0}])",
                     type, obstacle);
}

}  // namespace

application::DefaultDurability default_durability(const config::Config& config, const std::string& name,
                                                  const Type& type) {
  const bool is_event_sourced = type.has_events && !settings_of(config, name).replicated;
  application::DefaultDurability durable{is_event_sourced ? "events" : "state", type.has_state};
  if (durability_of(config, name) != config::Durability::none) return durable;
  if (!type.has_state && (!has_source(config, name) || has_own_offsets(config, name))) return {};
  if (const Result<void> checked = check_no_heir(config, name); !checked)
    return {"", type.has_state, checked.error().message};
  const std::string obstacle = why_not_durable(config, name, type);
  // A type with alarms cannot start before the application gives it event time.
  if (is_unused(config, name, type) && (!obstacle.empty() || type.handlers.contains("on_alarm"))) return {};
  if (obstacle.empty()) return durable;
  return {"", type.has_state, type.has_state ? refusal_of(name, obstacle) : ""};
}

Result<void> check_durabilities(const config::Document& document, const config::Config& config,
                                const deployment::Signature& signature) {
  std::vector<std::string> problems;
  for (const auto& [name, type] : signature.types) {
    const config::Document::Element* table = document.find(config::Document::Kind::type, name);
    if (!type.has_state || is_unused(config, name, type) ||
        (table != nullptr && application::has_durability(*table)))
      continue;
    const application::DefaultDurability implied = default_durability(config, name, type);
    problems.push_back(
        !implied.refusal.empty()
            ? implied.refusal
            : fmt::format(R"(type {0} has state, which was not known when its module was applied: add )"
                          R"(durability = "{1}" or "none" to [types.{0}])",
                          name, implied.durability));
  }
  if (problems.empty()) return success();
  return error(ErrorCode::bad_config, "{}", fmt::join(problems, "\n"));
}

}  // namespace shoal::control
