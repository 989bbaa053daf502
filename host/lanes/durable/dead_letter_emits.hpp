#pragma once
// DeadLetterEmits writes a durable shard's dead letters to the shard's log as emits (Kafka records that are
// produced once the log record is committed). The log also says which Kafka records, tells and asks have been
// handled, and these do not run again after a crash. A dead letter is therefore written in the log record
// that marks its message as handled, or in an earlier one, so that a crash cannot lose it.
//
// An instance is owned by the shard's journal and used only on the shard's lane (worker thread).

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
  // These objects must outlive the DeadLetterEmits.
  struct Needs {
    TypeNumber type;
    const DeadLetterRoutes* routes;  // null if tells and replies have no dead-letter topic
    DurableTurn* recorded;
    NextRecord& next;
    Positions& positions;
    Recorder& recorder;
    // True if the type is event-sourced, so nothing stays buffered between turns.
    bool takes_events;
    std::function<void(const Turn&)> hold_outputs;  // holds back the turn's outputs until the commit
  };

  explicit DeadLetterEmits(Needs needs) : needs_(std::move(needs)) {}

  // Adds the dead letter for a Kafka record that the turn (the entity's handler) has refused. Call it before
  // the turn is logged. Requires: `lacks_dead_letter(turn)`, which stays true if the dead letter does not
  // fit.
  void add_to_turn(Turn& turn) const;
  // Called for a Kafka record that has become a dead letter. The dead letter is emitted if the record's
  // source has a dead-letter topic. Returns false, and changes nothing, if it does not fit into a log record.
  bool add(Turn& turn, const shoal_record& record, DeadLetterReason reason) const;

  // Adds the dead letter for a reliable (retransmitted) tell that the turn has refused. Call it before the
  // turn is logged. Returns false if the lane's buffer of outgoing Kafka records is full.
  bool add_tell_to_turn(Turn& turn) const;
  // Adds a dead letter to the next log record, for a reliable tell or a reply whose turn failed or never ran.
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
