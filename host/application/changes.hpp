#pragma once
// These functions compare and merge the documents of applications, and say what a change costs. They do no
// I/O.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/api/application.hpp"
#include "host/config/document.hpp"
#include "shoal/base/result.hpp"

namespace shoal::application {

// A reopen that is estimated to take longer needs the consent `pause`.
inline constexpr std::uint64_t pause_ms_max = 5'000;

// What the members know about a type that runs in the cluster.
struct RunningType {
  std::string module;  // the name of the module that provides it
  std::uint32_t shards = 0;
  std::string partitioner{};       // the resolved name, such as "murmur2"; empty if it is not settled
  std::uint64_t entities_max = 0;  // the largest number of its entities on one host, passivated ones included
  bool has_parked = false;
  bool is_suspended = false;  // after crashes
  bool has_state = true;
};
using RunningTypes = std::map<std::string, RunningType>;

// Lists the elements and keys that differ. Only `action`, `kind`, `name` and `keys` are set.
std::vector<management::ApplicationChange> differences(const config::Document& from,
                                                       const config::Document& to);

struct Plan {
  // The differences, with their effect, pause and consents. The consents that depend on a module's code are
  // not included.
  std::vector<management::ApplicationChange> changes;
  std::set<std::string> reopened_types;
  // The modules of both documents that need a new generation, because their file, their `config` or the
  // `config` of one of their types differs.
  std::set<std::string> replaced_modules;
};

// A type that is not in `running` has nothing to pause, but is still listed in `reopened_types`. Fails with
// `refused`, with one line per problem, for a change that no consent permits: the shard count, workers or
// shard function of a running durable type, or making it non-durable.
Result<Plan> plan_of(const config::Document& from, const config::Document& to, const RunningTypes& running);

// Whether `consent` is one that `--allow` accepts: a management::loss_names, "pause", or "remove=NAME".
bool is_consent(const std::string& consent);

// Applies to `current` only what differs between `from` and `to`, key by key. A module's `path` and
// `sha256` are one key. A changed element that `current` lacks is taken whole.
config::Document merged(config::Document current, const config::Document& from, const config::Document& to);

// Which part of a revision a host runs while the revision's modules are being replaced.
enum class Stage : std::uint8_t {
  // The new generations are loading. Only new sinks, new modules, and the tables and sources of the types
  // that are not in `running_types`, are taken from the next document.
  additions,
  // Entities are switching. Everything is taken from the next document, but removed sinks and durable types
  // stay.
  changes,
};
// An element that would contradict the rest is taken from `next` early. In particular, a renamed type
// replaces its former self in the first stage, because they share a log.
config::Document staged(const config::Document& running, const config::Document& next, Stage stage,
                        const std::set<std::string>& running_types);

}  // namespace shoal::application
