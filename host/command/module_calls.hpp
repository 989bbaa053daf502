#pragma once
// await_module waits until the hosts have finished loading or replacing a module. [main]

#include <chrono>
#include <functional>
#include <set>
#include <string>

#include "host/api/modules.hpp"
#include "host/command/client.hpp"

namespace shoal::command {

// A host replies to a load command when all members have loaded the file. After 30 s, the host replies with
// an error that names the member that is still loading. This timeout is longer than that.
inline constexpr std::chrono::seconds deployment_timeout{60};

using ModuleReply = Reply<management::ModuleAnswer>;

// Sleeps for the given time, and may show the latest state. Returns false to stop waiting.
using ModulePause = std::function<bool(std::chrono::milliseconds, const management::ModuleOverview&)>;

// Polls until the module's phase is neither `loading` nor `switching` (moving entities to the new version),
// and no step of a promotion is left. If the host is temporarily unavailable, the request is retried until
// the client's timeout expires.
Result<ModuleReply> await_module(const Client& client, ModuleReply reply, const ModulePause& pause);

// Returns the types of each module's newest generation, or none if the host does not answer.
std::set<std::string> loaded_types(const Client& client);
// Warns of each of these types that the modules no longer have.
void warn_of_dropped_types(const Client& client, const std::set<std::string>& former_types);

}  // namespace shoal::command
