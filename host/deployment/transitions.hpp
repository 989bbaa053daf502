#pragma once
// Transitions: the next deployment after a command, after the members' reports, and after a crash. Whoever
// calls these proposes the result with compare-and-set. Pure.

#include <cstdint>
#include <optional>
#include <string>

#include "host/deployment/report.hpp"

namespace shoal::deployment {

inline constexpr std::int64_t loading_timeout_ms = 30'000;
// A rollback waits so long for the lanes of a member that has loaded the former file.
inline constexpr std::int64_t rollback_lanes_timeout_ms = 5'000;

// It has the next number. None: nothing changes.
using Next = std::optional<Deployment>;

// `file` is that of a `load`. `asker` is the report of the member at which the command was given. The errors
// are those of HostApi::command_module.
Result<Next> after_command(const Deployment& current, const management::ModuleCommand& command,
                           const std::optional<File>& file, const Report& asker, const Answers& answers);

struct Age {
  std::int64_t of_number_ms = 0;  // since the coordinator first saw the deployment's number
  std::int64_t unix_ms = 0;
};
// The coordinator's step: ends `loading`, and ends a replacement whose shards have all finished.
Next after_reports(const Deployment& current, const Answers& answers, Age age);

// A signal that has ended a host inside a module's file.
struct Crash {
  std::string sha256;
  std::int64_t unix_ms = 0;
};
// What a crash asks for, judged by the deployment that the host followed at that time.
enum class Remedy : std::uint8_t {
  none,
  roll_back,
  abandon  // the file crashed while it was being rolled back: the replacement ends without it
};
Remedy remedy_for(const Crash& crash, const Deployment& followed, std::int64_t trial_ms);
// `member` names the crashed host.
Next after_crash(const Deployment& current, const Crash& crash, Remedy remedy, const std::string& member);

// Whether members follow the deployment and none of them can run it.
bool is_missing(const Deployment& current, const Answers& answers);
// The first type that has unfinished shards, with their number; empty where there is none.
std::string unfinished_shards(const Deployment& current, const Answers& answers);

}  // namespace shoal::deployment
