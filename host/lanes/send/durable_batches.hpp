#pragma once
// DurableBatches: takes what the turns of durable shards have done through the stages of a batch, from `run`
// to `released` (BatchStage). Batches leave in the order in which they ran.
//
// Owned and used by one lane. Requires, of all calls: the lane has a log.

#include <cstdint>

#include "host/lanes/context/lane_context.hpp"
#include "host/lanes/send/message_sender.hpp"
#include "host/lanes/send/output_sender.hpp"

namespace shoal::lanes {

class DurableBatches {
 public:
  DurableBatches(LaneContext& ctx, OutputSender& outputs, MessageSender& messages)
      : ctx_(ctx), outputs_(outputs), messages_(messages) {}

  // Ends the open batch: it is appended and committed.
  void submit();
  // Releases the batches that count. False while the producer has no room.
  bool release_committed();

  // So much waits to count that no more may begin.
  bool is_full() const;
  // How long the oldest batch had waited to count at that time.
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
  Outbox resent_;     // of the shards that send again, what the producer has not taken
  ClockReading now_;  // when the release at hand began
};

}  // namespace shoal::lanes
