#pragma once
// SourceReader: one source as one lane has it: its consumer handle, its partitions with their ledgers, and
// the commit batcher.
//
// Owned by the lane and used only there. Partitions are taken from in turn; one that is full (its ledger's
// window has reached the bound) or has failed is held by not taking from it, and nothing of it is lost.
// Commits cover only what the ledger says is committable.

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

// A source as the control side decided it for one lane.
struct SourcePlan {
  SourceIndex source;
  std::string name;
  std::string group;
  TypeNumber type;
  MessageNumber message;
  bool commits = true;           // else the group gets nothing
  std::string commit_note;       // that others see beside the group's offsets,
  std::string last_commit_note;  // and when the lane has ended
  bool holds_misplaced = true;   // records whose keys belong elsewhere; else they become dead letters
  bool is_held = false;          // nothing is taken before `resume`
  bool follows_shards = false;   // its partitions come from other hosts and go there, with their shards
  std::chrono::milliseconds commit_interval{1'000};
  // Offsets are committed again so often, changed or not: Kafka forgets those of groups without members that
  // nobody has committed for `offsets.retention.minutes`.
  std::chrono::milliseconds commit_again_interval{std::chrono::hours(1)};
  std::uint64_t commit_records = 100'000;
  std::uint64_t in_flight_records_max = 100'000;
  std::shared_ptr<journal::KafkaConnections> connections;  // that the lane's consumer tells of; may be null
  std::vector<PartitionPlan> partitions;  // for a source that is read already: those that are new
};

// A partition stands still, or something about it fails again and again.
struct Issue {
  enum class Kind {
    stopped,        // until the operator has acted and the host is restarted
    offset_gone,    // its next offset is not in the topic: `go_on` or nothing follows
    topic_gone,     // its topic does not exist: `go_on` or `reset_topic` follows when it is there again
    fetch_failed,   // it is tried again
    commit_failed,  // of its offset; it is tried again
    committed,      // after that: it has succeeded
    start_wanted,   // it has come with its shard, and nothing here knows its start: a `FoundStart` follows
    left,           // with its shard, and its troubles with it; `next` is where it has ended, or -1
  };
  Kind kind = Kind::stopped;
  SourceIndex source;
  std::string topic;
  Partition partition;
  Offset next;  // that is to be read
  std::string reason;
  std::uint64_t stay = 0;  // tells this time that the partition is here from earlier ones
};

// The answer to `start_wanted`.
struct FoundStart {
  SourceIndex source;
  std::uint64_t stay = 0;  // of the question
  Offset start;
  std::string lost_reason = {};  // as in PartitionPlan
};

// The operator's next step where the topic is not the one that the journal knows.
inline constexpr std::string_view other_topic_step =
    "restore the old topic, or read the new one under another name, or start with an empty journal.directory "
    "and start = \"earliest\"; then restart the host";

// The operator's next step where Kafka can't give a record as it was written.
inline constexpr std::string_view damaged_step =
    "make another replica the partition's leader, or delete the records up to the end of that batch "
    "(kafka-delete-records.sh) and set lost_records = \"continue\" in the source; then restart the host";

// Called by a lane. [lane]
using OnIssue = std::function<void(Issue)>;

// A partition is held while its records that wait for their entities take so much.
inline constexpr std::size_t partition_retained_bytes_max = 16 * 1024 * 1024;

// How far the topic has shown that it still has the record it is known by. Where that one is gone, it has
// expired only if what follows it is there and it still is not: a topic that was made anew may have been
// shorter, and grown since.
enum class ProofStep : std::uint8_t {
  record,     // read from the record on
  successor,  // it is not there: read from where the shard goes on, but nothing is run
  again,      // what follows is there: read from the record on once more
};

// A partition being read.
struct LanePartition {
  // Of a partition that the consumer does not have, since its start is not known.
  static constexpr kafka::PartitionSlot no_slot{0xffff'ffffU};

  LanePartition(PartitionPlan from, kafka::PartitionSlot at, Shard& to)
      : plan(std::move(from)),
        slot(at),
        shard(&to),
        ledger(plan.start),
        position(plan.start),
        confirmed(plan.start) {}

  // Records that were taken finish no more, and are not in flight: the ledger begins anew at `at`.
  void forget_unfinished(Offset at);
  bool is_assigned() const { return slot != no_slot; }

  PartitionPlan plan;
  kafka::PartitionSlot slot;
  Shard* shard;
  std::uint64_t stay = 0;    // as in Trouble
  std::uint64_t origin = 0;  // labels outputs, so that a report finds its ledger
  OffsetLedger ledger;
  Offset position;                  // next to take
  Offset asked{-1};                 // what the last commit asked for; -1: it has to be committed again
  Offset confirmed;                 // what the group is known to have
  bool commit_is_out = false;       // nobody knows yet what came of the last one
  bool commit_fails = false;        // the last one did
  bool is_leaving = false;          // it is about to be given back: nothing is taken
  std::optional<Offset> end;        // of its log, where no record is between `position` and that
  std::uint32_t source_number = 0;  // of a durable shard: the topic, as its log names it
  Offset replayed_up_to{0};         // of a durable shard: its log may hold records before it
  std::optional<RecordMark> proof;  // the topic has yet to show that it still has this record
  ProofStep proof_step = ProofStep::record;
  bool failed = false;               // nothing is taken
  bool stopped = false;              // failed, until the host is restarted
  std::optional<Offset> go_on_from;  // failed, until no batch is out: where it goes on
  // The topic is gone, so that the ledger's offsets may be another topic's: they are not committed.
  bool unsure = false;
  std::optional<Offset> recreated_start;  // its topic has other records: where the group begins in it
  std::optional<Offset> damaged;          // the position whose record came damaged
  std::uint64_t retained_records = 0;     // that wait for their entity
  std::size_t retained_bytes = 0;         // of those
  std::uint64_t awaited_messages = 0;     // asks and reliable tells for which its records wait
};

class SourceReader {
 public:
  // Records of one take.
  static constexpr std::size_t batch_records_max = 512;

