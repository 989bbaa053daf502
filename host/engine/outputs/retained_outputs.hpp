#pragma once
// RetainedOutputs keeps the outputs of consumed Kafka records that could not be sent and that no log holds,
// and retries them. Such a record stays unfinished meanwhile. Each output is charged to its record's
// partition (see LanePartition::retain). It also keeps the emits that no input waits for, while their topic's
// retention would delete them.
//
// An instance is owned by the lane's OutputSender. [lane]

#include <cstdint>
#include <string_view>

#include "host/engine/context/lane_context.hpp"
#include "host/engine/shard_tables/refused_emits.hpp"

namespace shoal::engine {

class RetainedOutputs {
 public:
  struct Failure {
    std::string_view reason;  // static text
    bool too_large = false;   // the output itself is too large, not only its batch
  };

  explicit RetainedOutputs(LaneContext& ctx) : ctx_(ctx) {}

  // Requires: the tag includes the output, and its origin is an open partition, or none for a held emit.
  void add(std::uint64_t tag, kafka::RecordCopy record, Failure failure);
  // Adds the outputs that are due to the lane's outbox, and reports dead letters that keep failing. Call it
  // at each periodic tick.
  void retry();
  // Takes the delivery report of a retry. Requires: `is_letter_again(report.tag)`.
  void reported(const kafka::DeliveryReport& report);

  // --- Skipping (see ../skipping.md)
  // The sequence number of each id is the output's tag.
  const RefusedEmits::Emits& all() const { return outputs_.all(); }
  // Gives an output up, so that its record can finish. Requires: it is not in flight.
  void drop(const journal::EmitId& id) { finish(outputs_.remove(id)); }
  // Sends a dead letter in its place. Requires: the same, and its partition is open.
  void replace(const journal::EmitId& id, RefusedEmits::Refused letter);
  // These functions are like those of RefusedEmits.
  bool may_skip(const RefusedEmits::Emits::value_type& one) const { return outputs_.may_skip(one); }
  void hurry() { outputs_.hurry(); }
  // Sends the next outputs if a round that `hurry` has started is under way.
  void continue_hurried() {
    if (outputs_.is_hurried()) send_due();
  }

 private:
  void drop_orphans();
  void send_due();
  void show_stuck_letters() const;
  void finish(const RefusedEmits::Emits::node_type& output) const;

  LaneContext& ctx_;
  RefusedEmits outputs_;
  std::uint32_t added_count_ = 0;  // distinguishes several outputs of one record
};

}  // namespace shoal::engine
