#pragma once
// OutputSender: passes emitted records to the producer, and routes each delivery report to the partition's
// ledger or the durable shard that waits for it.
//
// A rejected output is retained and retried if it belongs to a durable shard or is a dead letter. Any other
// rejected output stops its partition. Owned and used by one lane.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "host/lanes/context/lane_context.hpp"
#include "host/lanes/ledgers/refused_emits.hpp"

namespace shoal::lanes {

class OutputSender {
 public:
  explicit OutputSender(LaneContext& ctx);

  // Returns true when the outbox is empty, and false while the producer is full.
  bool send(Outbox& outbox);
  // Processes a bounded number of delivery reports from the inbox. Returns false if there was none.
  bool take_reports();

  // Retains a dead letter that could not be sent. Its record waits for it, while the partition continues up
  // to its limit of in-flight records.
  void retain_letter(std::uint64_t tag, kafka::RecordCopy letter, std::string_view reason, bool too_large);
  // Adds rejected outputs that are due for a retry to the lane's outbox, and reports stuck ones. Call at each
  // tick.
  void retry_refused();

 private:
  void acknowledge(kafka::DeliveryReport& report);
  void not_sent(const kafka::DeliveryReport& report);
  void letter_taken(std::uint64_t tag);
  void retry_letters();
  std::string describe_refused(const Shard& shard) const;

  LaneContext& ctx_;
  std::vector<kafka::DeliveryReport> reports_;  // being processed
  RefusedEmits letters_;                        // dead letters of partitions, by their original tags
  std::uint32_t letters_retained_ = 0;          // distinguishes the letters of one record
};

}  // namespace shoal::lanes
