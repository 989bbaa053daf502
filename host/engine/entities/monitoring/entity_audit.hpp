#pragma once
// Runs the lane's StateAudit around a handler of an event-sourced entity, if an audit is due. [lane]

#include "host/engine/entities/replacement/turn_reruns.hpp"
#include "host/engine/entities/shard_context.hpp"

namespace shoal::engine {

void begin_audit(const ShardContext& context, Turn& turn, Entity& entity);
// Marks the entity's generation if the handler has changed the state outside of `apply`.
void end_audit(const ShardContext& context, Turn& turn, const Handled& handled);

}  // namespace shoal::engine
