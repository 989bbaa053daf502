#pragma once
// The composition root of a host: it creates the components, starts them, waits, and stops them in reverse
// order.

#include <functional>

#include "host/config/loader.hpp"

namespace shoal::lanes {
class LaneGroup;
class TypeDirectory;
}  // namespace shoal::lanes

namespace shoal::host {

// Reloads the configuration from the same sources as at startup.
using ReadAgain = std::function<Result<config::Loaded>()>;

// Lets a test close and open shards of the running host. It is called at least every 50 ms until the host
// stops. [control]
using MoveShards = std::function<void(lanes::LaneGroup& lanes, const lanes::TypeDirectory& types)>;

// Runs a host until it is told to stop or is removed from its cluster. SIGHUP reloads the configuration.
// Returns 0 after a complete drain; 1 if the host could not start, was downed, or the shutdown was forced by
// a second signal or the grace period; 78 if the configuration is invalid or the cluster rejects it.
// [control]
// Requires: `main` begins with `strategies::serve_if_asked`.
int run(config::Loaded loaded, const ReadAgain& read_again, const MoveShards& move_shards = {});

}  // namespace shoal::host
