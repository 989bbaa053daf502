#include "host/engine/inputs/transaction_events.hpp"

#include <utility>
#include <vector>

#include "host/engine/outputs/lane_checkpoints.hpp"

namespace shoal::engine {

bool handle_transaction_events(LaneContext& ctx) {
  if (!ctx.uses_transactions) return false;
  std::vector<TransactionEvent> events = ctx.options.transactions->take_events(ctx.options.index);
  bool has_appended = false;
  for (TransactionEvent& event : events) {
    const Shard* shard = ctx.shards.find(event.stream.shard);
    if (shard == nullptr || !shard->is_open() || shard->journal()->ownership() != event.stream.ownership)
      continue;
    TransactionalEmits& emits = shard->journal()->transactions();
    switch (event.kind) {
      case TransactionEvent::Kind::log_producer:
        shard->journal()->log_producer(std::move(event.text), std::move(event.floors));
        has_appended = true;
        break;
      case TransactionEvent::Kind::prove_ownership:
        shard->journal()->prove_ownership();
        has_appended = true;
        break;
      case TransactionEvent::Kind::committed:
        emits.committed(event.mark);
        break;
      case TransactionEvent::Kind::stalled:
        emits.set_stall(std::move(event.text));
        break;
      case TransactionEvent::Kind::refused:
        emits.refused(event.output, std::move(event.faulty));
        break;
    }
  }
  if (has_appended) submit_appended(ctx, CommitWait::caller);
  return !events.empty();
}

}  // namespace shoal::engine
