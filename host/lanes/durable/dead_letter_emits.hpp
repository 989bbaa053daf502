#pragma once
// DeadLetterEmits: turns the dead letters of a durable shard into emits in its log. A letter gets there no
// later than the position of its record or tell, or the end of its ask, so that no crash loses it.
//
// Owned by the shard's journal and used only on its lane.

#include <functional>
#include <utility>

#include "host/lanes/durable/next_record.hpp"
#include "host/lanes/durable/positions.hpp"
#include "host/lanes/durable/recorder.hpp"
#include "host/lanes/messages/dead_letter_routes.hpp"
#include "host/lanes/telemetry/dead_letter.hpp"
#include "host/lanes/turns/dead_letter_record.hpp"

namespace shoal::lanes {

class DeadLetterEmits {
 public:
  // All of these outlive the object.
  struct Needs {
    TypeNumber type;
    const DeadLetterRoutes* routes;  // null: there is no topic for tells and replies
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

  // The turn has refused its reliable tell, and is about to be recorded. False where the outbox is full.
  bool add_tell_to_turn(Turn& turn) const;
  // Stages the letter of a reliable tell or a reply whose turn has failed, or which got none.
  void add(Turn& turn, const Envelope& tell, DeadLetterReason reason) const;
  void add(Turn& turn, const AskReply& reply, DeadLetterReason reason) const;

 private:
  bool send(Turn& turn, const shoal_record& record, DeadLetterReason reason) const;
  bool stage(Turn& turn, const shoal_record& record, DeadLetterReason reason) const;
  bool stage(Turn& turn, const std::function<bool()>& send_letter) const;
  bool send(Turn& turn, DeadLetterRecord& letter, TypeNumber sender) const;
  void stage(Turn& turn, DeadLetterRecord& letter, TypeNumber sender) const;

  Needs needs_;
};

}  // namespace shoal::lanes
