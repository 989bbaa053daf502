#include "host/command/module_calls.hpp"

#include <algorithm>
#include <utility>

#include "host/command/output/module_text.hpp"
#include "host/command/output/report.hpp"

namespace shoal::command {
namespace {

// Each poll makes the host query all members, so the interval grows with the time already spent.
constexpr std::chrono::milliseconds module_poll_min{10};
constexpr std::chrono::milliseconds module_poll_max{500};
constexpr int module_poll_divisor = 8;

}  // namespace

Result<ModuleReply> await_module(const Client& client, ModuleReply reply, const ModulePause& pause) {
  using std::chrono::steady_clock;
  const management::ModulePath path{reply.value.overview.id};
  const steady_clock::time_point began = steady_clock::now();
  steady_clock::time_point answered = began;
  while (is_in_progress(reply.value.overview)) {
    const auto waited = std::chrono::duration_cast<std::chrono::milliseconds>(steady_clock::now() - began);
    if (!pause(std::clamp(waited / module_poll_divisor, module_poll_min, module_poll_max),
               reply.value.overview))
      return error(ErrorCode::failed, "stopped waiting");
    auto latest = client.call(endpoints::show_module, path);
    if (latest) {
      reply = std::move(latest).value();
      answered = steady_clock::now();
      continue;
    }
    const bool is_temporary = latest.error().http_status == 503 || latest.error().http_status == 504;
    if (!is_temporary || steady_clock::now() - answered > client.timeout) return latest.error();
  }
  return reply;
}

std::set<std::string> loaded_types(const Client& client) {
  std::set<std::string> types;
  const auto listed = client.call(endpoints::list_modules, {});
  if (!listed) return types;
  const std::vector<management::ModuleInfo>& modules = listed.value().value.modules;
  for (const management::ModuleInfo& module : modules) {
    const auto is_newer = [&](const auto& other) {
      return other.id == module.id && other.generation > module.generation;
    };
    if (std::ranges::none_of(modules, is_newer)) types.insert(module.types.begin(), module.types.end());
  }
  return types;
}

void warn_of_dropped_types(const Client& client, const std::set<std::string>& former_types) {
  const std::set<std::string> types = loaded_types(client);
  for (const std::string& type : former_types) {
    if (!types.contains(type))
      report("warning: type " + type + " is gone. Its log is kept, but under another name it starts empty");
  }
}

}  // namespace shoal::command
