#pragma once
// ShardJournal is a durable shard's interface to its log. It owns the components in this folder, and
// coordinates the steps that involve several components: claiming (taking ownership of) the log, recovery, a
// turn (the handling of one message), the end of a batch of turns, and closing.
//
// An instance is owned by the shard and used only on the shard's lane. The outputs of the shard's turns go to
// the lane's HeldOutputs, and are released when the turns' log records are committed. The log's owner has a
// lease, during which no other owner may reply. While the lease is valid, turns that changed nothing are
// answered without a write.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "host/base/growth.hpp"
#include "host/engine/replicas/change_feed.hpp"
#include "host/engine/shard_log/checkpoint.hpp"
#include "host/engine/shard_log/continuous_replay.hpp"
#include "host/engine/shard_log/crash_log.hpp"
#include "host/engine/shard_log/dead_letter_emits.hpp"
#include "host/engine/shard_log/held_outputs.hpp"
#include "host/engine/shard_log/log_appender.hpp"
#include "host/engine/shard_log/log_ownership.hpp"
#include "host/engine/shard_log/next_record.hpp"
#include "host/engine/shard_log/publisher.hpp"
#include "host/engine/shard_log/record_forwarder.hpp"
#include "host/engine/shard_log/recorder.hpp"
#include "host/engine/shard_log/shard_tables.hpp"
#include "host/engine/shard_log/state_recorder.hpp"
#include "host/engine/turns/turn.hpp"
#include "journal/lane_log.hpp"

namespace shoal::engine {

// A shard accepts no new work while this much of its output waits for Kafka.
struct StalledBytes {
  std::size_t refused = 8 * 1024 * 1024;  // emits that Kafka has rejected
  std::size_t uncommitted = 1024 * 1024;  // emits whose transactions are stalled
};

class ShardJournal {
 public:
  using Phase = LogOwnership::Phase;
  static constexpr std::string_view why_given_up =
      "another host has the log of the entity's shard, or that log is lost, unreadable or unwritable: the "
      "command 'shoal why' names the cause";

  struct Options {
    std::shared_ptr<const modules::NamedType> type;
    ShardId shard;
    TransactionalEmits::Shared* transactions = nullptr;  // null unless the type has exactly-once output
    bool takes_events = false;   // true for durability `events`, false for durability `state`
    bool remembers = false;      // the type uses "remember entities"
    bool expires = false;        // the type has `erase_after`
    bool drops_letters = false;  // the type has dead_letter_overflow = "drop"
    std::string publish{};       // the sink for the type's changes; empty for none
    journal::LaneLog* log = nullptr;
    HeldOutputs* held = nullptr;
    DurableTurn* turn = nullptr;
    const SinkNames* outputs = nullptr;  // the names that the log uses for the lane's output topics
    std::int64_t lease_ns = 0;
    CommitIntervals intervals{};
    // The log growth after which a checkpoint is due. The value is raised to twice the last checkpoint's
    // size.
    std::size_t checkpoint_bytes = checkpoint_bytes_default;
    TurnLimit turn_limit{};
    StalledBytes stalled_bytes{};
    TellTimes tell_times;
    RequestWindow::Options requests{};
    std::shared_ptr<RowBudget> row_budget{};  // null for no limit
    SaveMeter* save_meter = nullptr;          // may be null
    const DeadLetterRoutes* dead_letter_routes = nullptr;
    // The first value of LogOwnership::number. It must differ each time that the shard is opened on this
    // lane.
    std::uint64_t ownership = 0;
    // The coordinator's assignment of the shard to this host, which is written in claims. It is nullopt
    // without a cluster.
    std::optional<journal::Decision> decision{};
    std::size_t feed_bytes_max = 0;  // the shard's share of `replica_mib`; 0 unless the type is replicated
    StateRecorder::Keeps keeps = StateRecorder::Keeps::staged_states;
    EdgeCounters* edges = nullptr;         // may be null
    std::size_t changed_id_bytes_max = 0;  // see ChangedIds; 0 unless the shard has indexes
  };

