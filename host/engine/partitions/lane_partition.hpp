#pragma once
// LanePartition is the state of a Kafka partition that a lane consumes. It changes only through the
// transitions below, which also publish the partition's counters. It does no I/O: its SourceReader, which
// owns it, calls the consumer. [lane]

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "host/engine/entities/shard.hpp"
#include "host/engine/partitions/input_time.hpp"
#include "host/engine/partitions/partition_order.hpp"
#include "host/engine/partitions/source_plan.hpp"
#include "host/engine/partitions/topic_proof.hpp"
#include "host/engine/shard_tables/offset_ledger.hpp"
#include "host/kafka/partition_reader.hpp"

namespace shoal::engine {

// A partition is paused while more than this many bytes of its records are queued at their entities.
inline constexpr std::size_t partition_retained_bytes_max = 16 * 1024 * 1024;
// A partition pauses when this many of its records wait for states from the state store. That keeps the store
// busy, and more would only lengthen the wait of an ask whose entity is in the store, too.
inline constexpr std::size_t partition_store_reads_max = 2'048;
inline constexpr Offset no_offset{-1};  // before any offset

class PartitionTime;

class LanePartition {
 public:
  // The `slot` (index in the consumer) of a partition whose start offset is not known.
  static constexpr kafka::PartitionSlot no_slot{0xffff'ffffU};

  // The partition's assignment by a consumer group that the host has joined (see kafka::GroupAssignment).
  enum class Claim : std::uint8_t { none, held, revoked };
  enum class Failure : std::uint8_t {
    none,
    blocked,  // until its rejected emits, or its misplaced record, are sent or skipped
    held,     // until the SourceController resumes the partition
    stopped,  // until a seek, or until the host is restarted
  };
  // The state of the latest offset commit.
  enum class Commit : std::uint8_t { idle, in_flight, failed, retrying };
  enum class Join : std::uint8_t {
    none,
    joined,    // the partition is read through ShardJoins
    yielding,  // and its records wait for another partition of the join
  };

  LanePartition(PartitionPlan plan, kafka::PartitionSlot slot, Shard& shard, std::uint64_t assignment_id);

  const PartitionPlan& plan() const { return plan_; }
  PartitionCounters& counters() const { return *plan_.counters; }
  Shard& shard() const { return *shard_; }
  OffsetLedger& ledger() { return ledger_; }
  const OffsetLedger& ledger() const { return ledger_; }
  // Why the partition may not be read, including the blockers of its shard.
  Blockers blockers(const SourcePlan& source) const;

  // --- Assignment
  kafka::PartitionSlot slot() const { return slot_; }
  bool is_assigned() const { return slot_ != no_slot; }
  // See PartitionEvent::assignment_id.
  std::uint64_t assignment_id() const { return assignment_id_; }
  // The group's offset when the partition was assigned. Other members have read the records below it, so a
  // durable shard skips them, and no commit goes below it.
  Offset floor() const { return floor_; }
  Claim claim() const { return claim_; }
  bool is_leaving() const { return is_leaving_; }
  // Whether a durable shard's ledger and position are still valid after a revoke.
  bool can_resume() const { return can_resume_; }
  void set_claim(Claim claim) { claim_ = claim; }
  void start_found(const FoundStart& found);
  // The partition was added after the type began to read its topic. Requires: the plan has `start_if_added`.
  void start_as_added() { plan_.start = *plan_.start_if_added; }
  // The consumer fetches the partition again. The outcome of a commit in flight will not be reported.
  void reassigned(kafka::PartitionSlot slot);
  // The consumer group has taken the partition, which then needs a new start.
  void unassigned(std::uint64_t next_assignment_id);
  void forget_revoked_position() { can_resume_ = false; }
  void begin_to_leave() { is_leaving_ = true; }

  // --- Position
  // The next offset to consume.
  Offset position() const { return position_; }
  // Tags the partition's outputs, so that a delivery report finds this ledger.
  std::uint64_t origin() const { return origin_; }
  // The number by which a durable shard's log identifies the topic.
  std::uint32_t source_number() const { return source_number_; }
  // A durable shard's log may already cover records below this offset.
  Offset replayed_up_to() const { return replayed_up_to_; }
  bool is_replaying() const { return position_ < replayed_up_to_; }
  // Whether all records that existed when this lane first fetched the partition have finished.
  bool has_caught_up() const {
    return first_end_ && counters().before_forwards(ledger_.committable().value) >= first_end_->value;
  }
  InputTime& input_time() { return input_time_; }
  void set_origin(std::uint64_t origin) { origin_ = origin; }
  void set_replayed_up_to(Offset offset) { replayed_up_to_ = offset; }
  // Publishes the start of reading. In a cluster or a consumer group, the start offset has to be committed
  // at once, so that the next reader resumes there if this host dies. Returns true in that case.
  bool begin(const SourcePlan& source);
  void consumed(const shoal_record& last, std::size_t records);
  // Takes back the last consumed records, from offset `first` on, which no entity has handled.
  void give_back(Offset first, std::size_t records);
  // Returns whether the position has advanced. Requires: nothing can be read between the position and `to`.
  bool skip_to(Offset to);
  // Abandons the records in flight, and continues at `at`. See SourceReader::read_from for `last`.
  void restart_at(Offset at, const std::optional<RecordMark>& last);
  // Clears the failure and the limits that an operator's seek to `at` overrides.
  void prepare_seek(Offset at);
  // Abandons the records in flight, and restarts the ledger at `at`.
  void forget_unfinished(Offset at);
  // No record lies between the position and `end`.
  void end_reached(Offset end) { end_ = end; }
  std::optional<Offset> take_end() { return std::exchange(end_, std::nullopt); }
  void high_watermark_seen(Offset end);

  // --- Verifying the topic (see ProofStep)
  const std::optional<RecordMark>& proof() const { return proof_; }
  ProofStep proof_step() const { return proof_step_; }
  void set_proof(const std::optional<RecordMark>& record, ProofStep step = ProofStep::record) {
    proof_ = record;
    proof_step_ = step;
  }

  // --- Failures
  Failure failure() const { return failure_; }
  bool has_failed() const { return failure_ != Failure::none; }
  // Whether the topic was deleted. The ledger's offsets may then belong to an earlier topic of the same name.
  bool is_topic_gone() const { return is_topic_gone_; }
  // The offset to commit for a recreated topic.
  const std::optional<Offset>& recreated_start() const { return recreated_start_; }
  // Returns false if the partition has failed at least as badly already.
  bool fail(Failure failure);
  // These count the emits of its records that Kafka has rejected.
  void emit_rejected() { ++rejected_emits_; }
  void rejected_emit_ended() { --rejected_emits_; }
  // The offset of the misplaced record before which the partition has stopped, or `no_offset`.
  Offset misplaced() const { return misplaced_; }
  void set_misplaced(Offset offset) { misplaced_ = offset; }
  // Lets that record become a dead letter when it is read again.
  void skip_misplaced() { skipped_ = std::exchange(misplaced_, no_offset); }
  bool is_skipped(Offset offset) const { return offset == skipped_; }
  // Ends the failure `blocked` if its causes are gone, and returns whether it has.
  bool unblock();
  void topic_gone() { is_topic_gone_ = true; }
  void topic_recreated(Offset first);
  // Notes that the next record arrived corrupt. Returns true if it has done so before.
  bool note_damaged() { return std::exchange(damaged_, position_) == position_; }
  // Asks that a failed partition resume at `at`. A request from before the latest failure is ignored.
  void request_resume(Offset at);
  // Carries out such a request, if there is one, and returns whether the partition has resumed. Skipped
  // offsets are counted as lost. Requires: no batch is out, since its records precede the skipped ones.
  bool resume_if_requested();

  // --- Waiting for a format
  struct FormatWait {
    Offset offset;
    std::string record;  // see StoredRecord
    std::string why;
    std::int64_t since_ns = 0;
  };
  // Null unless the partition has stopped before a record that cannot be converted yet.
  const FormatWait* format_wait() const {
    return format_wait_ && format_wait_->offset == position_ ? &*format_wait_ : nullptr;
  }
  void await_format(FormatWait wait) { format_wait_ = std::move(wait); }
  void explain_format_wait(std::string_view why) { format_wait_->why = why; }
  void end_format_wait() { format_wait_.reset(); }
  // Lets the record become a dead letter if it still cannot be converted when it is read again.
  void skip_format_wait() {
    skipped_ = position_;
    end_format_wait();
  }

  // --- Offset commits
  // The offset of the last requested commit, or `no_offset` if it must be committed again.
  Offset requested() const { return requested_; }
  // The last committed offset that Kafka has confirmed.
  Offset confirmed() const { return confirmed_; }
  bool is_committing() const { return commit_ == Commit::in_flight || commit_ == Commit::retrying; }
  bool has_commit_failed() const { return commit_ == Commit::failed || commit_ == Commit::retrying; }
  void commit_again() { requested_ = no_offset; }
  void commit_started(Offset next);
  // Returns true if this ends a series of failures.
  bool commit_succeeded(Offset next);
  void commit_failed();
  // The reader's last, synchronous commit has succeeded.
  void committed_last(Offset next);

  // --- Records in flight
  // The number of records that are queued at their entities, or whose dead letters Kafka has rejected.
  std::uint64_t retained_records() const { return retained_records_; }
  // The approximate memory of those records.
  std::size_t retained_memory() const {
    constexpr std::size_t overhead_bytes = 256;
    return retained_bytes_ + retained_records_ * overhead_bytes;
  }
  // Whether some of those records may be stashed.
  bool has_stashed() const { return has_stashed_; }
  // Whether some of them may be waiting for ordered asks.
  bool has_held_records() const { return retained_records_ > 0 && shard_->ordered_asks().size() > 0; }
  // Whether some of them may be waiting for a retried turn, or for an unreadable state.
  bool awaits_retries() const { return retained_records_ > 0 && shard_->retrying().count > 0; }
  // The number of asks and reliable tells that unfinished records wait for.
  std::uint64_t awaited_messages() const { return awaited_messages_; }
  // The number of ordered asks that its records have caused. In a durable shard, they outlast the records.
  std::size_t open_asks() const { return shard_->ordered_asks().count_from(plan_.topic, plan_.partition); }
  void retain(std::size_t bytes) {
    ++retained_records_;
    retained_bytes_ += bytes;
  }
  void release(std::size_t bytes) {
    if (--retained_records_ == 0) has_stashed_ = false;
    retained_bytes_ -= bytes;
  }
  void note_stash() { has_stashed_ = true; }
  void await_messages(std::uint32_t count) { awaited_messages_ += count; }
  void message_ended() { --awaited_messages_; }

  // --- Joins
  Join join() const { return join_; }
  void set_join(Join join) { join_ = join; }
  // Whether ShardJoins takes its records now.
  bool is_joined() const { return join_ != Join::none && !order_.reads_ahead; }
  // Records may be consumed up to this timestamp.
  std::int64_t readable_until_ms() const { return std::min(admitted_until_ms(), order_.until_ms); }

  // --- Forwarding (see ../forwarding.md)
  PartitionOrder& order() { return order_; }
  const PartitionOrder& order() const { return order_; }
  // The type that its windows name, and their size.
  const std::string& forward_type() const { return forward_type_; }
  std::size_t forward_bytes() const { return shard_->tells().windows().forward_bytes(forward_type_); }
  // Calls `visit(const TellWindows::Window&)` for each window that may have its records.
  template <class Visit>
  void for_each_window(Visit&& visit) const {
    shard_->tells().windows().for_each_forward(forward_type_, visit);
  }
  // Returns its window to its own shard, if that has records that have not finished.
  const TellWindows::Window* own_window() const;
  // Whether it cannot be read until some of its forwarded records have finished.
  bool awaits_receivers(const SourcePlan& source) const;

  // --- Event time (see ../partition_watermarks.md)
  // Null unless the source has event time, and the partition has started.
  PartitionTime* time() const { return time_.get(); }
  // Continues with the watermark in the shard's log. Requires: the log is open.
  void restore_time(const SourcePlan& source);
  void forget_time() { time_.reset(); }
  // No timed record below this time has yet to reach its entity, in whichever shard. The result is -1 if
  // there is no such time, and may fall after a recovery.
  std::int64_t watermark_ms() const;
  // Alignment lets records be consumed up to this timestamp. It is INT64_MAX unless the partition is ahead.
  std::int64_t admitted_until_ms() const;
  // Admits records up to this timestamp even if the partition is ahead. INT64_MIN ends that.
  void admit_until(std::int64_t timestamp_ms) { admitted_until_ms_ = timestamp_ms; }

  // --- Progress, for diagnostics
  // Whether the consumer has had no record for the lane at some time since the last tick.
  bool was_empty() const { return was_empty_; }
  // Whether the oldest unfinished record is the same as at the last tick.
  bool is_stuck() const { return ticked_committable_ == ledger_.committable(); }
  // For how many ticks the lane has asked for records in vain, although Kafka has some or does not answer.
  std::uint32_t starved_ticks() const;
  void note_empty() { was_empty_ = true; }
  // Called at the end of each tick, when the three values above have been published.
  void end_tick();

 private:
  void set_position(Offset position);
  void publish_committable() const;

  PartitionPlan plan_;
  Shard* shard_;
  OffsetLedger ledger_{plan_.start};
  Offset position_ = plan_.start;
  std::uint64_t origin_ = 0;
  std::uint32_t source_number_;
  std::string forward_type_ = forward_type_of(source_number_, plan_.partition);
  PartitionOrder order_;
  Offset replayed_up_to_{0};
  std::optional<Offset> end_;
  std::optional<Offset> first_end_;  // the first high watermark that this lane has seen
  InputTime input_time_;
  std::shared_ptr<PartitionTime> time_;
  std::int64_t admitted_until_ms_ = INT64_MIN;

  kafka::PartitionSlot slot_;
  std::uint64_t assignment_id_;
  Offset floor_{0};
  Claim claim_ = Claim::none;
  Join join_ = Join::none;
  bool is_leaving_ = false;
  bool can_resume_ = false;

  std::optional<RecordMark> proof_;  // the record that has yet to be verified in the topic
  ProofStep proof_step_ = ProofStep::record;

  Failure failure_ = plan_.is_stopped ? Failure::stopped : Failure::none;
  bool is_topic_gone_ = false;
  std::optional<Offset> recreated_start_;
  std::optional<Offset> resume_from_;
  std::optional<Offset> damaged_;
  std::uint64_t rejected_emits_ = 0;
  Offset misplaced_ = no_offset;
  Offset skipped_ = no_offset;

  std::optional<FormatWait> format_wait_;

  Commit commit_ = Commit::idle;
  Offset requested_ = no_offset;
  Offset confirmed_ = plan_.start;

  std::uint64_t retained_records_ = 0;
  std::size_t retained_bytes_ = 0;
  std::uint64_t awaited_messages_ = 0;
  bool has_stashed_ = false;

  bool was_empty_ = false;
  Offset ticked_position_ = no_offset;
  Offset ticked_committable_ = no_offset;
  std::uint32_t starved_ticks_ = 0;
};

}  // namespace shoal::engine
