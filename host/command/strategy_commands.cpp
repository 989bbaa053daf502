#include <cerrno>
#include <cstring>
#include <fstream>
#include <iostream>
#include <utility>

#include "host/command/arguments.hpp"
#include "host/command/client.hpp"
#include "host/command/output/json_table.hpp"
#include "host/command/output/report.hpp"
#include "host/command/output/strategy_text.hpp"
#include "host/command/output/watch.hpp"
#include "host/command/perform.hpp"
#include "host/strategies/ask_file.hpp"
#include "shoal/allocation_json.hpp"

namespace shoal::command {
namespace {

using Json = nlohmann::ordered_json;

Json settings_document(const Assignments& settings) {
  Json document = Json::object();
  for (const auto& [key, value] : settings) document[key] = Json::parse(setting_json(value));
  return document;
}

// The coordinator asks no strategy for it.
Result<Json> ask_for_trial(const StrategyPlan& request) {
  const Json body{
      {"type", request.type}, {"mode", "trial"}, {"join", request.joining}, {"leave", request.leaving}};
  return call_host_for_json(request.client, {"POST", "/v1/plans", body_of(body)});
}

Result<Json> ask_for_plan(const StrategyPlan& request) {
  Json body{{"type", request.type},
            {"settings", settings_document(request.settings)},
            {"join", request.joining},
            {"leave", request.leaving}};
  if (!request.strategy.empty()) body["strategy"] = request.strategy;
  return call_host_for_json(request.client, {"POST", "/v1/plans", body_of(body)});
}

Result<AllocationView> view_of(const Json& plan) {
  try {
    return view_from_json(member_of(plan, "view").dump());
  } catch (const DecodeError& failure) {
    return error(ErrorCode::failed, "the plan has no view that a strategy could get (" +
                                        std::string(failure.what()) + "): see 'shoal shard list'");
  }
}

Result<void> save_view(const Json& plan, const std::filesystem::path& path) {
  SHOAL_TRY(view, view_of(plan));
  std::ofstream file(path);
  file << view_to_json(view);
  file.close();
  if (file) return success();
  return error(ErrorCode::failed, "the view cannot be written to " + path.string() + ": " +
                                      std::strerror(errno) + "; give --save another file");
}

// As for a strategy that the hosts have: `--set` changes the type's settings if the strategy is the type's.
Json trial_settings(const StrategyPlan& request, const Json& trial, const std::string& strategy) {
  const bool is_in_use = member_of(trial, "strategy") == strategy && member_of(trial, "settings").is_object();
  Json settings = is_in_use ? trial["settings"] : Json::object();
  settings.update(settings_document(request.settings));
  for (const auto& [key, value] : request.settings) {
    if (settings.contains(key) && settings[key].is_null()) settings.erase(key);
  }
  return settings;
}

// Without a name, only the first answer says whether the file's strategy is the type's.
Result<strategies::FileAnswer> ask_module(const StrategyPlan& request, const Json& trial,
                                          const Process& process, const std::string& strategy) {
  SHOAL_TRY(view, view_of(trial));
  strategies::FileAsk ask{process.working_directory / request.module_file, strategy};
  const Json settings = trial_settings(request, trial, strategy);
  for (const auto& setting : settings.items())
    ask.settings.push_back({setting.key(), body_of(setting.value())});
  ask.timeout_ms = request.module_timeout.count();
  SHOAL_TRY(said, strategies::ask_file(ask, view));
  if (!strategy.empty() || trial_settings(request, trial, said.strategy) == settings) return said;
  return ask_module(request, trial, process, said.strategy);
}

// The plan with the answer of the file's strategy. The reasons stay here, since they may be more than a
// request holds.
Result<Json> try_module(const StrategyPlan& request, const Json& trial, const Process& process) {
  SHOAL_TRY(said, ask_module(request, trial, process, request.strategy));
  std::cerr << said.output << (said.output.empty() || said.output.ends_with('\n') ? "" : "\n");
  if (!said.answer.ok()) {
    return error(ErrorCode::failed,
                 "strategy " + said.strategy + " of " + request.module_file.string() +
                     " gives no plan: " + said.answer.failure +
                     (request.view_file.empty() ? "; --save FILE keeps its view for a test" : ""));
  }
  const Call call{"POST", "/v1/plans/" + cell_of(trial, "number") + "/answer",
                  body_of({{"homes", said.answer.homes}})};
  SHOAL_TRY(plan, call_host_for_json(request.client, call));
  if (!member_of(plan, "moves").is_array()) return plan;
  plan["strategy"] = said.strategy;
  plan["settings"] = trial_settings(request, trial, said.strategy);
  for (Json& move : plan["moves"]) {
    if (!member_of(move, "shard").is_number_unsigned()) continue;
    const auto reason = said.answer.reasons.find(move["shard"].get<std::uint32_t>());
    if (reason != said.answer.reasons.end()) move["reason"] = reason->second;
  }
  return plan;
}

// The view is also saved where the strategy fails, since a test needs that one most.
Result<Json> make_plan(const StrategyPlan& request, const Process& process) {
  const bool is_trial = !request.module_file.empty();
  Result<Json> plan = is_trial ? ask_for_trial(request) : ask_for_plan(request);
  if (!request.view_file.empty()) {
    const Result<Json> viewed = !is_trial && has_status(plan, 422) ? ask_for_trial(request) : plan;
    if (viewed) SHOAL_TRYV(save_view(viewed.value(), request.view_file));
  }
  if (!plan || !is_trial) return plan;
  return try_module(request, plan.value(), process);
}

}  // namespace

int perform(const StrategyList& request, const Process&) {
  return show(request.watch, request.client.format, [&]() -> Result<Look> {
    SHOAL_TRY(document, call_host_for_json(request.client, {"GET", "/v1/strategies", ""}));
    return Look{request.client.format == Format::json ? document.dump() + "\n" : strategies_text(document),
                process::exit_ok};
  });
}

int perform(const StrategyPlan& request, const Process& process) {
  Result<Json> plan = make_plan(request, process);
  if (plan && plan.value().is_object()) plan.value().erase("view");
  return print_answer(request.client, plan, [&](const Json& shown) {
    return request.module_file.empty() ? plan_text(shown) : trial_text(shown, request.module_file.string());
  });
}

int perform(const StrategyApply& request, const Process&) {
  const Call call{"POST", "/v1/plans/" + std::to_string(request.plan) + "/apply", "{}"};
  return print_answer(request.client, call_host_for_json(request.client, call), plan_text);
}

int perform(const StrategyUse& request, const Process&) {
  const Call call{"POST", "/v1/plans",
                  body_of({{"type", request.type},
                           {"mode", "use"},
                           {"strategy", request.strategy},
                           {"settings", settings_document(request.settings)}})};
  return print_answer(request.client, call_host_for_json(request.client, call), plan_text);
}

int perform(const StrategyPause& request, const Process&) {
  Json body = Json::object();
  if (!request.type.empty()) body["type"] = request.type;
  if (request.duration) body["for_ms"] = request.duration->count();
  const Call call{"POST", request.duration ? "/v1/strategies/pause" : "/v1/strategies/resume", body_of(body)};
  return print_answer(request.client, call_host_for_json(request.client, call),
                      [&](const Json& strategies) { return pauses_text(strategies, request.type); });
}

}  // namespace shoal::command
