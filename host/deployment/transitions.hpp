#pragma once
// These functions are the state machine of a module's Deployment. They compute the next deployment after an
// operator's command, the members' reports, or a crash. The caller proposes the result with compare-and-set.
// The functions do no I/O.

#include <cstdint>
#include <optional>
#include <string>

#include "host/deployment/report.hpp"

namespace shoal::deployment {

inline constexpr std::int64_t loading_timeout_ms = 30'000;
// A rollback loads the module's previous file. Once a member has loaded that file, the rollback waits for the
// member's lanes (worker threads) only until this timeout, because a hung lane may be the reason for the
// rollback.
inline constexpr std::int64_t rollback_lanes_timeout_ms = 5'000;

// The next deployment, with an incremented number, or nullopt if nothing changes.
using Next = std::optional<Deployment>;

// `file` is the file of a `load`. `asker` is the report of the member that received the command, and
// `answers` has each cluster member's report on the module, if the member replied. The errors are those of
// HostApi::command_module.
Result<Next> after_command(const Deployment& current, const management::ModuleCommand& command,
                           const std::optional<File>& file, const Report& asker, const Answers& answers);

struct Age {
  std::int64_t of_number_ms = 0;  // the time since the coordinator first saw this deployment number
  std::int64_t unix_ms = 0;
};
// This transition runs on the coordinator. It ends the step `loading`, and completes a replacement once all
// shards have moved their entities.
Next after_reports(const Deployment& current, const Answers& answers, Age age);

// A fatal signal that occurred in a module's code.
struct Crash {
  std::string sha256;
  std::int64_t unix_ms = 0;
};
// The response to a crash, which depends on the deployment that the host was running at that time.
enum class Remedy : std::uint8_t {
  none,
  roll_back,
  abandon  // the file crashed while it was being rolled back, so the replacement ends without that file
};
// `followed` is the deployment that the host was running. A file stays on trial for `trial_ms` after it has
// replaced another file: a crash in that period still causes a rollback.
Remedy remedy_for(const Crash& crash, const Deployment& followed, std::int64_t trial_ms);
// `member` names the crashed host.
Next after_crash(const Deployment& current, const Crash& crash, Remedy remedy, const std::string& member);

// True if some members follow the deployment, but none of them can run its files.
bool is_missing(const Deployment& current, const Answers& answers);
// Describes the first entity type with shards that have not finished the replacement. Returns an empty string
// if all shards have finished.
std::string unfinished_shards(const Deployment& current, const Answers& answers);

}  // namespace shoal::deployment
