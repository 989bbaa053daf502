#pragma once
// These functions wrap the handlers of watched entities in a TurnCapture (see ../../turns/watches.md). [lane]

#include <memory>

#include "host/engine/entities/replacement/turn_reruns.hpp"

namespace shoal::engine {

// See EntityWatches::begin.
std::shared_ptr<TurnCapture> begin_capture(const ShardContext& context, const Turn& turn,
                                           const Entity& entity, const Envelope* message);

// Like EntityLife::handle, for an entity that may be watched. `Cause` is MessageBody, AskReply or
// ScheduledTurn.
template <class Cause>
Handled handle_watched(const ShardContext& context, TurnReruns& reruns, Turn& turn, Entity& entity,
                       bool is_new, Cause cause);

// Gives `next` a capture if the entity is watched. PoolTurns ends that capture.
void capture_in_pool(const ShardContext& context, const Turn& turn, const Entity& entity, BlockingTurn& next);
// Captures an input of a batch if its entity is watched. `turn` has the effects of `item`.
void capture_batched(const ShardContext& context, Turn& turn, const Entity& entity, const BlockingTurn& item);

}  // namespace shoal::engine
