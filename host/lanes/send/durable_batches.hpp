#pragma once
// DurableBatches commits the changes of durable shards in batches (group commit), and releases each batch's
// outputs after the commit. It takes a batch through the stages of BatchStage, from `run` to `released`.
// Batches are released in the order in which they ran.
//
// One lane (worker thread) owns and uses the object. All calls require that the lane has a log.

#include <cstdint>

#include "host/lanes/context/lane_context.hpp"
#include "host/lanes/send/message_sender.hpp"
#include "host/lanes/send/output_sender.hpp"

namespace shoal::lanes {

class DurableBatches {
 public:
  DurableBatches(LaneContext& ctx, OutputSender& outputs, MessageSender& messages)
      : ctx_(ctx), outputs_(outputs), messages_(messages) {}

  // Ends the open batch: appends its log records, and submits them for a commit.
  void submit();
  // Sends the outputs of the committed batches. Returns false while the Kafka producer is full.
  bool release_committed();

  // Whether so much data is waiting for a commit that no more work may start.
  bool is_full() const;
  // Returns how long the oldest batch had been waiting for its commit at the time `at_ns`.
  std::int64_t delay_ns(std::int64_t at_ns) const;

 private:
  using Batch = HeldOutputs::Batch;

  bool advance(Batch& batch, BatchStage target);
  bool enter(Batch& batch, BatchStage stage);
  void submit(Batch& batch);
  bool is_committed(Batch& batch) const;
  void renew_leases(ShardJournal& first) const;
  bool release(Batch& batch);
  void finish(const HeldOutputs::Records& records) const;
  void acknowledge_tells();
  void serve_states();
  bool resend();
  bool resend(ShardJournal& journal);

  LaneContext& ctx_;
  OutputSender& outputs_;
  MessageSender& messages_;
  Outbox resent_;     // output records from a recovered log that the producer has not accepted yet
  ClockReading now_;  // when the current release began
};

}  // namespace shoal::lanes
