#pragma once
// DurableBatches commits the changes of durable shards in batches (group commit), and releases each shard's
// outputs after its commit. CommitPacer decides when a shard commits, and HeldOutputs keeps the outputs.
//
// One lane owns and uses the object. All calls require that the lane has a log.

#include <cstdint>

#include "host/engine/context/lane_context.hpp"
#include "host/engine/outputs/message_sender.hpp"
#include "host/engine/outputs/output_sender.hpp"
#include "host/engine/outputs/store_backlog.hpp"

namespace shoal::engine {

// Outputs and messages are released in the middle of a batch once they reach this size.
inline constexpr std::size_t release_bytes = 1024 * 1024;

class DurableBatches {
 public:
  DurableBatches(LaneContext& ctx, OutputSender& outputs, MessageSender& messages,
                 const StoreBacklog& backlog)
      : ctx_(ctx), outputs_(outputs), messages_(messages), backlog_(backlog) {}

  // Ends the open batch: appends its log records, and submits the commits that are due.
  void submit();
  // Sends the outputs whose changes are committed. Returns false while the Kafka producer is full.
  bool release_committed();

  // Whether so much data is waiting for a commit that no more work may start.
  bool is_full() const { return is_above(1); }
  // Returns how long the oldest commit had been in flight at the time `at_ns`.
  std::int64_t delay_ns(std::int64_t at_ns) const;

 private:
  using Part = HeldOutputs::Part;
  // What a shard's next part waits for.
  enum class Obstacle : std::uint8_t { commit, earlier_lease, producer };

  bool is_above(std::size_t divisor) const;
  Obstacle release(ShardJournal& journal);
  void renew_lease(ShardJournal& journal) const;
  bool send(Part& part);
  void drop(const Part& part);
  void finish(const HeldOutputs::Records& records) const;
  void acknowledge_tells();
  void serve_states();
  bool resend();
  bool resend(ShardJournal& journal);

  LaneContext& ctx_;
  OutputSender& outputs_;
  MessageSender& messages_;
  const StoreBacklog& backlog_;
  std::size_t routed_bytes_ = 0;  // the messages of several shards are delivered together, in shared batches
  Outbox resent_;     // output records from a recovered log that the producer has not accepted yet
  ClockReading now_;  // when the current release began
};

}  // namespace shoal::engine
