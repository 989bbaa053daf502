#pragma once
// Capacity says whether a lane may start more work. All code that runs entity handlers applies back-pressure
// by checking it.
//
// Each kind of work has its own condition. As load rises, work that only adds load is stopped before work
// that others are waiting for, so lanes that wait for one another do not deadlock.

namespace shoal::engine {

struct Capacity {
  bool in_producer = true;           // the Kafka producer accepts more records
  bool in_log = true;                // more data may be queued for a log commit, or for the state store
  bool in_other_lanes = true;        // no message has recently been blocked by a full lane
  bool for_waiting_messages = true;  // more messages may be queued for other lanes
  bool for_own_messages = true;      // more messages may be queued for this lane itself
  bool in_other_hosts = true;        // little is queued for other hosts, or for moving shards

  // Whether the lane may start work by itself: run a reminder, or start a remembered entity.
  bool for_own_turn() const { return in_producer && in_log && in_other_lanes && for_own_messages; }
  bool for_record() const { return for_own_turn() && in_other_hosts; }
  // Whether the lane may run a tell, an ask or a reply.
  bool for_message() const { return in_producer && in_log && for_waiting_messages; }
  // Whether the lane may take the outputs of a handler that ran on a blocking type's pool thread.
  bool for_returned_turn() const { return for_waiting_messages && for_own_messages; }
};

}  // namespace shoal::engine
