#pragma once
// These functions are the state machine of a module's Deployment. They compute the next deployment after a
// new target, the members' reports, or a crash. The caller proposes the result with compare-and-set.
// The functions do no I/O.

#include <cstdint>
#include <optional>
#include <string>

#include "host/deployment/report.hpp"
#include "host/deployment/target.hpp"

namespace shoal::deployment {

inline constexpr std::int64_t load_timeout_default_ms = 30'000;
// Once a member has loaded the new file, a replacement waits for the member's lanes only until this timeout,
// because a hung lane may be the reason for the replacement.
inline constexpr std::int64_t lanes_timeout_ms = 5'000;
// How long a replacement waits to begin while a member is still loading the old file.
inline constexpr std::int64_t catch_up_timeout_ms = 5'000;

// The next deployment, with an incremented number, or nullopt if nothing changes.
using Next = std::optional<Deployment>;

// In the following functions, `target` is null if the application does not have the module.
bool has_taken_up(const Deployment& current, const Target* target);
// Returns the deployment that a host follows. A target that replaces nothing takes effect without waiting for
// the coordinator.
Deployment in_effect(const Deployment& current, const Target* target);

struct Age {
  std::int64_t of_number_ms = 0;  // the time since the coordinator first saw this number and this target
  std::int64_t unix_ms = 0;
  std::int64_t load_timeout_ms = load_timeout_default_ms;  // the age at which the step `loading` is abandoned
};
// The following three transitions run on the coordinator. `answers` has each member's report on the module,
// if the member replied.
//
// Takes up the target, unless a replacement with other files has to end first. If that one is a canary or
// stuck, it is reverted. `answers` is read only if `needs_reports` is true.
Next after_target(const Deployment& current, const Target* target, const Answers& answers, Age age);
bool needs_reports(const Deployment& current, const Target* target);
// Ends the step `loading`, and completes a replacement once all
// shards have moved their entities.
Next after_reports(const Deployment& current, const Answers& answers, Age age);
// Rolls back a file that fails its trial, or halts its promotion if it is one-way. Otherwise stores a
// suspicion, or promotes a canary whose step is due. The trial lasts for `trial_ms` after a completed
// replacement.
Next after_evidence(const Deployment& current, const Answers& answers, Age age, std::int64_t trial_ms);

// A fatal signal, an exit or a hang in a module's code.
struct Crash {
  bool is_in(const std::optional<File>& file) const {
    return file && file->sha256 == sha256 && (revision == 0 || revision == file->revision);
  }

  std::string sha256;
  std::int64_t unix_ms = 0;    // for a hang, when it began
  std::uint64_t revision = 0;  // see File::revision; 0 if it is unknown
  // The host has saved another deployment between that time and its death.
  bool precedes_deployment = false;
};
// `label` is "SHA256@REVISION", or only the hash.
Crash crash_in(std::string_view label, std::int64_t unix_ms);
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
