#pragma once
// ShardJournal: a durable shard's interface to its log. It owns the components in this folder, and
// coordinates the steps that involve several of them: claim, recovery, a turn, the end of a batch, and close.
//
// Owned by the shard and used only on its lane. The outputs of the shard's turns go to the lane's held
// outputs, and are released when the turns' records are committed. Turns that changed nothing are answered
// without a write while the lease is valid.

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
    bool takes_events = false;  // otherwise its durability is `state`
    bool remembers = false;     // the type remembers its entities
    journal::LaneLog* log = nullptr;
    HeldOutputs* held = nullptr;
    DurableTurn* turn = nullptr;
    const SinkNames* outputs = nullptr;  // the names of the lane's outputs in the log
    std::int64_t lease_ns = 0;
    std::size_t checkpoint_bytes = checkpoint_bytes_default;  // raised to twice the last checkpoint's size
    TellTimes tell_times;
    RequestWindow::Options requests{};
    const DeadLetterRoutes* dead_letter_routes = nullptr;
    // the first LogOwnership::number; unique among the shard's stays on this lane
    std::uint64_t ownership = 0;
    std::optional<journal::Decision> decision{};  // for its claims; none without a cluster
  };

  explicit ShardJournal(Options options);
  // The components refer to each other.
  ShardJournal(const ShardJournal&) = delete;
  ShardJournal& operator=(const ShardJournal&) = delete;

  // --- The components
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

  // Sets the module version for log records. Records with events name their own generation instead.
  void set_module_version(const std::string& version) { module_version_ = version; }

  // --- Common queries; LogOwnership documents most of them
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
  // The sequence that has to be committed for all turns so far to be durable.
  std::uint64_t needed() const { return next_.has_content() ? ownership_.next() : appended(); }
  // Whether Kafka has rejected so many outputs that the shard accepts no record and no reliable tell, and
  // other turns may not emit.
  bool holds() const { return emits_.refused().is_full(); }
  // Back-pressure: messages other than reliable tells and replies wait. Once one does, later ones wait behind
  // it until `stop_deferring`.
  bool defers_messages() const { return is_deferring_ || tells_.windows().is_blocked(); }
  void begin_deferring() { is_deferring_ = true; }
  void stop_deferring() { is_deferring_ = false; }

  // --- Acquiring the log
  // Requires: lost.
  void claim();
  void claimed(const journal::Claimed& outcome, std::int64_t now_ns);
  // Starts reading the log's records.
  void read() const { options_.log->read(log_shard(), journal::Sequence{1}); }
  // Called for each record that has been read, with its encoded size.
  void replayed(const journal::Record& record, std::size_t bytes) {
    appender_.replayed(bytes);
    appender_.note_state_version(record.body);
    ownership_.replayed(record.header.kind);
    if (options_.remembers) remembered_.replay(record.body);
  }
  // Replays a record's positions, emits and reminders.
  void replay(const journal::RecordHeader& header, const journal::Effects& effects);
  void replay(const journal::CheckpointPart& part);
  // Called when all records have been read.
  void recovered();

  // --- Losing the log
  // Called when the log has another owner, or has failed. No more outputs are released, and all components
  // are reset.
  void revoke();
  // Appends what is left, and a record that ends the shard's lease. A shard that still waits for an earlier
  // owner's lease appends nothing, so that the next owner waits as well.
  void close(std::int64_t now_ns);
  // Revokes in order to claim again. The shard owns the log until `give_back`. Requires: open or recovering.
  void leave();
  // Closes the log after `leave`. Returns false while an earlier owner's lease may still be valid, because
  // the `closed` record would declare it over.
  bool give_back(std::int64_t now_ns) const;

  // --- Turns
  // Directs the turn's outputs to the held outputs, and returns the tag for its emits.
  std::uint64_t begin(Turn& turn);
  // Returns a new tag if a record was appended since the turn began. Requires: the turn has emitted nothing.
  std::uint64_t number_emits() const { return next_.number_emits(*options_.turn); }
  // `slot` holds the object of the entity whose turn it is.
  void enter(const Turn& turn, void* slot) const {
    options_.turn->enter(*turn.entity().type, slot, options_.takes_events);
  }
  // Cancels or reschedules the reminder that causes the turn, provided that the turn succeeds.
  void reminder_fires(const Reminders::Due& due, std::int64_t now_ms) const;
  // Appends or stages the effects of a successful turn. Returns TOO_LARGE if they do not fit into a log
  // record, and FAILED if an event could not be applied or the state could not be saved. The turn has then
  // failed.
  shoal_status turn_ended(Turn& turn, std::string_view id, const void* slot, DurableState& state);
  // Holds the outputs of a turn that has sent or appended something, until the commit.
  void add_part(const Turn& turn) {
    options_.held->add_part(*this, ownership(), turn.sends() ? turn.sending_from() : turn.mark_now());
  }
  // Returns the staged state, if any, to which the entity reverts after a failed turn. Valid until the next
  // turn.
  std::optional<journal::StoredState> staged_state(const DurableState& state) const {
    return recorder_->staged_state(state);
  }
  // Called when an entity has stopped itself, so that it is no longer remembered. Requires: open.
  void entity_stopped(const Turn& turn, std::string_view id) {
    if (remembered_.stopped(id)) add_part(turn);
  }
  // Logs the completion of the tell, unless a turn's record already has it.
  void end_tell(const TellMark& tell);
  // Logs the end of an ask whose `on_reply` did not succeed.
  void end_ask(const Turn& turn, std::uint64_t number);

  // --- Batches and ticks
  // Adds acknowledgements for the senders of tells, which are released when this batch is committed.
  void acknowledge_tells();
  // Appends what is staged, and sets the sequence that the shard's part of the batch waits for.
  void batch_ended(HeldOutputs::Part& part);
  // Whether the part is committed, and its outputs may be released.
  bool may_leave(const HeldOutputs::Part& part, const ClockReading& now) const;
  // Renews the lease by appending a record for the part to wait for. Returns false if the part is waiting for
  // something other than the lease.
  bool renew(HeldOutputs::Part& part, std::int64_t now_ns);
  // Appends unlogged positions that are overdue. Call it at each tick, when nothing is staged.
  void append_unlogged(std::int64_t now_ns);
  void append_snapshot(const journal::StoredState& state);

 private:
  void flush();
  void clear_parts();
  void replay(const journal::EmitId& id, const journal::Emit& emit);
  void replay(std::span<const journal::Reminder> changes);

  // Each component depends only on those above it.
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
