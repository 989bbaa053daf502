#pragma once
// These functions decide the cluster version of the next revision. README.md describes a raise. They do no
// I/O.

#include <cstdint>
#include <optional>
#include <vector>

#include "host/application/calls.hpp"
#include "host/application/draft.hpp"

namespace shoal::application {

// Returns the revision for the next step towards `change.cluster_version`, or the newest one if that version
// is active. `members` must have been listed after the statuses arrived. Errors: `refused` if a member is
// unreachable or too old for the first step; `unavailable` while the step has to wait for a member.
Result<Draft> draft_raise(const Basis& basis, const Change& change,
                          const std::vector<deployment::Member>& members, const Statuses& statuses,
                          std::int64_t unix_ms);

// Checks that the version of `newest` may be raised to the build's lowest without an operator. Errors:
// bad_config if a member can run at that version, because it would lose its way back; `unavailable` while
// this host is joining, or a member's build is unknown. Requires: `statuses` begin with this host's.
Result<void> check_migration(const Revision& newest, const cluster::Build& build, const Statuses& statuses);

// Returns the active version of the next revision. That of a cluster's first revision is `first`, or else the
// highest that this build and the known members support, but at least this build's lowest.
cluster::Version next_version(const History& history, const cluster::Build& build, const Statuses& statuses,
                              std::optional<cluster::Version> first);

// Gives a cluster's first revision its version. Fails with `refused` if the revision has a key that its
// version lacks.
Result<void> fit_to_version(Revision& next, const cluster::Build& build, const Statuses& statuses,
                            std::optional<cluster::Version> first);

}  // namespace shoal::application
