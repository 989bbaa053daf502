#include "host/command/module_calls.hpp"

#include <algorithm>
#include <utility>

#include "host/command/output/json_table.hpp"
#include "host/command/output/module_text.hpp"
#include "host/management/api/percent.hpp"

namespace shoal::command {
namespace {

using Json = nlohmann::ordered_json;
using Clock = std::chrono::steady_clock;

// Each poll makes the host gather reports from all members: the interval is a fraction of the time so far.
constexpr std::chrono::milliseconds module_poll_min{10};
constexpr std::chrono::milliseconds module_poll_max{500};
constexpr int module_poll_divisor = 8;

std::string module_route(const std::string& id) { return "/v1/modules/" + management::percent_encode(id); }

}  // namespace

Call load_call(const std::filesystem::path& file, const ModuleChange& change) {
  return {
      "POST", "/v1/modules",
      body_of(
          {{"path", file.lexically_normal().string()}, {"share", change.share}, {"allow", change.allowed}})};
}

Call share_call(const std::string& id, const ModuleChange& change) {
  return {"POST", module_route(id) + "/share", body_of({{"share", change.share}, {"allow", change.allowed}})};
}

Call rollback_call(const std::string& id, const ModuleChange& change) {
  return {"POST", module_route(id) + "/rollback", body_of({{"allow", change.allowed}})};
}

Call unload_call(const std::string& id) { return {"POST", module_route(id) + "/unload", "{}"}; }

Call forget_call(const std::string& id) { return {"POST", module_route(id) + "/forget", "{}"}; }

Call show_call(const std::string& id) { return {"GET", module_route(id), ""}; }

Result<Json> await_module(const Client& client, Json module, const ModulePause& pause) {
  const Call call = show_call(cell_of(module, "id"));
  const Clock::time_point began = Clock::now();
  Clock::time_point answered = began;
  while (is_in_progress(module)) {
    const auto waited = std::chrono::duration_cast<std::chrono::milliseconds>(Clock::now() - began);
    if (!pause(std::clamp(waited / module_poll_divisor, module_poll_min, module_poll_max), module))
      return error(ErrorCode::failed, "stopped waiting");
    auto latest = call_host_for_json(client, call);
    if (latest) {
      module = std::move(latest).value();
      answered = Clock::now();
    } else if (!(has_status(latest, 503) || has_status(latest, 504)) ||
               Clock::now() - answered > client.timeout) {
      return latest;
    }
  }
  return module;
}

}  // namespace shoal::command
