#pragma once
// SourceReader consumes one lane's partitions of a source, which is a set of Kafka topics that feeds an
// entity type. It owns the Kafka consumer and an OffsetLedger for each partition, and it batches the offset
// commits. In this file, "record" means a Kafka record, and "log" means a durable shard's log.
//
// Only the owning lane uses the reader. Partitions are read round-robin. A partition that has failed, or has
// reached its limit of in-flight records, is simply not read, so no record is lost. An offset commit covers
// only the contiguous prefix of finished records.

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "host/engine/counters/counters.hpp"
#include "host/engine/messages/lane_clock.hpp"
#include "host/engine/partitions/lane_partition.hpp"
#include "host/engine/partitions/source_plan.hpp"
#include "host/engine/shard_tables/source_positions.hpp"
#include "host/kafka/partition_reader.hpp"

namespace shoal::engine {

class RecordPreparer;

class SourceReader {
 public:
  // The maximum number of records in a batch.
  static constexpr std::size_t batch_records_max = 512;

  struct Batch {
    LanePartition* partition = nullptr;
    std::span<shoal_record> records;  // valid until `release`
  };

  SourceReader(SourcePlan plan, std::unique_ptr<kafka::PartitionReader> consumer, OnPartitionEvent on_issue,
               const LaneClock& clock);

  // Assigns partitions to the consumer, initially or later. The lane sets each partition's `origin`.
  // `shard_of` maps a partition to its shard.
  Result<void> assign(std::span<const PartitionPlan> partitions,
                      const std::function<Shard&(Partition)>& shard_of);

  const SourcePlan& plan() const { return plan_; }
  // Null if the source's records run as they are.
  RecordPreparer* preparer() const { return preparer_.get(); }
  void set_preparer(std::shared_ptr<RecordPreparer> preparer) { preparer_ = std::move(preparer); }
  void follow(const SourceOutline& outline) {
    plan_.misplaced = outline.misplaced;
    plan_.watches_order = outline.watches_order;
  }
  std::vector<std::unique_ptr<LanePartition>>& partitions() { return partitions_; }

  // Returns the next batch, round-robin, or nullopt if no partition has both records and capacity. It
  // skips the partitions of joins.
  // Requires: the previous batch was released.
  std::optional<Batch> take();
  // Returns the next batch of this partition. Requires: the previous batch was released.
  std::optional<Batch> take_from(LanePartition& partition, std::size_t records_max = batch_records_max);
  // See PartitionReader::peek. Requires: no batch is out, and the partition has no blocker.
  kafka::Preview peek(LanePartition& partition);
  // Like `peek`, but has no requirements, and resumes no partition. It may show the last finished record.
  kafka::Preview preview(const LanePartition& partition) {
    const bool is_fetched = partition.is_assigned() && !partition.has_failed() && !is_suspended(partition);
    return is_fetched ? consumer_->peek(partition.slot()) : kafka::Preview{};
  }
  bool is_suspended(const LanePartition& partition) const {
    return consumer_->is_suspended(partition.slot());
  }
  Blockers blockers(const LanePartition& partition) const { return partition.blockers(plan_); }
  void release() {
    batch_is_out_ = false;
    consumer_->release();
  }
  // These two functions are those of PartitionReader.
  bool limit_prefetch() { return consumer_->limit_prefetch(); }
  void set_beat(std::chrono::milliseconds beat) { consumer_->set_beat(beat); }

  // The following two functions pause and resume consumption. Records in flight still finish.
  void hold() { plan_.is_held = true; }
  void resume() { plan_.is_held = false; }
  // An operator's pause has the same effect, but is independent of a hold.
  void set_paused(bool is_paused) { plan_.is_paused = is_paused; }
  // Whether some records have been taken, but are not in their ledger yet.
  bool has_batch_out() const { return batch_is_out_; }
  // The last tick at which the source was not paused, or had records in flight.
  Clock::time_point active_at() const { return active_at_; }
  void note_activity() { active_at_ = clock_.now(); }
  // Restarts the partition at `at`, even if it has failed, and commits that offset.
  // Requires: none of its records is in flight, and `has_committed` is true.
  void seek(LanePartition& partition, Offset at);
  // Returns null if this lane does not have the partition.
  LanePartition* find(const std::string& topic, Partition partition);

  // Counts finished records of `partition`.
  void finished(LanePartition& partition, RecordEnd end, std::uint64_t records = 1);

