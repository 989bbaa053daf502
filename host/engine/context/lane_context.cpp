#include "host/engine/context/lane_context.hpp"

#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::engine {

LaneContext::LaneContext(LaneOptions given)
    : options(std::move(given)),
      counters(output_indexes),
      turn({&table.sinks, &outbox(), &outgoing(), &catalogue, options.record_bytes_max, options.random_seed,
            options.host_number, options.hosts.get(), nullptr, options.letter_secret}),
      wall_clock_ahead_ns(options.clock.wall_ns() - steady_ns()) {
  shared_state.turn_watch.set_turn(turn);
  shared_state.is_standalone = options.hosts == nullptr;
  shared_state.spans = options.spans;
  shared_state.tell_times = options.tell_times;
  shared_state.clock = options.clock;
  shared_state.crashes = options.crashes;
  set_outputs(options);
}

// After the loss of a log, records run again.
void LaneContext::watch_order(const Shard& shard, std::uint64_t entity_hash, std::uint32_t source,
                              const shoal_record& record) {
  const auto stream =
      static_cast<std::uint32_t>(shard.type_number().value + source + shard.journal()->ownership());
  if (!order_watch.add(entity_hash, stream, record)) return;
  if (const auto& of_type = shards.find(shard.type_number())->plan.counters) count(of_type->reordered);
  Annotations& annotations = shard.journal()->annotations();
  annotations.set({Annotations::Kind::reordered, {}, annotations.value(Annotations::Kind::reordered) + 1});
}

void LaneContext::set_outputs(const OutputTable& next) {
  SHOAL_ASSERT(next.outputs.size() >= table.outputs.size() && next.outputs.size() <= output_indexes);
  table = next;
  turn.set_sinks(table.sinks);
  shared_state.are_sinks_open = are_open(table.sinks.formats());
  counters.outputs.grow(table.outputs.size());
  while (table.sinks.size() < table.outputs.size())
    table.sinks.add_dead_letters(table.outputs[table.sinks.size()].topic);
}

std::unique_ptr<ShardJournal> LaneContext::make_journal(const LaneType& type, ShardId shard) {
  const TypePlan& plan = type.plan;
  ShardJournal::Options made;
  made.type = type.name;
  made.shard = shard;
  if (plan.policy.is_exactly_once && options.transactions != nullptr) {
    made.transactions = &transactions;
    uses_transactions = true;
  }
  made.remembers = plan.policy.remembers();
  made.expires = plan.policy.erase_after.has_value();
  made.drops_letters = plan.policy.drops_letters;
  made.publish = plan.policy.publish;
  made.takes_events = plan.policy.durability == Durability::events;
  made.log = log.get();
  made.held = &held;
  made.turn = &durable_turn;
  made.outputs = &table.sinks;
  made.lease_ns = std::chrono::nanoseconds(options.lease).count();
  made.intervals = plan.policy.intervals;
  made.checkpoint_bytes = options.checkpoint_bytes;
  made.turn_limit = options.turn_limit;
  made.stalled_bytes = options.stalled_bytes;
  made.tell_times = options.tell_times;
  made.requests = plan.policy.requests;
  made.requests.has_store = store != nullptr && !plan.policy.is_replicated();
  made.row_budget = plan.policy.row_budget;
  made.save_meter = &type.memory->saves;
  made.edges = &type.memory->edges();
  made.dead_letter_routes = &table.dead_letter_routes;
  made.ownership = ++journals_made << 32U;
  made.feed_bytes_max = plan.policy.replica_bytes_max / plan.placement->shard_count();
  if (!plan.policy.indexes.empty() && made.requests.has_store) {
    constexpr std::size_t mib = std::size_t{1024} * 1024;
    made.changed_id_bytes_max = std::max(mib, 16 * mib / plan.placement->shard_count());
  }
  if (plan.policy.is_flow) made.keeps = StateRecorder::Keeps::last_state;
  return std::make_unique<ShardJournal>(std::move(made));
}

}  // namespace shoal::engine
