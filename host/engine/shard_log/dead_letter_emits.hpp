#pragma once
// DeadLetterEmits writes a durable shard's dead letters to the shard's log as emits (Kafka records that are
// produced once the log record is committed). The log also says which Kafka records, tells and asks have been
// handled, and these do not run again after a crash. A dead letter is therefore written in the log record
// that marks its message as handled, or in an earlier one, so that a crash cannot lose it.
//
// An instance is owned by the shard's journal and used only on the shard's lane.

#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "host/engine/counters/dead_letter.hpp"
#include "host/engine/messages/dead_letter_routes.hpp"
#include "host/engine/shard_log/next_record.hpp"
#include "host/engine/shard_log/positions.hpp"
#include "host/engine/shard_log/recorder.hpp"
#include "host/engine/turns/dead_letter_record.hpp"

namespace shoal::engine {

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

  // What a replay of a reply's letter runs: the reply, or the Kafka record that the ask has kept.
  enum class Replay : std::uint8_t { input, record };

  explicit DeadLetterEmits(Needs needs) : needs_(std::move(needs)) {}

  // Adds the dead letter for an input that the turn (the entity's handler) has refused. Call it before the
  // turn is logged. Returns false if the turn has to fail, because the lane's buffer of outgoing Kafka
  // records is full. A consumed record never causes that: `lacks_dead_letter(turn)` stays true instead.
  bool add_to_turn(Turn& turn) const;
  // Adds the dead letter for the input of a turn that has failed or never ran. Returns false, and changes
  // nothing, if the letter of a consumed record or of a replay does not fit into a log record. Any other
  // letter loses its value instead.
  bool add(Turn& turn, DeadLetterReason reason, Replay replay = Replay::input) const;
  // Adds the dead letter for something of the shard's own that an operator has skipped. `tell` is set for a
  // tell that the shard cannot deliver.
  void add_skipped(Turn& turn, DeadLetterRecord& letter, const Envelope* tell = nullptr) const {
    stage_or_truncate(turn, letter, tell);
  }
  // Returns the stamp for a record's letter that is too large for the log, and so is sent directly with
  // `tag`.
  LetterStamp add_oversized(const Turn& turn, std::uint64_t tag);
  // Called when Kafka has acknowledged that letter. Logs it as issued, and its record as processed.
  void oversized_acknowledged(std::uint64_t tag);
  void revoke() { oversized_.clear(); }

  // Emits what a replayed letter once was. Returns false if it does not fit.
  bool emit_original(Turn& turn, const OutboxRecord& emit) const;

 private:
  LetterStamp next_stamp(const Turn& turn) const;
  LetterStamp stamp_for(const Turn& turn, const shoal_record& record) const;
  std::optional<OutputIndex> route(const Turn& turn, const Envelope* tell) const;
  void issue_next() const { needs_.next.letters().issue(LetterId(needs_.next.letters().next_id())); }
  void record_refused(Turn& turn) const;
  bool record_failed(Turn& turn, DeadLetterReason reason) const;
  bool send_record(Turn& turn, DeadLetterReason reason, const LetterStamp& stamp) const;
  bool send(Turn& turn, DeadLetterRecord& letter, std::optional<OutputIndex> output) const;
  void stage_or_truncate(Turn& turn, DeadLetterRecord& letter, const Envelope* tell) const;
  bool stage(Turn& turn, const std::function<bool()>& send_letter) const;
  bool stage(Turn& turn, const std::function<bool()>& send_letter, std::size_t record_bytes_max) const;

  Needs needs_;
  std::map<std::uint64_t, std::pair<LetterId, journal::SourcePosition>> oversized_;  // by tag
};

}  // namespace shoal::engine