  explicit ShardJournal(Options options);
  // The journal cannot be copied, because its components refer to each other.
  ShardJournal(const ShardJournal&) = delete;
  ShardJournal& operator=(const ShardJournal&) = delete;

  // --- The components
  LogOwnership& log_ownership() { return ownership_; }
  const LogOwnership& log_ownership() const { return ownership_; }
  const LogAppender& log() const { return appender_; }
  // Reassembles the fragments of the log's current read.
  journal::RecordJoiner& joiner() { return joiner_; }
  CommitSchedule& schedule() { return appender_.schedule(); }
  HeldOutputs::Queue& held() { return held_; }
  const HeldOutputs::Queue& held() const { return held_; }
  ShardTables& tables() { return tables_; }
  Positions& positions() { return tables_.positions; }
  const Positions& positions() const { return tables_.positions; }
  PendingEmits& emits() { return tables_.emits; }
  const PendingEmits& emits() const { return tables_.emits; }
  TransactionalEmits& transactions() { return tables_.transactions; }
  const TransactionalEmits& transactions() const { return tables_.transactions; }
  Checkpoint& checkpoint() { return checkpoint_; }
  const Checkpoint& checkpoint() const { return checkpoint_; }
  DeadLetterEmits& dead_letters() { return dead_letters_; }
  ShardTells& tells() { return tables_.tells; }
  RecordForwarder& forwarder() { return forwarder_; }
  OpenAsks& asks() { return tables_.asks; }
  ShardRequests& requests() { return tables_.requests; }
  Remembered& remembered() { return tables_.remembered.entities(); }
  Reminders& reminders() { return tables_.reminders; }
  Rows& rows() { return tables_.rows; }
  StoreReader& store() { return tables_.store; }
  // Changes are logged with the shard's next batch, or at the next tick.
  Annotations& annotations() { return tables_.annotated.annotations(); }
  CrashLog& crashes() { return crashes_; }
  ShardWatermarks& watermarks() { return tables_.watermarks; }
  const ShardWatermarks& watermarks() const { return tables_.watermarks; }
  // Null unless the type's entities expire.
  LastChanges* last_changes() const { return last_changes_.get(); }
  // Null unless the shard has indexes.
  ChangedIds* changed_ids() const { return changed_ids_.get(); }
  // Null unless the type is replicated and the shard has claimed its log.
  ChangeFeed* feed() const { return feed_.get(); }

  // Sets the module version that is written in log records. A log record with events instead names the
  // version that produced the events.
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
  bool has_unsubmitted() const { return is_open() && ownership_.has_uncommitted(); }
  std::uint32_t state_version() const { return appender_.state_version(); }
  bool may_reply(std::int64_t now_ns) const { return ownership_.may_reply(now_ns); }
  // The log sequence number that has to be committed for all turns so far to be durable.
  std::uint64_t needed() const { return next_.has_content() ? ownership_.next() : appended(); }
  // Whether the shard is at its limit of emits that Kafka has rejected, or that wait for a stalled
  // transaction.
  bool are_outputs_stalled() const {
    return tables_.emits.refused().bytes() >= options_.stalled_bytes.refused ||
           tables_.transactions.stalled_bytes() >= options_.stalled_bytes.uncommitted;
  }
  // Whether the dead letter of a failing tell would exceed the limit of those that stay in the log.
  bool are_letters_full() const {
    if (!tables_.emits.are_letters_full() || options_.drops_letters) return false;
    const TypeNumber type = options_.type->number;
    return options_.dead_letter_routes == nullptr || !options_.dead_letter_routes->find(type, type);
  }

  // --- Reading ahead (see read_ahead.md)
  // Lets the replay start before the claim. Requires: the journal is new.
  void begin_reading_ahead();
  // Whether the replay began that way, and the shard has neither opened nor lost its log since.
  bool has_read_ahead() const { return continuous_ != nullptr; }
  bool is_reading_ahead() const { return has_read_ahead() && phase() == Phase::lost; }
  // Called when the shard is assigned to this host. `decision` is as in Options.
  void assign(const std::optional<journal::Decision>& decision);
  // Whether the log that has been claimed still contains the last replayed record. Requires:
  // `has_read_ahead()`.
  bool can_continue(const journal::Claimed& outcome) const;
  // Whether the log skips to a checkpoint, instead of continuing what has been read ahead.
  bool skips_to(journal::Sequence sequence) const {
    return has_read_ahead() && sequence.value != continuous_->last().sequence.value + 1;
  }

