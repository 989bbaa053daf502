#pragma once
// ShardJournal: a durable shard's side of its log: what its turns put there, what waits until that counts,
// and how long the shard may answer without writing.
//
// Owned by the shard and used only on its lane. What turns of the shard send goes to the lane's held outputs;
// it leaves when what they appended counts. Turns that changed nothing leave within the lease, which runs
// from the moment the shard's last counted append was handed over.

#include <algorithm>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "host/lanes/durable/held_outputs.hpp"
#include "host/lanes/durable/shard_tells.hpp"
#include "host/lanes/ledgers/offset_ledger.hpp"
#include "host/lanes/ledgers/refused_emits.hpp"
#include "host/lanes/ledgers/remembered.hpp"
#include "host/lanes/ledgers/reminders.hpp"
#include "host/lanes/ledgers/source_positions.hpp"
#include "host/lanes/ledgers/unlogged_records.hpp"
#include "host/lanes/messages/output_tag.hpp"
#include "host/lanes/telemetry/dead_letter.hpp"
#include "host/lanes/turns/durable_turn.hpp"
#include "host/lanes/turns/turn.hpp"
#include "journal/lane_log.hpp"

namespace shoal::lanes {

// Of a shard's log make a checkpoint.
inline constexpr std::size_t checkpoint_bytes_default = 4 * 1024 * 1024;
// Of reminders, or of who is remembered, in one step of a checkpoint.
inline constexpr std::size_t checkpoint_part_bytes = 256 * 1024;
// Of what a turn has sent, in a record of the log.
inline constexpr std::size_t effects_bytes_beside = 96;

// The part of a durable entity that stands beside its slot.
struct DurableState {
  std::uint64_t revision = 0;    // of what stands in the log
  std::uint64_t saved_hash = 0;  // of the state there, of durability `state`
  std::uint64_t staged = 0;      // 1 + its place among the states of the batch; below `staged_from`: none
  bool is_remembered = false;    // it is known to be, where its type remembers
};

// Of a state as `save` wrote it, and of its version, by which the same bytes may mean something else: tells
// whether a turn has changed it.
std::uint64_t state_hash(std::string_view state, std::uint32_t version);

class ShardJournal {
 public:
  // given_up: nobody here asks for the log again.
  enum class Phase : std::uint8_t { lost, given_up, claiming, recovering, open, closing, closed };
  static constexpr std::string_view why_given_up =
      "another host has the log of its shard, or it was lost, or it cannot be read or written: "
      "the host's log says which";

  struct Options {
    std::shared_ptr<const modules::EntityType> type;
    ShardId shard;
    bool takes_events = false;  // else its durability is `state`
    bool remembers = false;     // its entities run again after a restart
    journal::LaneLog* log = nullptr;
    HeldOutputs* held = nullptr;
    DurableTurn* turn = nullptr;
    const SinkNames* outputs = nullptr;  // what the lane's are called in its log
    std::int64_t lease_ns = 0;
    std::size_t checkpoint_bytes = checkpoint_bytes_default;  // at least twice what the last one took
    TypeIndex type_index{};
    TellTimes tell_times;
    std::size_t* tells_holding = nullptr;  // windows of the lane's shards that hold it
    std::uint64_t ownership = 0;  // the first; no other life of the shard on this lane has its number
  };

  explicit ShardJournal(Options options);

  Phase phase() const { return phase_; }
  bool is_open() const { return phase_ == Phase::open; }
  bool is_recovering() const { return phase_ == Phase::recovering; }
  bool is_given_up() const { return phase_ == Phase::given_up; }
  // The last record that counts, and the last that was appended.
  std::uint64_t counted() const { return counted_; }
  std::uint64_t appended() const { return next_ - 1; }
  // The record with which all counts that its turns have done so far.
  std::uint64_t needed() const { return has_staged() ? next_ : next_ - 1; }
  journal::LogShard log_shard() const { return log_shard_; }
  // Counts the times the shard has lost its log: what was of an earlier one is void.
  std::uint64_t ownership() const { return ownership_; }

