#pragma once
// Capacity: whether a lane may begin more work. The one answer for all that runs turns. Pure.
//
// Each kind of work has an answer of its own: what others wait for is taken longer than what only adds to the
// load, so that lanes which wait for one another go on.

namespace shoal::lanes {

struct Capacity {
  bool in_producer = true;           // Kafka's client takes more records
  bool in_log = true;                // more may wait until it counts, or until the state store has it
  bool in_other_lanes = true;        // no mail of this lane has just begun to wait for one of them
  bool for_waiting_messages = true;  // more of it may wait
  bool for_own_messages = true;      // more may wait that the lane has sent to itself
  bool in_other_hosts = true;        // little waits for them, or for shards that move

  // A turn that the lane begins by itself: a reminder, a remembered entity.
  bool for_own_turn() const { return in_producer && in_log && in_other_lanes && for_own_messages; }
  bool for_record() const { return for_own_turn() && in_other_hosts; }
  // A tell, an ask, a reply.
  bool for_message() const { return in_producer && in_log && for_waiting_messages; }
  // Takes over what a turn has sent that ran on a thread of its type.
  bool for_returned_turn() const { return for_waiting_messages && for_own_messages; }
};

}  // namespace shoal::lanes
