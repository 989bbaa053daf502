#include "host/engine/entities/monitoring/entity_audit.hpp"

#include "host/engine/entities/shard_entities.hpp"
#include "host/engine/turns/state_audit.hpp"
#include "host/engine/turns/turn.hpp"

namespace shoal::engine {

void begin_audit(const ShardContext& context, Turn& turn, Entity& entity) {
  StateAudit& audit = context.memory->audit;
  if (context.policy.durability != Durability::events || turn.durable() == nullptr ||
      !audit.is_due(turn.steady_now_ns()))
    return;
  audit.begin(context.type_of(entity), ShardEntities::slot(entity), turn.steady_now_ns());
  turn.durable()->set_audit(&audit);
}

void end_audit(const ShardContext& context, Turn& turn, const Handled& handled) {
  StateAudit* audit = turn.durable() == nullptr ? nullptr : turn.durable()->audit();
  if (audit == nullptr) return;
  turn.durable()->set_audit(nullptr);
  if (handled.status != SHOAL_STATUS_OK || turn.erases()) return;
  audit->check();
  if (audit->has_stray_change())
    context.generations().usage(handled.entity->side()).changes_state_outside_events = true;
}

}  // namespace shoal::engine