  // Asks for the log. Requires: lost.
  void claim();
  // The log is this shard's.
  void claimed(const journal::Claimed& outcome, std::int64_t now_ns);
  // Asks for what it holds.
  void read() const { options_.log->read(log_shard_, journal::Sequence{1}); }
  // All that it holds has come.
  void recovered();
  // Nothing of the shard was in the log when it was claimed.
  bool was_empty() const { return was_empty_; }
  void counted(journal::Sequence through);
  // Somebody else has the log, or it failed: nothing more leaves. What is replayed and known is forgotten.
  void revoke();
  // Requires: lost.
  void give_up();
  // Appends what is left, and that nobody answers any more. Who still waits for an earlier owner's lease
  // does not: then the next one has to wait as well.
  void close(std::int64_t now_ns);
  void closed() { phase_ = Phase::closed; }
  // Gives the log away, to claim it anew when it is closed: as `lose`, but that the log still is this
  // shard's until `give_back`. Requires: open or recovering.
  void leave();
  // Closes a log that was left. False while an earlier owner may still answer, which `closed` would deny.
  bool give_back(std::int64_t now_ns) const;
  bool is_leaving() const { return is_leaving_ && phase_ == Phase::closing; }

  // A turn of the shard begins: where it sends, and the tag of what it emits.
  std::uint64_t begin(Turn& turn);
  // Something was appended since the turn began, which has emitted nothing yet: gives the tag anew.
  std::uint64_t number_emits();
  // The entity whose turn it is: `slot` holds its object.
  void enter(void* slot) const { options_.turn->enter(slot, options_.takes_events); }
  // The turn has ended well: appends or stages what it did. TOO_LARGE where no record of the log can hold it,
  // and FAILED where an event could not be applied or the state not be written: then the turn has failed.
  shoal_status turn_ended(Turn& turn, std::string_view id, const void* slot, DurableState& state);
  // The record has had its turn, which left nothing for the log: the next thing that does will say so.
  void add_unlogged(const shoal_record& record);
  // The record is a dead letter: where its source has a topic for them, an emit like any other. False where
  // no record of the log can hold it: then nothing is done.
  bool dead_letter_ended(Turn& turn, const shoal_record& record, DeadLetterReason reason);
  // With each tick, when nothing is staged: appends those that have waited for a minute, long
  // before their topic may delete them.
  void append_unlogged(std::int64_t now_ns);
  // The records whose turns have ended go: of the last one a CRC is kept, if the log has yet to say it.
  void sum_up_record();
  // The turn has sent or appended something: what it sends is held until that counts.
  void add_part(const Turn& turn) {
    options_.held->add_part(*this, ownership_, turn.sends() ? turn.sending_from() : turn.mark_now());
  }
  // The batch is over: appends what is staged, and says what the shard's part in it waits for.
  void batch_ended(HeldOutputs::Part& part);
  // The log's commit has been called; `now_ns` is no later than the call.
  void handed_over(std::int64_t now_ns);
  // The lease of the former owner is over: nobody answers from older knowledge any more.
  bool may_speak(std::int64_t now_ns) const { return now_ns >= answers_from_ns_; }
  // Whether it counts, and may be answered.
  bool may_leave(const HeldOutputs::Part& part, std::int64_t now_ns) const;
  // Only the lease keeps the part from leaving: appends a sign of life that it waits for now.
  bool renew(HeldOutputs::Part& part, std::int64_t now_ns);

  // The last state of the entity that a turn of this batch has staged, for one whose turn failed; none where
  // the batch has none. Valid until the next turn.
  std::optional<shoal_bytes> staged_state(const DurableState& state) const;

  // --- checkpoints: everything of the shard written once more, so that what is before goes
  // So much was written since the last one, or before this host had the log, that it is time for the next.
  bool wants_checkpoint() const {
    return is_open() && !checkpoint_begin_ && bytes_since_ >= checkpoint_bytes_;
  }
  // It is time for the next one however little was written, unless one is under way, or the last does not
  // count yet.
  void want_checkpoint();
  // Bytes of the last one, or of so much of it as has been written, whichever is more.
  std::size_t checkpoint_took() const { return std::max(checkpoint_took_, checkpoint_appended_); }
  void begin_checkpoint();
  bool in_checkpoint() const { return checkpoint_begin_.has_value(); }
  std::optional<journal::Sequence> checkpoint_begin() const { return checkpoint_begin_; }
  void append_snapshot(const journal::StoredState& state);
  // All entities have been written. False where it goes on: with who is remembered and with reminders, or
  // until outputs from before its begin are acknowledged.
  bool end_checkpoint();