  // --- Acquiring the log
  // The arguments are as in ClaimRequest. Requires: the phase is `lost`.
  void claim(std::string bookmark = {}, journal::Epoch oldest_needed = {});
  void claimed(const journal::Claimed& outcome, std::int64_t now_ns);
  // Starts reading the log's records that have not been read ahead. Without a read-ahead, it starts at
  // `from`.
  void read(journal::ReadFrom from = journal::Sequence{1}) const;
  // Called for each log record or fragment that has been read, with its encoded size.
  void read_through(const journal::Record& stored, std::size_t bytes) {
    if (has_read_ahead()) {
      if (is_reading_ahead()) ownership_.read_ahead(stored.header.sequence);
      continuous_->replay(stored, bytes);
    }
    ownership_.read(stored.header.sequence);
    if (changed_ids_) changed_ids_->read(stored.header.sequence);
    checkpoint_.replayed(stored.header, bytes);
  }
  // Called after that for each whole log record.
  void replayed(const journal::Record& record) {
    appender_.note_state_version(record.body);
    ownership_.replayed(record.header.kind);
    if (options_.remembers) tables_.remembered.replay(record.body);
    if (last_changes_) last_changes_->apply(record.body);
    if (changed_ids_) changed_ids_->replay(record);
  }
  // Replays the consumed offsets, the emits, the rows and the reminders in a log record.
  void replay(const journal::RecordHeader& header, const journal::Effects& effects);
  void replay(const journal::CheckpointPart& part);
  // Called when all log records have been read.
  void recovered();
  // Called when the log records up to and including `through` are committed.
  void committed(journal::Sequence through) {
    ownership_.count_through(through);
    tables_.transactions.log_committed(journal::Sequence{committed()});
    tables_.emits.log_committed(journal::Sequence{committed()});
    list_held();
  }

  // --- Losing the log
  // Called when the log has another owner, or has failed. No more outputs are released, and all components
  // are reset.
  void revoke();
  // Appends any remaining data, and then a `closed` record that ends the shard's lease. A shard that is still
  // waiting for an earlier owner's lease to expire appends nothing, so that the next owner waits as well.
  void close(std::int64_t now_ns);
  // Resets the journal like `revoke`, so that the log can be claimed again later. The shard still owns the
  // log until `give_back`. Requires: the phase is `open` or `recovering`.
  void leave();
  // Closes the log after `leave`. Returns false while an earlier owner's lease may still be valid, because
  // the `closed` record would declare that lease to be over.
  bool give_back(std::int64_t now_ns) const;

