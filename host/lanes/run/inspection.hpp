#pragma once
// These functions read an entity's state and history for the management API. `done` is called once, on the
// shard's lane (worker thread). [lane]

#include <string_view>

#include "host/lanes/send/outflow.hpp"

namespace shoal::lanes {

// Passes the state of an active entity to `done` as one JSON value. For a durable entity, the call waits
// until that state is committed. If `stored` is not null, that stored state of a durable entity is described
// instead.
// Errors: not_found if the entity is not active, unavailable if `shard` is null or does not own its log, and
// overloaded if the lane has no capacity.
void describe_entity(LaneContext& ctx, Outflow& outflow, Shard* shard, std::string_view id, OnDescribed done,
                     const journal::ReadState* stored = nullptr);

// Reads an entity's committed log records from its shard's log.
// Errors: unavailable if `shard` is null or does not own its log, and overloaded if too many reads are in
// progress.
void read_history(LaneContext& ctx, const Shard* shard, journal::EntityRecords::Wanted wanted,
                  const LogReads::Done& done);

}  // namespace shoal::lanes
