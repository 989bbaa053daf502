#pragma once
// OutputSender passes the records that entities emit to the Kafka producer. It routes each delivery report to
// whatever waits for it: the OffsetLedger of the consumed partition, or a durable shard.
//
// An output that Kafka rejects is kept and retried, if it belongs to a durable shard or to a consumed record.
// A non-durable shard's rejected emit also blocks that record's partition. One lane owns and uses the object.

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "host/engine/context/lane_context.hpp"
#include "host/engine/outputs/retained_outputs.hpp"

namespace shoal::engine {

class OutputSender {
 public:
  explicit OutputSender(LaneContext& ctx);

  // Passes the outbox's records to the producer. Returns true when the outbox is empty, and false while the
  // producer is full. Exactly-once emits are only staged in their shards' TransactionalEmits.
  bool send(Outbox& outbox);
  bool send(const OutboxRecord& record);
  // Processes a bounded number of delivery reports from the lane's inbox. Returns false if there was no
  // report.
  bool take_reports();

  // Adds rejected outputs that are due for a retry to the lane's outbox, and reports outputs that keep
  // failing. Call it at each periodic tick.
  void retry_refused();

  RetainedOutputs& retained() { return retained_; }
  const RetainedOutputs& retained() const { return retained_; }

 private:
  std::optional<std::uint32_t> slot_for(OutputIndex output);
  void keep_foreign(const OutboxRecord& record) const;
  void acknowledge(kafka::DeliveryReport& report);
  void not_sent(const kafka::DeliveryReport& report);
  void continue_hurried(std::uint64_t tag);
  void retry_logged() const;

  LaneContext& ctx_;
  std::vector<kafka::DeliveryReport> reports_;     // the reports that are being processed
  std::array<OutputIndex, output_slots> slots_{};  // the output that each slot in a sent tag stands for
  RetainedOutputs retained_{ctx_};
};

}  // namespace shoal::engine