  // --- Turns
  // Directs the turn's outputs to HeldOutputs. Returns the tag that will identify the turn's emits in Kafka's
  // delivery reports.
  std::uint64_t begin(Turn& turn);
  // Returns the tag for the turn's emits again. The tag changes if a log record was appended since the turn
  // began. Requires: the turn has emitted nothing.
  std::uint64_t number_emits() const { return next_.number_emits(*options_.turn); }
  // `slot` points to the object of the entity that runs the turn.
  void enter(const Turn& turn, void* slot) const {
    if (options_.takes_events) options_.turn->accept_events(*turn.entity().type, slot);
  }
  // Called before the first turn of an entity's object, once any stored state is loaded. A new entity is then
  // not stored for as long as its turns only read, or keep its data in rows that expire.
  void entity_activated(const Turn& turn, const void* slot, DurableState& state);
  // Cancels or reschedules the reminder that triggered the turn. This takes effect only if the turn succeeds.
  void reminder_fires(const Reminders::Due& due, std::int64_t now_ms) const;
  // Appends the effects of a successful turn, or stages (buffers) them for the next log record. Returns
  // TOO_LARGE if they exceed the turn's limit or the state does not fit into the replica, and FAILED if an
  // event could not be applied or the state could not be saved. In both cases the turn counts as failed.
  // Returns RETRY if the replica is full, or a read of the state store has failed.
  // What the turn stores is added to `growth`, which may be null.
  shoal_status turn_ended(Turn& turn, std::string_view id, const void* slot, DurableState& state,
                          base::Growth* growth = nullptr);
  // Like `turn_ended`, for an operator's edit of the state or of rows. After an error, nothing is recorded.
  Result<void> state_edited(Turn& turn, std::string_view id, const void* slot, DurableState& state);
  Result<void> rows_edited(Turn& turn, std::string_view id);
  // Holds the outputs of a turn that has sent or appended something, until the commit.
  void add_part(const Turn& turn) {
    options_.held->add_part(*this, ownership(), turn.sends() ? turn.sending_from() : turn.mark_now());
  }
  // Lets a consumed Kafka record finish only after the commit of the shard's turns so far.
  void hold_record(std::uint64_t origin, Ticket ticket) {
    options_.held->add_record(*this, ownership(), origin, ticket);
  }
  // Called when an entity has loaded a state that is in the log.
  void state_loaded(const journal::StoredState& state) { recorder_->keep_state(state); }
  // Returns the state to which the entity reverts after a failed turn, if the recorder still has it. The
  // result is valid until the next turn.
  std::optional<journal::StoredState> staged_state(const DurableState& state) const {
    return recorder_->staged_state(state);
  }
  // Called when an entity has stopped itself, so that it is no longer remembered. Requires: `is_open()`.
  void entity_stopped(const Turn& turn, std::string_view id) {
    if (tables_.remembered.stopped(id)) add_part(turn);
  }
  // Stages the erasure of an entity that no turn has asked for. Consecutive erasures share log records. Fails
  // with overloaded if the erasure cannot be published.
  // Requires: `is_open()`, and `flush` is called before the first erasure and after the last.
  Result<void> stage_erasure(Turn& turn, std::string_view id, std::int64_t now_ns);
  // Stages the record of an entity's unchanged state for the type's `publish` sink. Fails with `unavailable`
  // while the outputs are full. Requires: the type publishes, and `flush` is called as for `stage_erasure`.
  Result<void> stage_existing(Turn& turn, const void* slot, const DurableState& state);
  // Removes the annotations that say how many of the existing states are published.
  void forget_published();
  // Appends whatever is staged.
  void flush();
  // Appends a record that makes the partition continue at `to`, even if the log covers later offsets.
  // Requires: `is_open()`, and none of the partition's Kafka records is in flight.
  void seek(std::uint32_t source, Partition partition, Offset to, std::int64_t now_ns);
  // Logs that the received tell has been handled, unless a turn's log record already says so.
  void end_tell(const TellMark& tell);
  // Logs that the turn's reminder has fired, although its handler has not run. Requires: `reminder_fires` was
  // called.
  void end_reminder(Turn& turn, std::string_view id);
  // Appends whatever is staged, and all acknowledgements of the shard's tells.
  void flush_acknowledgements();
  // Logs the end of an ask whose `on_reply` did not succeed.
  void end_ask(const Turn& turn, std::uint64_t number);
  // Logs that a dead letter is settled, unless a turn's log record already says so. A new letter that has
  // just been staged in its place shares the log record.
  void settle_letter(const LetterId& id);
  // Logs that the shard's dead letters so far are obsolete.
  void reset_letters();
  // Changes an annotation, and appends it at once. Requires: `is_open()`.
  void annotate(const journal::Annotation& next) {
    annotations().set(next);
    flush();
    tables_.annotated.append_changes();
  }

