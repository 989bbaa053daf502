#pragma once
// ShardJournal: a durable shard's side of its log. It owns the parts of this folder and does the steps that
// concern several of them: claim, recovery, a turn, the end of a batch, close.
//
// Owned by the shard and used only on its lane. The outputs of the shard's turns go to the lane's held
// outputs, and leave when the records of these turns count. Turns that changed nothing are answered within
// the lease.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>

#include "host/lanes/durable/checkpoint.hpp"
#include "host/lanes/durable/dead_letter_emits.hpp"
#include "host/lanes/durable/held_outputs.hpp"
#include "host/lanes/durable/log_appender.hpp"
#include "host/lanes/durable/log_ownership.hpp"
#include "host/lanes/durable/next_record.hpp"
#include "host/lanes/durable/open_asks.hpp"
#include "host/lanes/durable/pending_emits.hpp"
#include "host/lanes/durable/positions.hpp"
#include "host/lanes/durable/recorder.hpp"
#include "host/lanes/durable/remembered_log.hpp"
#include "host/lanes/durable/shard_requests.hpp"
#include "host/lanes/durable/shard_tells.hpp"
#include "host/lanes/durable/state_recorder.hpp"
#include "host/lanes/ledgers/reminders.hpp"
#include "host/lanes/turns/turn.hpp"
#include "journal/lane_log.hpp"

namespace shoal::lanes {

class ShardJournal {
 public:
  using Phase = LogOwnership::Phase;
  static constexpr std::string_view why_given_up =
      "another host has the log of the entity's shard, or that log is lost, unreadable or unwritable: the "
      "host's log output names the cause";

  struct Options {
    std::shared_ptr<const modules::NamedType> type;
    ShardId shard;
    bool takes_events = false;  // else its durability is `state`
    bool remembers = false;     // its entities run again after a restart
    journal::LaneLog* log = nullptr;
    HeldOutputs* held = nullptr;
    DurableTurn* turn = nullptr;
    const SinkNames* outputs = nullptr;  // the names of the lane's outputs in the log
    std::int64_t lease_ns = 0;
    std::size_t checkpoint_bytes = checkpoint_bytes_default;  // at least twice what the last one took
    TellTimes tell_times;
    RequestWindow::Options requests{};
    const DeadLetterRoutes* dead_letter_routes = nullptr;
    std::uint64_t ownership = 0;  // the first; no other life of the shard on this lane has its number
    std::optional<journal::Decision> decision{};  // of its claims; none: the host runs alone
  };

  explicit ShardJournal(Options options);
  // The parts refer to each other.
  ShardJournal(const ShardJournal&) = delete;
  ShardJournal& operator=(const ShardJournal&) = delete;

  // --- the parts
  LogOwnership& log_ownership() { return ownership_; }
  const LogOwnership& log_ownership() const { return ownership_; }
  Positions& positions() { return positions_; }
  const Positions& positions() const { return positions_; }
  PendingEmits& emits() { return emits_; }
  const PendingEmits& emits() const { return emits_; }
  Checkpoint& checkpoint() { return checkpoint_; }
  const Checkpoint& checkpoint() const { return checkpoint_; }
  DeadLetterEmits& dead_letters() { return dead_letters_; }
  ShardTells& tells() { return tells_; }
  OpenAsks& asks() { return asks_; }
  ShardRequests& requests() { return requests_; }
  Remembered& remembered() { return remembered_.entities(); }
  Reminders& reminders() { return reminders_; }

  // The version that records name, except those with events, which name their generation.
  void set_module_version(const std::string& version) { module_version_ = version; }

  // --- frequent questions; LogOwnership explains most of them
  journal::LogShard log_shard() const { return appender_.shard(); }
  Phase phase() const { return ownership_.phase(); }
  bool is_open() const { return ownership_.is_open(); }
  bool is_recovering() const { return phase() == Phase::recovering; }
  bool is_given_up() const { return phase() == Phase::given_up; }
  std::uint64_t ownership() const { return ownership_.number(); }
  std::uint64_t committed() const { return ownership_.committed(); }
  std::uint64_t appended() const { return ownership_.appended(); }
  std::uint32_t state_version() const { return appender_.state_version(); }
  bool may_reply(std::int64_t now_ns) const { return ownership_.may_reply(now_ns); }
  // The record that has to count before all turns so far do.
  std::uint64_t needed() const { return next_.has_content() ? ownership_.next() : appended(); }
  // Kafka has refused so much that no record and no reliable tell is taken in, and other turns may not emit.
  bool holds() const { return emits_.refused().is_full(); }
  // Back-pressure: messages other than reliable tells and replies wait. Once one does, later ones wait behind
  // it until `stop_deferring`.
  bool defers_messages() const { return is_deferring_ || tells_.windows().is_blocked(); }
  void begin_deferring() { is_deferring_ = true; }
  void stop_deferring() { is_deferring_ = false; }

