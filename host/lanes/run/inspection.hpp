#pragma once
// Inspection of an entity's state and history, for the management API. `done` is called once, on the lane.
// [lane]

#include <string_view>

#include "host/lanes/send/outflow.hpp"

namespace shoal::lanes {

// Yields the state of an active entity as one JSON value; for a durable entity, once that state is committed.
// Errors: not_found if it is not active, unavailable if `shard` is null or does not own its log, and
// overloaded if the lane has no capacity.
// If `stored` is not null, that state of a durable entity is described instead.
void describe_entity(LaneContext& ctx, Outflow& outflow, Shard* shard, std::string_view id, OnDescribed done,
                     const journal::ReadState* stored = nullptr);

// Reads an entity's committed records from its shard's log. Errors: unavailable if `shard` is null or does
// not own its log, and overloaded if too many reads are in progress.
void read_history(LaneContext& ctx, const Shard* shard, journal::EntityRecords::Wanted wanted,
                  const LogReads::Done& done);

}  // namespace shoal::lanes
