#pragma once
// SourceReader: one lane's part of a source: its consumer, its partitions with their ledgers, and the
// batching of offset commits.
//
// Owned and used by one lane. Partitions are read round-robin. One that has failed, or has reached its limit
// of in-flight records, is simply not read, so no record is lost. Offset commits cover only the ledger's
// finished prefix.

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "host/kafka/partition_reader.hpp"
#include "host/lanes/entities/shard.hpp"
#include "host/lanes/ledgers/offset_ledger.hpp"
#include "host/lanes/ledgers/source_positions.hpp"
#include "host/lanes/messages/lane_clock.hpp"
#include "host/lanes/telemetry/counters.hpp"
#include "host/lanes/turns/partition_plan.hpp"

namespace shoal::journal {
class KafkaConnections;
}

namespace shoal::lanes {

using SourceIndex = StrongId<struct SourceTag, std::uint32_t>;

// The control side's instructions for one lane's part of a source.
struct SourcePlan {
  SourceIndex source;
  std::string name;
  std::string group;
  TypeNumber type;
  MessageNumber message;
  bool commits = true;           // false: no offsets are committed to the group
  std::string commit_note;       // the metadata of its offset commits
  std::string last_commit_note;  // the metadata of the final commit
  bool holds_misplaced = true;   // a misplaced key holds the partition; false: it is a dead letter
  bool is_held = false;          // nothing is read before `resume`
  bool follows_shards = false;   // its partitions move between hosts with their shards
  std::chrono::milliseconds commit_interval{1'000};
  // Offsets are recommitted at this interval even if unchanged, because Kafka deletes the offsets of a group
  // without members after `offsets.retention.minutes` without a commit.
  std::chrono::milliseconds commit_again_interval{std::chrono::hours(1)};
  std::uint64_t commit_records = 100'000;
  std::uint64_t in_flight_records_max = 100'000;
  std::shared_ptr<journal::KafkaConnections> connections;  // updated by the lane's consumer; may be null
  std::vector<PartitionPlan> partitions;                   // for a source that is already open: the new ones
};

// A health issue of a partition: it has stalled, or an operation on it keeps failing.
struct Issue {
  enum class Kind {
    stopped,        // until the operator has acted and the host is restarted
    offset_gone,    // its next offset is not in the topic; `go_on` may follow
    topic_gone,     // its topic does not exist; `go_on` or `reset_topic` follows when it does again
    fetch_failed,   // the fetch is retried
    commit_failed,  // the offset commit is retried
    committed,      // an offset commit has succeeded after such a failure
    start_wanted,   // it arrived with its shard, and its start is unknown; a `FoundStart` follows
    left,           // it left with its shard, which clears its issues; `next` is its last position, or -1
  };
  Kind kind = Kind::stopped;
  SourceIndex source;
  std::string topic;
  Partition partition;
  Offset next;  // the next offset to read
  std::string reason;
  std::uint64_t stay = 0;  // distinguishes this assignment of the partition from earlier ones
};

// The answer to `start_wanted`.
struct FoundStart {
  SourceIndex source;
  std::uint64_t stay = 0;  // of the request
  Offset start;
  std::string lost_reason = {};  // as in PartitionPlan
};

// The operator's next step if the topic is not the one that the journal knows.
inline constexpr std::string_view other_topic_step =
    "restore the old topic, or read the new one under another name, or start with an empty journal.directory "
    "and start = \"earliest\"; then restart the host";

// The operator's next step if Kafka returns a corrupt record.
inline constexpr std::string_view damaged_step =
    "make another replica the partition's leader, or delete the records up to the end of that batch "
    "(kafka-delete-records.sh) and set lost_records = \"continue\" in the source; then restart the host";

// Called by a lane. [lane]
using OnIssue = std::function<void(Issue)>;

// A partition is paused while its records that wait for their entities exceed this size.
inline constexpr std::size_t partition_retained_bytes_max = 16 * 1024 * 1024;

// The steps of verifying that the topic still has the last record that the journal knows. If that record is
// missing, it has expired only if its successor exists and it is still missing afterwards: a recreated topic
// may have been shorter at first, and have grown since.
enum class ProofStep : std::uint8_t {
  record,     // read from that record on
  successor,  // it is missing: read from where the shard continues, without running anything
  again,      // the successor exists: read from that record on once more
};

// A partition being read.
struct LanePartition {
  // For a partition that is not assigned to the consumer, because its start is not known.
  static constexpr kafka::PartitionSlot no_slot{0xffff'ffffU};

  LanePartition(PartitionPlan from, kafka::PartitionSlot at, Shard& to)
      : plan(std::move(from)),
        slot(at),
        shard(&to),
        ledger(plan.start),
        position(plan.start),
        confirmed(plan.start) {}

  // Abandons the records in flight, and restarts the ledger at `at`.
  void forget_unfinished(Offset at);
  bool is_assigned() const { return slot != no_slot; }

  PartitionPlan plan;
  kafka::PartitionSlot slot;
  Shard* shard;
  std::uint64_t stay = 0;    // as in Issue
  std::uint64_t origin = 0;  // tags its outputs, so that a delivery report finds its ledger
  OffsetLedger ledger;
  Offset position;                  // the next offset to consume
  Offset asked{-1};                 // the last requested commit; -1: it has to be committed again
  Offset confirmed;                 // the last commit that the group has confirmed
  bool commit_is_out = false;       // the last commit is still in flight
  bool commit_fails = false;        // the last commit failed
  bool is_leaving = false;          // it is about to be released, and is no longer read
  std::optional<Offset> end;        // the end offset, if no record lies between `position` and it
  std::uint32_t source_number = 0;  // for a durable shard: the topic's number in its log
  Offset replayed_up_to{0};         // for a durable shard: its log may cover records below this
  std::optional<RecordMark> proof;  // the record that has yet to be verified in the topic
  ProofStep proof_step = ProofStep::record;
  bool failed = false;               // it is not read
  bool stopped = false;              // it has failed until the host is restarted
  std::optional<Offset> go_on_from;  // where a failed partition resumes once no batch is out
  // The topic was deleted, so the ledger's offsets may belong to another topic, and are not committed.
  bool unsure = false;
  std::optional<Offset> recreated_start;  // the group's start in a recreated topic
  std::optional<Offset> damaged;          // the position whose record arrived corrupt
  std::uint64_t retained_records = 0;     // waiting for their entities
  std::size_t retained_bytes = 0;         // of those records
  std::uint64_t awaited_messages = 0;     // asks and reliable tells for which its records wait
};

class SourceReader {
 public:
  // The maximum size of a batch.
  static constexpr std::size_t batch_records_max = 512;