  // --- Batches and periodic ticks
  // Queues acknowledgements for the senders of tells. The acknowledgements are sent when the current batch is
  // committed. The argument is their TellMark::unawaited_s.
  void acknowledge_tells(std::uint8_t unawaited_s);
  // Appends what is staged, and sets the log sequence number that the shard's part of the batch waits for.
  void batch_ended(HeldOutputs::Part& part);
  // Whether the part is committed, so that its outputs may be released.
  bool may_leave(const HeldOutputs::Part& part, const ClockReading& now) const;
  // Makes sure that there is a log record to submit, whose commit renews the lease.
  void renew();
  // Logs the offsets of Kafka records that changed nothing, if these offsets have waited too long for a log
  // record, and likewise which emits are done. Call it at each tick, when nothing is staged.
  void append_unlogged(std::int64_t now_ns);
  // Appends whatever the turns so far have left unlogged, so that the next owner does not repeat them.
  void append_progress();
  // Appends new watermarks, behind all turns so far: a Kafka record whose position was not logged would run
  // again after a crash, and be late. Requires: `is_open()`.
  void append_watermarks(const Watermarks& next) {
    append_progress();
    tables_.watermarks.append(appender_, next);
    tables_.reminders.set_watermark(next.input_ms);
    tables_.update_horizon();
    ++appended_at_tick_;  // the shard may still be idle
  }
  // Appends a record that begins this epoch without watermarks. Requires: `is_open()`.
  void set_epoch(std::uint64_t epoch);
  void append_snapshot(const journal::StoredState& state);
  // See Checkpoint::try_end.
  bool try_end_checkpoint();
  // The settings that decide which tables a checkpoint has. A light checkpoint is of no use under other ones.
  std::uint64_t light_settings() const {
    return (options_.remembers ? 1U : 0U) | (options_.expires ? 2U : 0U);
  }
  // Returns the point from which a recovery may start, once the checkpoint has ended and the store has all
  // earlier changes.
  journal::ResumePoint begin_light_checkpoint();
  bool try_end_light_checkpoint();
  // Appends the id of the transactional producer that is about to send the shard's emits.
  void log_producer(std::string transactional_id, std::string floors);
  void prove_ownership();

 private:
  void list_held() {
    if (!held_.parts.empty()) options_.held->list(*this);
  }
  bool may_stay_unstored(const Turn& turn, std::string_view id);
  bool joins_earlier_part(const Turn& turn);
  shoal_status publish(Turn& turn, const void* slot, const DurableState& state);
  shoal_status describe_for_feed(Turn& turn, std::string_view id, const void* slot);
  void stage_emits(Turn& turn);
  void forget(std::string_view id);
  void clear_parts();
  bool has_stored(const journal::Reminder& item);
  void replay(std::span<const journal::Reminder> changes);
  void replay(std::span<const journal::LetterMark> marks);

  // Each component depends only on the members that are declared above it.
  Options options_;
  std::string module_version_;
  LogOwnership ownership_;
  std::unique_ptr<LastChanges> last_changes_ =
      options_.expires ? std::make_unique<LastChanges>(options_.remembers ? LastChanges::Starts::remembered
                                                                          : LastChanges::Starts::ignored)
                       : nullptr;
  std::unique_ptr<ChangedIds> changed_ids_;
  LogAppender appender_;
  journal::RecordJoiner joiner_;
  HeldOutputs::Queue held_;
  ShardTables tables_;
  std::uint64_t appended_at_tick_ = 0;
  // The batch number and the ownership of the last part that a received tell without outputs has added.
  std::pair<std::uint64_t, std::uint64_t> last_tell_part_;
  NextRecord next_;
  std::unique_ptr<Recorder> recorder_;
  DeadLetterEmits dead_letters_;
  RecordForwarder forwarder_{{next_, tables_.positions, tables_.tells, *recorder_, options_.turn}};
  Checkpoint checkpoint_;
  CrashLog crashes_{appender_};
  std::unique_ptr<ContinuousReplay> continuous_;
  std::unique_ptr<ChangeFeed> feed_;
  std::unique_ptr<Publisher> publisher_ =
      options_.publish.empty() ? nullptr : std::make_unique<Publisher>(options_.publish);
  std::string description_;  // the JSON of the entity whose turn is being recorded
};

}  // namespace shoal::engine