  // A partition is released in three steps. First, its `begin_to_leave` stops reading it. Second, when its
  // records in flight have finished, its last offset is committed. Third, `leave` removes the partition, and
  // this host never commits for it again. If the last commit failed, the next owner reads some records again.
  bool has_committed(const LanePartition& partition) const;
  // Removes the partition. Returns a plan that continues where the partition stopped, or that has
  // `needs_start` set if that offset is unknown.
  PartitionPlan leave(LanePartition& partition);

  // Stops fetching a partition that the consumer group takes away, and reports a PartitionEvent of this kind.
  // The partition stays in the reader, and needs a new start. Requires: no batch of its records is running.
  void suspend(LanePartition& partition, PartitionEvent::Kind kind);
  // Continues after `suspend` with the records in flight, at the partition's position or its floor. See
  // `read_from` for `last`.
  void resume_after_revoke(LanePartition& partition, const std::optional<RecordMark>& last);

  // Asks the SourceController for the partition's start offset.
  void ask_for_start(const LanePartition& partition) const;

  // Like LanePartition::give_back, but fetches the records again.
  void rewind(LanePartition& partition, Offset first, std::size_t records) {
    partition.give_back(first, records);
    reassign(partition);
  }

  // Stops the partition. Its committed offset stays before the record that could not be finished.
  void fail(LanePartition& partition, std::string reason);
  // Stops reading the partition until LanePartition::unblock succeeds.
  void block(LanePartition& partition, std::string reason) {
    report(partition, PartitionEvent::Kind::blocked, std::move(reason));
  }

  // `resume_at` and `reset_topic` are the SourceController's responses to a PartitionEvent. Both ignore a
  // partition that this lane does not have. `resume_at` resumes at `at`, which must not be before the last
  // consumed record. Skipped offsets are counted as lost.
  void resume_at(const std::string& topic, Partition partition, Offset at);
  // Called for a recreated topic. Reading stops, and the group's offset is reset to `first`.
  void reset_topic(const std::string& topic, Partition partition, Offset first);

  // Commits the offsets of the finished records without waiting for the commit interval.
  void commit_soon(Clock::time_point now);

  // Commits all offsets again, changed or not, because the consumer group may have lost them.
  void commit_again();

  // Serves the consumer's callbacks, starts the commits that are due, and refreshes the counters.
  void tick(Clock::time_point now);

  // Seeks to `at`, the offset that the shard's log has reached. Records in flight are abandoned, and outputs
  // are tagged with `origin` from now on. If `last`, the fingerprint of the last record that the log knows,
  // is given, no record runs until the topic has returned that same record. A different record stops the
  // partition with an error. An expired or compacted record is not an error.
  void read_from(LanePartition& partition, Offset at, const std::optional<RecordMark>& last,
                 std::uint64_t origin);

  // Commits all committable offsets, changed or not, and waits for the result. This must be the last call on
  // the reader. If the offsets are unchanged, it waits only briefly, and ignores a failure.
  Result<void> commit_now(std::chrono::milliseconds timeout);

  std::uint64_t unfinished() const;

 private:
  void report(LanePartition& partition, PartitionEvent::Kind kind, std::string reason);
  void notify(const LanePartition& partition, PartitionEvent::Kind kind, std::string reason) const;
  void skip(LanePartition& partition, Offset to);
  void start_commit(Clock::time_point now);
  void handle(const kafka::ConsumerEvent& event);
  LanePartition* find(kafka::PartitionSlot slot);
  void schedule_commit();
  void begin(LanePartition& partition);
  void commit_failures(const std::vector<kafka::ConsumerEvent>& events);
  Result<void> unassign(const LanePartition& partition);
  void reassign(LanePartition& partition);
  std::span<shoal_record> after_proof(LanePartition& partition, std::span<shoal_record> taken);

  SourcePlan plan_;
  std::unique_ptr<kafka::PartitionReader> consumer_;
  std::shared_ptr<RecordPreparer> preparer_;
  OnPartitionEvent on_issue_;
  const LaneClock clock_;
  std::vector<std::unique_ptr<LanePartition>> partitions_;
  std::vector<shoal_record> records_;
  std::vector<kafka::ConsumerEvent> events_;
  std::size_t next_partition_ = 0;
  std::uint64_t assignments_ = 0;
  bool batch_is_out_ = false;
  std::uint64_t finished_since_commit_ = 0;
  Clock::time_point commit_due_{};
  Clock::time_point active_at_ = clock_.now();
  Clock::time_point commit_again_due_{};
  Clock::time_point commit_not_before_{};  // delays the next commit after a failure
};

}  // namespace shoal::engine
