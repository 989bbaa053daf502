#pragma once
// A cluster version names the set of records, messages and keys that the hosts of a cluster may use. A build
// runs at a range of versions, of which one is active, and opens the stored data of every version up to its
// highest. host/application/README.md describes how the version is raised, and tests/compat/README.md how to
// add one. [any-thread]

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "shoal/base/result.hpp"

namespace shoal::cluster {

using Version = std::uint32_t;

struct Build {
  // Whether the build can run while that version is active.
  bool supports(Version version) const { return version_min <= version && version <= version_max; }
  // Fails with bad_config if `subject`, such as "the journal", has a version that is too new for the build.
  Result<void> check_can_open(Version version, std::string_view subject) const;
  bool operator==(const Build&) const = default;

  std::string release{};  // such as "0.1.0"
  Version version_min = 1;
  Version version_max = 1;
  // The keys of an application that need a later version than `version_min`, such as "types.shards".
  std::map<std::string, Version> new_keys{};
};

const Build& this_build();

// Names the releases that have introduced the versions after `from`, up to `to`, as in "0.2.0, then 0.3.0".
// Requires: `to` is at most this build's `version_min`.
std::string releases_between(Version from, Version to);

// The version that this process may write. It is the build's lowest until the host knows its cluster's.
Version active_version();
// A lower version than the active one is ignored. [control]
void activate(Version version);

}  // namespace shoal::cluster
