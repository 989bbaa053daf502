#pragma once
// OutputSender passes the records that entities emit to the Kafka producer. It routes each delivery report to
// whatever waits for it: the OffsetLedger of the consumed partition, or a durable shard.
//
// An output that Kafka rejects is kept and retried, if it belongs to a durable shard or to a consumed record.
// A non-durable shard's rejected emit also blocks that record's partition. One lane (worker thread) owns and
// uses the object.

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/lanes/context/lane_context.hpp"
#include "host/lanes/ledgers/refused_emits.hpp"

namespace shoal::lanes {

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

  // Keeps an output that could not be sent, for a retry. The consumed Kafka record stays unfinished
  // meanwhile.
  void retain(std::uint64_t tag, kafka::RecordCopy record, std::string_view reason, bool too_large);
  // Adds rejected outputs that are due for a retry to the lane's outbox, and reports outputs that keep
  // failing. Call it at each periodic tick.
  void retry_refused();

  // The outputs that `retain` has kept. The sequence number of each id is the output's tag.
  const RefusedEmits& retained() const { return retained_; }
  // Gives one of them up, so that its record can finish. Requires: it is not in flight.
  void drop(const journal::EmitId& id) { finish(retained_.remove(id)); }
  // Sends a dead letter in its place. Requires: the same, and its partition is open.
  void replace(const journal::EmitId& id, RefusedEmits::Refused letter);
  // See RefusedEmits::hurry.
  void hurry() { retained_.hurry(); }

 private:
  std::optional<std::uint32_t> slot_for(OutputIndex output);
  void keep_foreign(const OutboxRecord& record) const;
  void acknowledge(kafka::DeliveryReport& report);
  void not_sent(const kafka::DeliveryReport& report);
  void finish(const RefusedEmits::Emits::node_type& output) const;
  void continue_hurried(std::uint64_t tag);
  void send_retained();
  void retry_retained();
  std::string describe_refused(const Shard& shard) const;

  LaneContext& ctx_;
  std::vector<kafka::DeliveryReport> reports_;     // the reports that are being processed
  std::array<OutputIndex, output_slots> slots_{};  // the output that each slot in a sent tag stands for
  // Unsent outputs of consumed records, keyed by their original tags.
  RefusedEmits retained_;
  // A counter that distinguishes several outputs of one record.
  std::uint32_t retained_count_ = 0;
};

}  // namespace shoal::lanes
