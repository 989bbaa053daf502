#pragma once
// DurableBatches: takes the effects of durable shards' turns through the stages of a batch, from `run` to
// `released` (BatchStage). Batches are released in the order in which they ran.
//
// Owned and used by one lane. All calls require that the lane has a log.

#include <cstdint>

#include "host/lanes/context/lane_context.hpp"
#include "host/lanes/send/message_sender.hpp"
#include "host/lanes/send/output_sender.hpp"

namespace shoal::lanes {

class DurableBatches {
 public:
  DurableBatches(LaneContext& ctx, OutputSender& outputs, MessageSender& messages)
      : ctx_(ctx), outputs_(outputs), messages_(messages) {}

  // Ends the open batch: appends its records, and submits them to the log.
  void submit();
  // Releases the committed batches. Returns false while the producer is full.
  bool release_committed();

  // Whether so much is waiting for its commit that no more work may start.
  bool is_full() const;
  // How long the oldest batch had been waiting for its commit at that time.
  std::int64_t delay_ns(std::int64_t at_ns) const;

 private:
  using Batch = HeldOutputs::Batch;

  bool advance(Batch& batch, BatchStage target);
  bool enter(Batch& batch, BatchStage stage);
  void submit(Batch& batch);
  bool is_committed(Batch& batch) const;
  bool release(Batch& batch);
  void finish(const HeldOutputs::Records& records) const;
  void acknowledge_tells();
  void serve_states();
  bool resend();

  LaneContext& ctx_;
  OutputSender& outputs_;
  MessageSender& messages_;
  Outbox resent_;     // recovered emits that the producer has not accepted yet
  ClockReading now_;  // when the current release began
};

}  // namespace shoal::lanes