  // Emits that are not acknowledged are told apart by tickets of their own.
  void set_origin(std::uint64_t origin) { origin_ = origin; }
  std::uint64_t origin() const { return origin_; }
  void emit_acknowledged(std::uint64_t ticket_low);
  bool awaits_reports() const { return emits_.unfinished() > 0; }
  // It is kept, and sent again until Kafka takes it. Requires: the report has the record.
  void emit_refused(const kafka::DeliveryReport& report);
  const RefusedEmits& refused() const { return refused_; }
  // Puts those whose time has come into `outbox`.
  void send_refused(Outbox& outbox, std::int64_t now_ns);
  // So much was refused that no record and no reliable tell is taken in, and other turns may not emit.
  bool holds() const { return refused_.is_full(); }

  ShardTells& tells() { return tells_; }
  // The tell has finished: the log will say so, if no turn's record does already.
  void end_tell(const TellMark& tell);
  // Tells the shards that sent tells how many count, once this batch does.
  void acknowledge_tells();

  SourcePositions& positions() { return positions_; }
  // A record of the partition is in the log for good: who reads it next does not take it for lost.
  bool knows(std::uint32_t source, Partition partition) const;
  // The partition is read from `from` on, which the log says before a record of it has finished: so one that
  // does not know a partition whose records have finished was lost.
  void begin_partition(std::uint32_t source, Partition partition, Offset from);
  // Entities that have begun and not stopped, where the type remembers.
  Remembered& remembered() { return remembered_; }
  // The entity whose last turn has ended stopped itself: the log will say so. Requires: open.
  void entity_stopped(const Turn& turn, std::string_view id);
  // Reminders as the turns that have ended well have left them.
  Reminders& reminders() { return reminders_; }
  // The reminder whose turn begins is none any more, or due again later, if the turn ends well.
  void reminder_fires(const Reminders::Due& due, std::int64_t now_ms) const;

  // --- while it recovers
  // A record of so many bytes has been read.
  void replayed(const journal::Record& record, std::size_t bytes) {
    bytes_since_ += bytes;
    if (record.header.kind != journal::RecordKind::closed) was_empty_ = false;
    if (options_.remembers) replay_remembered(record.body);
  }
  // Takes in all of a record but what it says of entities.
  void replay(const journal::RecordHeader& header, const journal::Effects& effects);
  void replay(const journal::CheckpointPart& part);
  void replay_emits_done(const std::optional<journal::EmitId>& done);
  // Puts emits that nobody has acknowledged into `outbox`, as many as fit; false where some are left.
  // Requires: it may speak.
  bool resend(Outbox& outbox);

 private:
  struct StagedState {
    std::string id;
    std::uint64_t revision = 0;
    std::size_t at = 0;
    std::size_t size = 0;
  };
  struct StagedReminder {
    std::string entity;
    std::string name;
    std::int64_t due_ms;
    std::string content;
  };
  struct StagedEmits {
    Outbox::Mark from;
    std::size_t count;
  };
  struct HandedOver {
    std::uint64_t sequence;
    std::int64_t at_ns;
  };