  struct Batch {
    LanePartition* partition = nullptr;
    std::span<shoal_record> records;  // valid until `release`
  };

  SourceReader(SourcePlan plan, std::unique_ptr<kafka::PartitionReader> consumer, OnIssue on_issue,
               const LaneClock& clock);

  // Takes partitions on, at first or later; the lane gives them their origins. `shard_of` gives the
  // shard of a partition.
  Result<void> assign(std::span<const PartitionPlan> partitions,
                      const std::function<Shard&(Partition)>& shard_of);

  const SourcePlan& plan() const { return plan_; }
  std::vector<std::unique_ptr<LanePartition>>& partitions() { return partitions_; }

  // The next batch in turn, or none when no partition has records and room. Requires: the batch before was
  // released.
  std::optional<Batch> take();
  // The next batch of this partition. Requires: as before.
  std::optional<Batch> take_from(LanePartition& partition);
  void release() {
    batch_is_out_ = false;
    consumer_->release();
  }

  // Between the two nothing is taken; what was taken finishes.
  void hold() { held_ = true; }
  void resume() { held_ = false; }

  // So many records of `partition` have finished: counts them.
  void finished(LanePartition& partition, RecordEnd end, std::uint64_t records = 1);

  // A partition is given back in three steps: no more of it is taken; once what was taken has finished, the
  // group gets its last offset; then it goes, and nothing is ever committed for it here. Where the group has
  // not got that offset, records are read again.
  void begin_to_leave(LanePartition& partition);
  bool has_committed(const LanePartition& partition) const;
  // Gives the partition's plan, which begins where its reading goes on, or needs a start.
  PartitionPlan leave(LanePartition& partition);

  // Asks the control side where the partition begins.
  void ask_for_start(const LanePartition& partition) const;

  // The last records that were taken, from `first` on, are none that were: they have had no turn. Requires:
  // the partition fails now.
  void give_back(LanePartition& partition, Offset first, std::size_t records);

  // The partition stands still from now on; its offset stays before the record that could not be finished.
  void fail(LanePartition& partition, std::string reason);

  // Answers to a trouble, from those who decide. A partition that is not this lane's is none of these calls'
  // business.
  // Reads on at `at`, which is not before what was taken last; offsets passed over are lost.
  void go_on(const std::string& topic, Partition partition, Offset at);
  // The topic is another one than before: nothing more is read, and the group begins at `first` of it.
  void reset_topic(const std::string& topic, Partition partition, Offset first);

  // What has finished is committed now.
  void commit_soon(Clock::time_point now);

  // The group may have lost what was committed: all is committed again, changed or not.
  void commit_again();

  // Serves the handle's callbacks, starts commits that are due and refreshes the counters.
  void tick(Clock::time_point now);

  // Takes the partition's records from `at` on, whatever was taken before: its shard's log says how far it
  // has come. What was taken is forgotten; outputs are labelled with `origin` from now on. Where the log
  // knows a record, nothing is taken before the topic has shown that it has the same one there; with another
  // one the partition stands still by name. A record that has expired or was compacted shows nothing.
  void read_from(LanePartition& partition, Offset at, const std::optional<RecordMark>& last,
                 std::uint64_t origin);

  // Commits all that is committable, changed or not, and waits for it: the reader's last act. What has not
  // changed is worth a moment only, and no error.
  Result<void> commit_now(std::chrono::milliseconds timeout);

  std::uint64_t unfinished() const;

 private:
  void report(LanePartition& partition, Issue::Kind kind, std::string reason);
  void tell(const LanePartition& partition, Issue::Kind kind, std::string reason) const;
  void begin_again(LanePartition& partition);
  void skip(LanePartition& partition, Offset to);
  PauseReason pause_reason(const LanePartition& partition) const;
  // Where `known` of a partition is behind what may be committed.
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
