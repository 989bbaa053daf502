#pragma once
// The composition root of a host: makes the parts, starts them, waits, and stops them in reverse order.

#include <functional>

#include "host/config/loader.hpp"

namespace shoal::lanes {
class LaneGroup;
class TypeDirectory;
}  // namespace shoal::lanes

namespace shoal::host {

// Reads the configuration again, from where it was read at start.
using ReadAgain = std::function<Result<config::Loaded>()>;

// Closes and opens shards of the running host, as it sees fit. It is called again and again until the host
// stops, at least every 50 ms. [control]
using MoveShards = std::function<void(lanes::LaneGroup& lanes, const lanes::TypeDirectory& types)>;

// Runs a host until it is told to stop, or its cluster has no place for it; on SIGHUP it takes over what
// changes while it runs. Exit codes: 0 after a complete drain; 1 where the host could not start, was downed,
// or the stop was forced by a second signal or the end of the grace period; 78 for a bad configuration, or
// one that the cluster refuses. Requires: `main` begins with `strategies::serve_if_asked`. [control]
int run(config::Loaded loaded, const ReadAgain& read_again, const MoveShards& move_shards = {});

}  // namespace shoal::host
