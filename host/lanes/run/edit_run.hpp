#pragma once
// This function runs an operator's edits in a shard (see ../entities/edits.md). [lane]

#include "host/lanes/send/outflow.hpp"

namespace shoal::lanes {

// Calls `done` once the outcomes are committed. Errors: unavailable or overloaded if nothing was changed, for
// example because `shard` is null, and unreachable if the outcomes are unknown.
void edit_entities(LaneContext& ctx, Outflow& outflow, Shard* shard, const management::EditBatch& batch,
                   const OnEdited& done);

}  // namespace shoal::lanes