  // --- getting the log
  // Requires: lost.
  void claim();
  void claimed(const journal::Claimed& outcome, std::int64_t now_ns);
  // Asks for the log's records.
  void read() const { options_.log->read(log_shard(), journal::Sequence{1}); }
  // A record of so many bytes has been read.
  void replayed(const journal::Record& record, std::size_t bytes) {
    appender_.replayed(bytes);
    appender_.note_state_version(record.body);
    ownership_.replayed(record.header.kind);
    if (options_.remembers) remembered_.replay(record.body);
  }
  // Takes in a record's positions, emits and reminders.
  void replay(const journal::RecordHeader& header, const journal::Effects& effects);
  void replay(const journal::CheckpointPart& part);
  // All records have been read.
  void recovered();

  // --- losing it
  // The log has another owner, or has failed: no more outputs leave, and all parts forget their contents.
  void revoke();
  // Appends what is left, and that the shard answers no more. A shard that still waits for an earlier owner's
  // lease appends nothing, so that the next owner waits as well.
  void close(std::int64_t now_ns);
  // Revokes in order to claim anew; the log stays this shard's until `give_back`. Requires: open or
  // recovering.
  void leave();
  // Closes a log that was left. False while an earlier owner may still answer, which `closed` would deny.
  bool give_back(std::int64_t now_ns) const;

  // --- a turn
  // Directs the turn's outputs to the held ones, and gives the tag of its emits.
  std::uint64_t begin(Turn& turn);
  // Gives the tag anew, where a record was appended since the turn began. Requires: it has emitted nothing.
  std::uint64_t number_emits() const { return next_.number_emits(*options_.turn); }
  // `slot` holds the object of the entity whose turn it is.
  void enter(const Turn& turn, void* slot) const {
    options_.turn->enter(*turn.entity().type, slot, options_.takes_events);
  }
  // The reminder that causes the turn is cancelled, or due again later, if the turn ends well.
  void reminder_fires(const Reminders::Due& due, std::int64_t now_ms) const;
  // The turn has ended well: appends or stages what it did. TOO_LARGE where no record of the log can hold it,
  // and FAILED where an event could not be applied or the state not be written: then the turn has failed.
  shoal_status turn_ended(Turn& turn, std::string_view id, const void* slot, DurableState& state);
  // The turn has sent or appended something: its outputs are held until that counts.
  void add_part(const Turn& turn) {
    options_.held->add_part(*this, ownership(), turn.sends() ? turn.sending_from() : turn.mark_now());
  }
  // The state to which an entity returns after a failed turn, if one is staged. Valid until the next turn.
  std::optional<journal::StoredState> staged_state(const DurableState& state) const {
    return recorder_->staged_state(state);
  }
  // The entity has stopped itself, and is remembered no more. Requires: open.
  void entity_stopped(const Turn& turn, std::string_view id) {
    if (remembered_.stopped(id)) add_part(turn);
  }
  // The tell has finished: the log will have that, if no turn's record has it already.
  void end_tell(const TellMark& tell);
  // The ask with this number has ended without a turn that succeeded. The log will have that.
  void end_ask(const Turn& turn, std::uint64_t number);

  // --- a batch, a tick
  // The senders of tells learn how many count, once this batch does.
  void acknowledge_tells();
  // Appends what is staged, and notes in the shard's part of the batch what it waits for.
  void batch_ended(HeldOutputs::Part& part);
  // The part counts, and may be answered.
  bool may_leave(const HeldOutputs::Part& part, const ClockReading& now) const;
  // Appends a sign of life for the part to wait for. False where more than the lease holds the part back.
  bool renew(HeldOutputs::Part& part, std::int64_t now_ns);
  // Appends unlogged positions that are overdue. To be called with each tick, when nothing is staged.
  void append_unlogged(std::int64_t now_ns);
  void append_snapshot(const journal::StoredState& state);

 private:
  void flush();
  void clear_parts();
  void replay(const journal::EmitId& id, const journal::Emit& emit);
  void replay(std::span<const journal::Reminder> changes);

  // Each part refers only to parts above it.
  Options options_;
  std::string module_version_;
  LogOwnership ownership_;
  bool is_deferring_ = false;
  LogAppender appender_;
  Positions positions_;
  PendingEmits emits_;
  ShardTells tells_;
  OpenAsks asks_;
  ShardRequests requests_;
  Reminders reminders_;
  RememberedLog remembered_;
  NextRecord next_;
  std::unique_ptr<Recorder> recorder_;
  DeadLetterEmits dead_letters_;
  Checkpoint checkpoint_;
};

}  // namespace shoal::lanes
