#pragma once
// OutputSender: gives the records that turns have emitted to the producer, and brings each delivery report to
// who waits for it: the ledger of a partition, or a durable shard.
//
// Outputs that Kafka refuses are kept and sent again, if they are a durable shard's or dead letters. Any
// other holds its partition. Owned and used by one lane.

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

  // True when the outbox is empty; false while the producer has no room.
  bool send(Outbox& outbox);
  // Takes delivery reports from the inbox, a bounded number. False where there was none.
  bool take_reports();

  // Keeps a dead letter that was not sent. Its record waits for it; others of the partition go on, within the
  // bound of records that wait.
  void retain_letter(std::uint64_t tag, kafka::RecordCopy letter, std::string_view reason, bool too_large);
  // Puts refused outputs whose pause is over into the lane's outbox, and shows those that are stuck. With
  // each tick.
  void retry_refused();

 private:
  void acknowledge(kafka::DeliveryReport& report);
  void not_sent(const kafka::DeliveryReport& report);
  void letter_taken(std::uint64_t tag);
  void retry_letters();
  std::string describe_refused(const Shard& shard) const;

  LaneContext& ctx_;
  std::vector<kafka::DeliveryReport> reports_;  // being looked at
  RefusedEmits letters_;                        // dead letters of partitions, by the tags they had first
  std::uint32_t letters_retained_ = 0;          // tells the letters of one record apart
};

}  // namespace shoal::lanes
