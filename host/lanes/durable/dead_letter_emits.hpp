#pragma once
// DeadLetterEmits writes a durable shard's dead letters to the shard's log as emits (Kafka records that are
// produced once the log record is committed). The log also says which Kafka records, tells and asks have been
// handled, and these do not run again after a crash. A dead letter is therefore written in the log record
// that marks its message as handled, or in an earlier one, so that a crash cannot lose it.
//
// An instance is owned by the shard's journal and used only on the shard's lane (worker thread).

#include <cstdint>
#include <functional>
#include <map>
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
  // With `may_rerun`, a replay runs the reply's Kafka record instead of the reply.
  void add(Turn& turn, const AskReply& reply, DeadLetterReason reason, bool may_rerun = false) const;
  // Adds the dead letter for something of the shard's own that an operator has skipped.
  void add(Turn& turn, DeadLetterRecord& letter) const { stage(turn, letter, route(needs_.type)); }
  // Likewise, for a tell that the shard cannot deliver.
  void add_undelivered(Turn& turn, DeadLetterRecord& letter, const Envelope& tell) const {
    stage(turn, letter, tell);
  }
  // Returns the stamp for a record's letter that is too large for the log, and so is sent directly with
  // `tag`.
  LetterStamp add_oversized(const Turn& turn, const shoal_record& record, std::uint64_t tag);
  // Called when Kafka has acknowledged that letter. Logs it as issued, and its record as processed.
  void oversized_acknowledged(std::uint64_t tag);
  void revoke() { oversized_.clear(); }

  // These two functions are like those for a tell, for a replayed letter that has failed again. They return
  // false, and change nothing, if the new letter does not fit.
  bool add_replayed_to_turn(Turn& turn) const;
  bool add(Turn& turn, const ReplayedLetter& letter, DeadLetterReason reason) const;
  // Adds the emit that a replayed letter once was. Returns false if it does not fit.
  bool add_original(Turn& turn, const OutboxRecord& emit) const;

 private:
  LetterStamp next_stamp(const Turn& turn) const;
  LetterStamp stamp_for(const Turn& turn, const shoal_record& record) const;
  std::optional<OutputIndex> route(TypeNumber sender) const;
  std::optional<OutputIndex> route(const Turn& turn, const Envelope& tell) const;
  void issue_next() const { needs_.next.letters().issue(LetterId(needs_.next.letters().next_id())); }
  bool send(Turn& turn, const shoal_record& record, DeadLetterReason reason, const LetterStamp& stamp) const;
  bool stage(Turn& turn, const shoal_record& record, DeadLetterReason reason, const LetterStamp& stamp) const;
  bool stage(Turn& turn, const std::function<bool()>& send_letter) const;
  bool stage(Turn& turn, const std::function<bool()>& send_letter, std::size_t record_bytes_max) const;
  void stage(Turn& turn, DeadLetterRecord& letter, const Envelope& tell) const;
  bool send(Turn& turn, DeadLetterRecord& letter, std::optional<OutputIndex> output) const;
  void stage(Turn& turn, DeadLetterRecord& letter, std::optional<OutputIndex> output) const;

  Needs needs_;
  std::map<std::uint64_t, std::pair<LetterId, journal::SourcePosition>> oversized_;  // by tag
};

}  // namespace shoal::lanes
