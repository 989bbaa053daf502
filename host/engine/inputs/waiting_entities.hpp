#pragma once
// Publishes which entities of a type keep their input waiting, for `shoal why`. [lane]

#include "host/engine/context/shard_table.hpp"

namespace shoal::engine {

// Requires: the type has counters.
void publish_waiting_entities(const LaneType& type);

}  // namespace shoal::engine
