#pragma once
// LaneContext: the data that the parts of a lane share: its shards, the turn, where turns send to, and the
// ways in and out. It calls no part.
//
// Owned by the lane, before all its parts. [lane], but for `inbox`, `counters` and `draining`.

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>

#include "host/lanes/context/lane_options.hpp"
#include "host/lanes/context/shard_table.hpp"
#include "host/lanes/durable/held_outputs.hpp"
#include "host/lanes/durable/log_reads.hpp"
#include "host/lanes/durable/origins.hpp"
#include "host/lanes/messages/inbox.hpp"
#include "host/lanes/telemetry/counters.hpp"
#include "host/lanes/turns/catalogue.hpp"
#include "host/lanes/turns/durable_turn.hpp"
#include "host/lanes/turns/turn.hpp"
#include "journal/lane_log.hpp"
#include "journal/lane_store.hpp"

namespace shoal::lanes {

struct LaneContext {
  explicit LaneContext(LaneOptions given);

  std::int64_t steady_ns() const { return options.clock.steady_ns(); }
  // The turns that follow share one look at the clock.
  void begin_turns(std::int64_t now_ns) { turn.begin_batch(now_ns + wall_clock_ahead_ns, now_ns); }
  // What runs while the result lives is work of the shard.
  MeasuredTurn measured(Shard& shard) const { return {shard.work(), options.clock}; }
  bool is_draining() const { return draining.load(std::memory_order_acquire); }
  // Turns that wait for no log send here; those of durable shards send to `held`.
  Outbox& outbox() { return shared_state.outputs.records; }
  OutgoingMessages& outgoing() { return shared_state.outputs.outgoing; }
  void report(const ShardEvent& event) const {
    if (options.on_shard) options.on_shard(event);
  }
  const Origin& origin_of(std::uint64_t tag) const { return origins[origin_number_of(tag)]; }

  const LaneOptions options;
  const SinkNames output_names;  // as they stand in logs
  LaneCounters counters;
  Inbox inbox;
  Catalogue catalogue;
  ShardSharedState shared_state;
  Turn turn;
  Origins origins;
  std::int64_t wall_clock_ahead_ns;   // of the steady one, as it was at the last tick
  std::atomic<bool> draining{false};  // the lane is to end: it begins nothing by itself any more

  // For durable shards.
  std::unique_ptr<journal::LaneLog> log;      // null: no type is durable
  std::unique_ptr<journal::LaneStore> store;  // null: states stay in memory
  LogReads log_reads;
  HeldOutputs held;
  DurableTurn durable_turn;

  ShardTable shards{shared_state};
};

}  // namespace shoal::lanes
