#pragma once
// These functions run an operator's edits and erasures in a shard (see ../entities/edits/README.md). [lane]

#include <functional>
#include <string_view>

#include "host/engine/outputs/outflow.hpp"

namespace shoal::engine {

// Calls `done` once the outcomes are committed. Errors: unavailable or overloaded if nothing was changed, for
// example because `shard` is null, and unreachable if the outcomes are unknown.
void edit_entities(LaneContext& ctx, Outflow& outflow, Shard* shard, const management::EditBatch& batch,
                   const OnEdited& done);

using OnErased = std::function<void(Result<void>)>;
// Erases a durable entity, and waits until the erasure is committed.
// Errors: not_found if the shard has nothing of the entity, refused if the type is not durable, unavailable
// if `shard` is null, is closing or does not own its log, overloaded if the lane has no capacity, and
// unreachable if the outcome is unknown.
void erase_entity(LaneContext& ctx, Outflow& outflow, Shard* shard, std::string_view id, OnErased done);

}  // namespace shoal::engine
