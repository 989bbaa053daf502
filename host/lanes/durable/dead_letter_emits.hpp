#pragma once
// DeadLetterEmits: turns a durable shard's dead letters into emits in its log. A letter is logged no later
// than the position of its record or tell, or the end of its ask, so that a crash cannot lose it.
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
    bool takes_events;                              // if so, nothing stays staged between turns
    std::function<void(const Turn&)> hold_outputs;  // holds the turn's outputs until the commit
  };

  explicit DeadLetterEmits(Needs needs) : needs_(std::move(needs)) {}

  // Called before a turn that refused its record is recorded. Requires: `lacks_dead_letter(turn)`, which
  // stays true if the letter does not fit.
  void add_to_turn(Turn& turn) const;
  // Called for a record that has become a dead letter, which is emitted if its source has a dead-letter
  // topic. Returns false, without a change, if it does not fit into a log record.
  bool add(Turn& turn, const shoal_record& record, DeadLetterReason reason) const;

  // Called before a turn that refused its reliable tell is recorded. Returns false if the outbox is full.
  bool add_tell_to_turn(Turn& turn) const;
  // Stages the dead letter of a reliable tell or a reply whose turn failed, or which got no turn.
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