  struct Batch {
    LanePartition* partition = nullptr;
    std::span<shoal_record> records;  // valid until `release`
  };

  SourceReader(SourcePlan plan, std::unique_ptr<kafka::PartitionReader> consumer, OnIssue on_issue,
               const LaneClock& clock);

  // Assigns partitions, initially or later. The lane gives them their origins. `shard_of` maps a partition to
  // its shard.
  Result<void> assign(std::span<const PartitionPlan> partitions,
                      const std::function<Shard&(Partition)>& shard_of);

  const SourcePlan& plan() const { return plan_; }
  std::vector<std::unique_ptr<LanePartition>>& partitions() { return partitions_; }

  // Returns the next batch, round-robin, or nullopt if no partition has both records and capacity.
  // Requires: the previous batch was released.
  std::optional<Batch> take();
  // Returns the next batch of this partition. Requires: the previous batch was released.
  std::optional<Batch> take_from(LanePartition& partition);
  void release() {
    batch_is_out_ = false;
    consumer_->release();
  }

  // Pause and resume consumption. Records in flight still finish.
  void hold() { held_ = true; }
  void resume() { held_ = false; }

  // Counts finished records of `partition`.
  void finished(LanePartition& partition, RecordEnd end, std::uint64_t records = 1);

  // A partition is released in three steps. First it is no longer read. When its records in flight have
  // finished, its last offset is committed. Then it is removed, and this host never commits for it again. If
  // that last commit failed, records are read again.
  void begin_to_leave(LanePartition& partition);
  bool has_committed(const LanePartition& partition) const;
  // Removes the partition, and returns a plan that continues where it stopped, or needs a start.
  PartitionPlan leave(LanePartition& partition);

