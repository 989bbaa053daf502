#include <chrono>
#include <functional>
#include <iostream>
#include <system_error>
#include <utility>

#include "host/command/client.hpp"
#include "host/command/configuration.hpp"
#include "host/command/json_table.hpp"
#include "host/command/module_calls.hpp"
#include "host/command/module_text.hpp"
#include "host/command/perform.hpp"
#include "host/command/report.hpp"
#include "host/command/status_text.hpp"
#include "host/command/terminal.hpp"
#include "host/command/watch.hpp"
#include "host/config/type_settings.hpp"
#include "host/modules/check.hpp"
#include "host/process/version.hpp"

namespace shoal::command {
namespace {

using Json = nlohmann::ordered_json;

// The module's table of the configuration, if it has one.
config::ModuleTable module_table(const config::Config& config, const std::filesystem::path& file) {
  for (const config::Module& module_entry : config.modules) {
    std::error_code ignored;
    if (std::filesystem::equivalent(module_entry.path, file, ignored)) return module_entry.config;
  }
  return {};
}

// Progress goes to stderr, at most a line a second.
Result<Json> await_with_progress(const Client& client, const Json& answer) {
  const process::StopSignals signals([] {
    return process::LastWords{"shoal: stopped waiting: the change continues\n", process::exit_failed};
  });
  std::string shown;
  std::chrono::steady_clock::time_point due;
  return await_module(client, answer, [&](std::chrono::milliseconds pause, const Json& module) {
    const auto now = std::chrono::steady_clock::now();
    std::string progress = module_progress_text(module);
    if (!member_of(module, "note").is_null()) progress += " (" + cell_of(module, "note") + ")";
    if (client.format == Format::text && now >= due && progress != shown) {
      report(progress);
      shown = std::move(progress);
      due = now + std::chrono::seconds(1);
    }
    return wait_for(pause, signals) == WaitEnd::time;
  });
}

int change_module(const Client& client, Call call, const std::function<ModuleTarget(const Json&)>& target) {
  call.in_doubt_advice = "the change may have been accepted: see `shoal module show ID` for what runs";
  const auto answer = call_host_for_json(client, call);
  if (!answer) return fail(answer.error());
  const auto module = await_with_progress(client, answer.value());
  if (!module) {
    report(module.error().message + ": the change was accepted, and `shoal module show " +
           cell_of(answer.value(), "id") + "` has its result");
    return process::exit_failed;
  }
  print_answer(client, module, module_text);
  const std::string shortfall = shortfall_of(module.value(), target(answer.value()));
  report(shortfall);
  return shortfall.empty() ? process::exit_ok : process::exit_failed;
}

}  // namespace

int perform(const ModuleCheck& request, const Process& process) {
  auto loaded = load_configuration(request.source, process);
  if (!loaded) return fail(loaded.error());
  const config::Config& config = loaded.value().config;
  modules::CheckOptions options;
  options.host_version = process::version;
  options.module_config = module_table(config, process.working_directory / request.file);
  options.type_config = [&config](std::string_view type) { return settings_of(config, type).config; };
  const modules::CheckReport checked = modules::check_module_file(request.file, options);
  if (request.format == Format::json) {
    std::cout << Json{{"passed", checked.passed}, {"report", checked.text}}.dump(
                     -1, ' ', false, Json::error_handler_t::replace)
              << '\n';
  } else {
    std::cout << checked.text;
  }
  return checked.exit_code();
}

int perform(const ModuleLoad& request, const Process& process) {
  return change_module(request.client, load_call(process.working_directory / request.file, request),
                       [&](const Json& answer) { return target_of(answer, request.share); });
}

int perform(const ModuleShare& request, const Process&) {
  return change_module(request.client, share_call(request.id, request),
                       [&](const Json& answer) { return target_of(answer, request.share); });
}

int perform(const ModuleRollback& request, const Process&) {
  return change_module(request.client, rollback_call(request.id, request), rollback_target_of);
}

int perform(const ModuleUnload& request, const Process&) {
  return change_module(request.client, unload_call(request.id), [](const Json&) { return ModuleTarget{}; });
}

int perform(const ModuleForget& request, const Process&) {
  if (const auto answer = call_host(request.client, forget_call(request.id)); !answer)
    return fail(answer.error());
  return print_answer(request.client, Json{{"id", request.id}}, [](const Json& module) {
    return cell_of(module, "id") +
           ": the deployment is dropped; each host runs its configured file from its next start\n";
  });
}

int perform(const ModuleShow& request, const Process&) {
  return show(request.watch, request.client.format, [&request]() -> Result<Look> {
    SHOAL_TRY(module, call_host_for_json(request.client, show_call(request.id)));
    return Look{request.client.format == Format::json ? body_of(module) + "\n" : module_text(module),
                process::exit_ok};
  });
}

int perform(const ModuleList& request, const Process&) {
  return show(request.watch, request.client.format, [&request]() -> Result<Look> {
    SHOAL_TRY(modules, call_host_for_json(request.client, {"GET", "/v1/modules", ""}));
    return Look{request.client.format == Format::json ? modules.dump() + "\n" : modules_text(modules),
                process::exit_ok};
  });
}

}  // namespace shoal::command
