#pragma once
// LaneContext holds the data that the components of one lane share: the shards, the output buffers, the
// inbox, the log and the state store. It calls none of the components. A turn is one run of an entity's code,
// such as the handling of one message.
//
// The lane owns the context, and declares it before the components so that it outlives them. Other threads
// may use `inbox`, `counters`, `lease`, the boards and `draining`; everything else is only for the lane's
// thread. [lane]

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <utility>

#include "host/engine/context/lane_options.hpp"
#include "host/engine/context/replay_holds.hpp"
#include "host/engine/context/shard_table.hpp"
#include "host/engine/context/tell_holds.hpp"
#include "host/engine/context/time_slice.hpp"
#include "host/engine/context/turn_lease.hpp"
#include "host/engine/counters/counters.hpp"
#include "host/engine/counters/frontier_board.hpp"
#include "host/engine/counters/watermark_board.hpp"
#include "host/engine/messages/inbox.hpp"
#include "host/engine/partitions/order_watch.hpp"
#include "host/engine/shard_log/commit_pacer.hpp"
#include "host/engine/shard_log/held_outputs.hpp"
#include "host/engine/shard_log/log_reads.hpp"
#include "host/engine/shard_log/origins.hpp"
#include "host/engine/shard_log/transactional_emits.hpp"
#include "host/engine/shard_tables/letter_id.hpp"
#include "host/engine/turns/catalogue.hpp"
#include "host/engine/turns/durable_turn.hpp"
#include "host/engine/turns/turn.hpp"
#include "journal/lane_log.hpp"
#include "journal/lane_store.hpp"

namespace shoal::engine {

struct LaneContext {
  explicit LaneContext(LaneOptions given);

  std::int64_t steady_ns() const { return options.clock.steady_ns(); }
  // Sets the clock reading that the following turns share, and suspends the non-durable shards if their lease
  // has expired.
  void begin_turns(std::int64_t now_ns) {
    turn.begin_batch(now_ns + wall_clock_ahead_ns, now_ns);
    slice.set_time(now_ns);
    if (lease.has_expired(now_ns, options.clock)) shared_state.is_lease_expired = true;
  }
  // Like `begin_turns`, and starts a time slice.
  void begin_slice(std::int64_t now_ns) {
    begin_turns(now_ns);
    slice.begin();
  }
  // Returns a scope guard whose lifetime is counted as work of the shard.
  MeasuredTurn measured(Shard& shard) const { return {shard.work(), options.clock}; }
  bool is_draining() const { return draining.load(std::memory_order_acquire); }
  // The output buffers for turns that need not wait for a log commit. Durable shards send to `held` instead.
  Outbox& outbox() { return shared_state.outputs.records; }
  OutgoingMessages& outgoing() { return shared_state.outputs.outgoing; }
  // Notifies the cluster code of a change in one of the lane's shards. Does nothing on a standalone host.
  void report(const ShardEvent& event) const {
    if (options.on_shard) options.on_shard(event);
  }
  // Returns the input partition or durable shard that caused a record to be produced to Kafka. `tag` is the
  // number that was passed to the producer with the record, and came back in the delivery report.
  const Origin& origin_of(std::uint64_t tag) const { return origins[origin_number_of(tag)]; }
  // Returns the order of a dead letter of a shard without a log. It increases even if the clock is set back.
  LetterOrder next_letter_order() {
    letter_order = {std::max(letter_order.step, static_cast<std::uint64_t>(turn.abi()->now_ns)),
                    letter_order.index + 1};
    return letter_order;
  }
  void use_log(std::unique_ptr<journal::LaneLog> given) {
    log = std::move(given);
    pacer.use_log(*log);
  }
  // Shows `order_watch` a record that a durable shard has taken.
  void watch_order(const Shard& shard, std::uint64_t entity_hash, std::uint32_t source,
                   const shoal_record& record);
  // Requires: no turn is running on the lane.
  void set_outputs(const OutputTable& next);
  // Creates the journal of a shard of a durable type.
  std::unique_ptr<ShardJournal> make_journal(const LaneType& type, ShardId shard);

  const LaneOptions options;
  OutputTable table;  // the current outputs
  LaneCounters counters;
  Inbox inbox;
  TimeSlice slice{options.clock, inbox};
  TurnLease lease;
  // The lane's copy of the list of entity types, with their messages and their mapping of ids to shards.
  Catalogue catalogue;
  ShardSharedState shared_state;
  // The context object through which a handler calls the host. It is reused from one turn to the next.
  Turn turn;
  // The lookup table for `origin_of`.
  Origins origins;
  ReplayHolds replay_holds;
  TellHolds tell_holds;
  LetterOrder letter_order;           // the last result of `next_letter_order`
  std::int64_t wall_clock_ahead_ns;   // wall clock minus steady clock, as of the last periodic tick
  std::atomic<bool> draining{false};  // the lane is shutting down, and starts no work of its own
  bool leaves_kept_tells = false;     // the shutdown starts no more blocking turns for kept tells
  bool is_switching = false;          // entities are being moved to another module version
  struct Ticks {
    std::uint64_t count = 0;
    std::uint64_t next_full = 0;  // the next tick for which all shards wake; 0 asks for that at once
    bool is_full = true;          // no shard was asleep when the current tick began
  } ticks;
  // The boards that the lanes of a host share.
  std::shared_ptr<WatermarkBoard> watermarks = std::make_shared<WatermarkBoard>();
  std::shared_ptr<FrontierBoard> frontiers = std::make_shared<FrontierBoard>();

  // The following members serve durable shards.
  std::unique_ptr<journal::LaneLog> log;      // null if no type is durable
  std::unique_ptr<journal::LaneStore> store;  // null if passivated states stay in memory
  // The reads in progress from the logs of open shards.
  LogReads log_reads;
  // The outputs that must not be sent until the changes that caused them are committed to the log.
  HeldOutputs held;
  CommitPacer pacer{options.clock};
  TransactionalEmits::Shared transactions{options.transactions, options.index, &table.sinks, &counters};
  bool uses_transactions = false;  // a shard with exactly-once output has been on the lane
  // Collects what the current turn adds to its shard's log, such as events.
  DurableTurn durable_turn;
  OrderWatch order_watch;
  // When the memory of erased entities is returned to the operating system, on the steady clock; 0 if never.
  std::int64_t release_memory_at_ns = 0;
  std::uint64_t journals_made = 0;

  ShardTable shards{shared_state};
};

}  // namespace shoal::engine
