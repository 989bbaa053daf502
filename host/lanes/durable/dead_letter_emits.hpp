#pragma once
// DeadLetterEmits: makes the dead letters of a durable shard's records emits in its log. A letter gets there
// no later than its record's position, so that no crash loses it.
//
// Owned by the shard's journal and used only on its lane.

#include <functional>
#include <utility>

#include "host/lanes/durable/next_record.hpp"
#include "host/lanes/durable/positions.hpp"
#include "host/lanes/durable/recorder.hpp"
#include "host/lanes/telemetry/dead_letter.hpp"

namespace shoal::lanes {

class DeadLetterEmits {
 public:
  // All of these outlive the object.
  struct Needs {
    const modules::EntityType& type;
    DurableTurn* recorded;
    NextRecord& next;
    Positions& positions;
    Recorder& recorder;
    bool takes_events;                              // then nothing stays staged between turns
    std::function<void(const Turn&)> hold_outputs;  // holds what the turn has sent until it counts
  };

  explicit DeadLetterEmits(Needs needs) : needs_(std::move(needs)) {}

  // The turn has refused its record, and is about to be recorded. Requires: `lacks_dead_letter(turn)`, which
  // stays true where there is no room for the letter.
  void add_to_turn(Turn& turn) const;
  // The record has ended as a dead letter, which is emitted where its source has a topic for them. False
  // where no record of the log can hold it: then nothing is done.
  bool add(Turn& turn, const shoal_record& record, DeadLetterReason reason) const;

 private:
  bool send(Turn& turn, const shoal_record& record, DeadLetterReason reason) const;
  bool stage(Turn& turn, const shoal_record& record, DeadLetterReason reason) const;

  Needs needs_;
};

}  // namespace shoal::lanes