  shoal_status stage(Turn& turn, std::string_view id, const void* slot, DurableState& state);
  shoal_status append_turn(Turn& turn, std::string_view id, DurableState& state);
  bool has_staged() const {
    return !staged_.empty() || !staged_emits_.empty() || !staged_reminders_.empty() ||
           !staged_positions_.empty() || tells_.staged() > 0 || has_many_unlogged();
  }
  // They are appended although there is nothing else to append: so many, or a partition that begins.
  bool has_many_unlogged() const;
  void append_states();
  void append_staged();
  void append(const journal::RecordBody& body);
  journal::Effects effects();
  void clear_effects();
  void add_emit(const OutboxRecord& record);
  bool send_dead_letter(Turn& turn, const shoal_record& record, DeadLetterReason reason);
  bool stage_dead_letter(Turn& turn, const shoal_record& record, DeadLetterReason reason);
  bool lacks_dead_letter(const Turn& turn) const;
  void send_own_dead_letter(Turn& turn);
  journal::SourcePosition position_of(const shoal_record& record) const;
  void add_position(Turn& turn);
  void set_aside(const Turn& turn);
  void stage(const journal::SourcePosition& position);
  void stage(const shoal_record& record);  // its position
  void begin_run(const journal::SourcePosition& position);
  void hold_staged();
  void hold(const journal::SourcePosition& position);  // the log has it
  bool takes_tell(Turn& turn);
  journal::SourcePosition position_of(const TellMark& tell);
  void hold_tell(const TellMark& tell);
  void append_emit_parts();
  void append_positions();
  template <class Item, class PartOf>
  void append_parts(std::span<const Item> all, const PartOf& part_of);
  void place_pending();
  void refuse(const journal::EmitId& id, RefusedEmits::Refused refused, bool too_large = false);
  void stage_reminders(std::string_view id);
  void keep_reminders(std::string_view id);
  void replay(const journal::SourceProgress& progress);
  void replay(std::span<const journal::Reminder> reminders);
  bool checkpoint_reminders();
  void remember(std::string_view id, bool is_in_record);
  void append_remembered();
  template <class Body>
  void append_ids(const std::set<std::string, std::less<>>& ids);
  bool checkpoint_remembered();
  void replay_remembered(const journal::RecordBody& body);
  std::optional<journal::EmitId> emits_done() const;
  const std::optional<journal::EmitId>& note_emits_done() { return emits_noted_ = emits_done(); }
  void keep_pending(const journal::EmitId& id, const journal::Emit& emit);

  Options options_;
  journal::LogShard log_shard_;
  Phase phase_ = Phase::lost;
  bool is_leaving_ = false;
  bool was_empty_ = true;
  std::uint64_t ownership_;
  std::uint64_t next_ = 1;        // sequence of the next record
  std::uint64_t counted_ = 0;     // all up to it counts
  std::uint64_t batch_from_ = 1;  // the first sequence of the batch
  std::int64_t answers_from_ns_ = 0;
  std::int64_t lease_until_ns_ = 0;
  std::deque<HandedOver> handed_over_;
  SourcePositions positions_;
  ShardTells tells_;
  OffsetLedger emits_{Offset{1}};
  Reminders reminders_;
  Remembered remembered_;
  // Of the batch, what its records do not say: who has begun, and who has stopped and not begun again.
  std::set<std::string, std::less<>> started_;
  std::set<std::string, std::less<>> stopped_;
  std::uint64_t origin_ = 0;
  RefusedEmits::Emits pending_;  // to be sent again after a recovery
  Ticket next_resent_;           // of the first of them
  RefusedEmits refused_;
  std::optional<journal::EmitId> emits_noted_;  // to be done, by the log's last record that does
  std::optional<journal::Sequence> checkpoint_begin_;
  std::size_t bytes_since_ = 0;          // of records since the begin of the last checkpoint, beside its own
  std::size_t checkpoint_appended_ = 0;  // of its own
  std::size_t checkpoint_took_ = 0;      // of the last one that has its end
  std::uint64_t checkpoint_end_ = 0;
  std::size_t checkpoint_bytes_;  // since then, that make the next one
  // Since the last append: states and what goes with them of durability `state`, one turn's otherwise.
  std::uint64_t staged_from_ = 0;  // places below it are of earlier batches
  std::vector<StagedState> staged_;
  std::vector<std::uint8_t> staged_bytes_;
  std::vector<StagedEmits> staged_emits_;
  std::uint32_t staged_emit_count_ = 0;
  std::string log_name_;  // in the ids of emits
  std::vector<journal::SourcePosition> staged_positions_;
  const shoal_record* unsummed_ = nullptr;  // of the last position: only a run's last record needs its CRC
  std::int64_t unlogged_from_ns_ = 0;       // a tick before the first of those that follow
  UnloggedRecords unlogged_;                // goes with the next record of the log, whatever causes it
  bool begins_partition_ = false;           // and says which partition begins, and where
  std::uint64_t begun_ = 0;                 // the last record that said so
  std::vector<StagedReminder> staged_reminders_;
  std::int64_t staged_now_ms_ = 0;
  std::size_t staged_size_ = 0;
  // Reused for each record.
  std::vector<journal::Event> events_;
  std::vector<journal::Emit> emit_views_;
  std::vector<journal::Header> header_views_;
  std::vector<journal::Reminder> reminder_views_;
  std::vector<std::string_view> id_views_;
  std::vector<std::uint8_t> saved_;
  std::vector<journal::StoredState> state_views_;
};

}  // namespace shoal::lanes
