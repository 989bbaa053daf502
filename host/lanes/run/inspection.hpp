#pragma once
// The state and the history of an entity, for somebody who wants to see them. `done` is called once, on the
// lane. [lane]

#include <string_view>

#include "host/lanes/send/outflow.hpp"

namespace shoal::lanes {

// The state of an active entity as one JSON value; of a durable one once it counts. not_found: it is not
// active. unavailable: `shard` is null, or does not have its log. overloaded: too much waits to be seen.
void describe_entity(LaneContext& ctx, Outflow& outflow, Shard* shard, std::string_view id, OnDescribed done);

// Reads what the log of a shard says of an entity; all of it counts. unavailable: `shard` is null, or does
// not have its log. overloaded: too many are being read.
void read_history(LaneContext& ctx, const Shard* shard, journal::EntityRecords::Wanted wanted,
                  const LogReads::Done& done);

}  // namespace shoal::lanes
