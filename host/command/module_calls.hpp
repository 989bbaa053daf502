#pragma once
// The calls that change a module's deployment, and the wait for their result. [main]

#include <chrono>
#include <filesystem>
#include <functional>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "host/command/client.hpp"

namespace shoal::command {

// Requires: `file` is absolute, since the host has another working directory.
Call load_call(const std::filesystem::path& file, const ModuleChange& change);
Call share_call(const std::string& id, const ModuleChange& change);
Call rollback_call(const std::string& id, const ModuleChange& change);
Call unload_call(const std::string& id);
Call forget_call(const std::string& id);
Call show_call(const std::string& id);

// Waits so long; it is given the module's latest document. False gives up.
using ModulePause = std::function<bool(std::chrono::milliseconds, const nlohmann::ordered_json&)>;

// Polls from the document `module` on, until the phase is neither `loading` nor `switching`. A host that is
// temporarily unavailable is retried for the client's timeout.
Result<nlohmann::ordered_json> await_module(const Client& client, nlohmann::ordered_json module,
                                            const ModulePause& pause);

}  // namespace shoal::command
