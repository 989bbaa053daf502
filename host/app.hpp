#pragma once
// `run` is the composition root of a host (a Shoal process). It creates the components, starts them, waits,
// and stops them in reverse order.

#include <functional>

#include "host/config/loader.hpp"

namespace shoal::engine {
class LaneGroup;
class TypeDirectory;
}  // namespace shoal::engine

namespace shoal::host {

// Reloads the configuration from the same sources as at startup.
using ReadAgain = std::function<Result<config::Loaded>()>;

// Lets a test close and open shards of the running host. The function is called at least every 50 ms until
// the host stops. [control]
using MoveShards = std::function<void(engine::LaneGroup& lanes, const engine::TypeDirectory& types)>;

// Runs a host until it is told to stop or is removed from its cluster. SIGHUP reloads the configuration. The
// result is the exit code:
// - 0 after a graceful shutdown;
// - 1 if the host could not start or was downed, or if a second signal or the end of the grace period forced
//   the shutdown;
// - 78 if the configuration is invalid or the cluster rejects the configuration.
// Requires: `main` begins with `strategies::serve_if_asked`, because the host starts this same program as a
// child process to run shard allocation strategies. [control]
int run(config::Loaded loaded, const ReadAgain& read_again, const MoveShards& move_shards = {});

}  // namespace shoal::host
