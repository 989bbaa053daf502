#pragma once
// This function applies the events of the host's transactional producer to the shards of one lane. [lane]

#include "host/engine/context/lane_context.hpp"

namespace shoal::engine {

// Returns false if there were no events. Requires: no turn is running.
bool handle_transaction_events(LaneContext& ctx);

}  // namespace shoal::engine