  // Asks the control side where the partition begins.
  void ask_for_start(const LanePartition& partition) const;

  // Returns the last consumed records, from `first` on, which have had no turn. Requires: the partition is
  // about to fail.
  void give_back(LanePartition& partition, Offset first, std::size_t records);

  // Stops the partition. Its offset stays before the record that could not be finished.
  void fail(LanePartition& partition, std::string reason);

  // The control side's responses to an Issue. Both ignore a partition that this lane does not have.
  // Resumes at `at`, which is not before the last consumed record. Skipped offsets are counted as lost.
  void go_on(const std::string& topic, Partition partition, Offset at);
  // Called for a recreated topic. Reading stops, and the group's offset is reset to `first`.
  void reset_topic(const std::string& topic, Partition partition, Offset first);

  // Commits the finished records without waiting for the interval.
  void commit_soon(Clock::time_point now);

  // Commits all offsets again, changed or not, because the group may have lost them.
  void commit_again();

  // Serves the consumer's callbacks, starts the commits that are due, and refreshes the counters.
  void tick(Clock::time_point now);

  // Seeks to `at`, the position in the shard's log. Records in flight are abandoned, and outputs are tagged
  // with `origin` from now on. If the log has the fingerprint `last`, nothing runs until the topic has
  // returned the same record; a different record stops the partition with an error. An expired or compacted
  // record is not an error.
  void read_from(LanePartition& partition, Offset at, const std::optional<RecordMark>& last,
                 std::uint64_t origin);

  // Commits all committable offsets, changed or not, and waits for the result. It is the reader's last call.
  // For unchanged offsets it waits only briefly, and ignores a failure.
  Result<void> commit_now(std::chrono::milliseconds timeout);

  std::uint64_t unfinished() const;

 private:
  void report(LanePartition& partition, Issue::Kind kind, std::string reason);
  void tell(const LanePartition& partition, Issue::Kind kind, std::string reason) const;
  void begin_again(LanePartition& partition);
  void skip(LanePartition& partition, Offset to);
  PauseReason pause_reason(const LanePartition& partition) const;
  // Returns the partitions whose `known` offset is behind their committable one.
  std::vector<kafka::CommitPosition> behind(Offset LanePartition::*known) const;
  std::optional<Offset> reached(const LanePartition& partition) const;
  std::optional<Offset> committable(const LanePartition& partition) const;
  void start_commit(Clock::time_point now);
  void handle(const kafka::ConsumerEvent& event);
  LanePartition* find(kafka::PartitionSlot slot);
  LanePartition* find(const std::string& topic, Partition partition);
  void schedule_commit();
  void show_begun(LanePartition& partition);
  void commit_failures(const std::vector<kafka::ConsumerEvent>& events);
  Result<void> unassign(const LanePartition& partition);
  void reassign(LanePartition& partition);
  std::span<shoal_record> after_proof(LanePartition& partition, std::span<shoal_record> taken);

  SourcePlan plan_;
  std::unique_ptr<kafka::PartitionReader> consumer_;
  OnIssue on_issue_;
  const LaneClock clock_;
  std::vector<std::unique_ptr<LanePartition>> partitions_;
  std::vector<shoal_record> records_;
  std::vector<kafka::ConsumerEvent> events_;
  std::size_t next_partition_ = 0;
  std::uint64_t stays_ = 0;
  bool held_;
  bool batch_is_out_ = false;
  std::uint64_t finished_since_commit_ = 0;
  Clock::time_point commit_due_{};
  Clock::time_point commit_again_due_{};
  Clock::time_point commit_not_before_{};  // after a failure
};

}  // namespace shoal::lanes
