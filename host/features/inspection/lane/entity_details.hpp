#pragma once
// This function answers `shoal entity show`: an entity's state, and the work that it has pending. [lane]

#include <functional>
#include <string_view>

#include "host/engine/outputs/outflow.hpp"

namespace shoal::management {
struct EntityState;
}

namespace shoal::engine {

using OnShown = std::function<void(Result<management::EntityState>)>;

// Like `describe_entity`, with the entity's reminders, open asks and queued messages. If an entity without a
// readable state has any of these, the result's state is empty. The result has no type and no id. The cost is
// proportional to the peak number of the lane's asks.
void show_entity(LaneContext& ctx, Outflow& outflow, Shard* shard, std::string_view id, OnShown done,
                 const journal::ReadState* stored = nullptr);

}  // namespace shoal::engine
