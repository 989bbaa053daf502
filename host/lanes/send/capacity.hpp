#pragma once
// Capacity: whether a lane may start more work. All code that runs turns applies back-pressure through it.
// Pure.
//
// Each kind of work has its own condition. Work that others wait for is accepted longer than work that only
// adds load, so lanes that wait for one another do not deadlock.

namespace shoal::lanes {

struct Capacity {
  bool in_producer = true;           // the Kafka producer accepts more records
  bool in_log = true;                // more data may wait for its commit, or for the state store
  bool in_other_lanes = true;        // no message has recently been blocked by a full lane
  bool for_waiting_messages = true;  // more messages may be queued for other lanes
  bool for_own_messages = true;      // more messages may be queued for this lane itself
  bool in_other_hosts = true;        // little is queued for other hosts, or for moving shards

  // For a turn that the lane starts by itself: a reminder, or a remembered entity.
  bool for_own_turn() const { return in_producer && in_log && in_other_lanes && for_own_messages; }
  bool for_record() const { return for_own_turn() && in_other_hosts; }
  // For a tell, an ask or a reply.
  bool for_message() const { return in_producer && in_log && for_waiting_messages; }
  // For taking the outputs of a turn that ran on a pool thread.
  bool for_returned_turn() const { return for_waiting_messages && for_own_messages; }
};

}  // namespace shoal::lanes
