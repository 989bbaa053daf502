#pragma once
// RecordRun delivers consumed Kafka records to entities. It takes a batch of records from one partition, runs
// the entities' handlers, sends their outputs, and updates the partition's OffsetLedger. SourceReader::tick
// then commits the offsets. The batch of a join has the records of all its partitions, in timestamp order.
//
// One lane owns and uses the object.

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "host/engine/inputs/forward_sender.hpp"
#include "host/engine/inputs/lane_sources.hpp"
#include "host/engine/inputs/lookahead.hpp"
#include "host/engine/inputs/preparation_run.hpp"
#include "host/engine/outputs/outflow.hpp"

namespace shoal::engine {

class RecordRun {
 public:
  RecordRun(LaneContext& ctx, Outflow& outflow, LaneSources& sources)
      : ctx_(ctx), outflow_(outflow), sources_(sources), hashes_(SourceReader::batch_records_max) {}

  // Runs the next batch, or the rest of a paused batch. Returns false if there is no batch, or if
  // back-pressure forbids running one.
  bool run();
  void tick() { preparations_.tick(sources_); }
  // Returns the shard whose batch is paused by back-pressure or by the end of its time slice, or null.
  const Shard* paused() const { return running_ ? &running_->partition->shard() : nullptr; }
  // Returns the timestamp of that batch's next record, if the batch may have more of the partition's.
  std::optional<std::int64_t> next_timestamp_ms(const LanePartition& partition) const;
  // Abandons the paused batch if it belongs to this shard. The batch's unprocessed records will be consumed
  // again.
  void abandon(const Shard& shard);

  // Prepares the turn of a record that was queued at its entity. Returns false if the record's partition has
  // been released, in which case the partition's new owner consumes the record again.
  bool resume(const Shard& shard, const Input& input);
  // Called after each attempt to run such a record.
  void settle(Shard& shard, const Input& input, const TurnResult& result);

 private:
  struct Running {
    SourceReader* reader;
    LanePartition* partition;
    std::span<shoal_record> records;
    std::size_t next;
    std::int64_t taken_ns;
    bool has_crashing;  // the batch may have a record that is refused because it has crashed a host
    // The message type of the batch's records. The pointer is invalid while the batch is paused.
    const modules::MessageType* message = nullptr;
    // In the batch of a join, `reader`, `partition`, `has_crashing` and `message` follow the current record.
    ShardJoins::Batch joined{};
    bool watches_order = false;  // see OrderWatch

    bool is_joined() const { return !joined.inputs.empty(); }
  };

  bool take_batch();
  void begin_batch(SourceReader& reader, const SourceReader::Batch& batch);
  void begin_batch(const ShardJoins::Batch& batch);
  bool take_more(SourceReader& reader, LanePartition& partition);
  bool select_input(std::size_t index);
  void end_batch();
  void set_source(const LanePartition& partition);
  bool run_batch();
  bool nobody_waits() const;
  void note_plain_tells(Shard& shard) {
    if (ctx_.turn.take_plain_tells()) shard.flags().sends_plain_tells = true;
  }
  void run_record(LanePartition& partition, shoal_record& record, Heading heading);
  TurnResult deliver(LanePartition& partition, const shoal_record& record, const Heading& heading,
                     std::uint64_t tag);
  void accept(LanePartition& partition, const shoal_record& record, TurnResult result);
  void add_to_ledger(LanePartition& partition, const shoal_record& record, std::uint32_t holds,
                     RecordEnd end);
  void skip_replayed(shoal_record& record);
  bool prepare(shoal_record& record, Heading& heading, std::uint64_t tag, TurnResult& result);
  TurnResult judge_time(shoal_record& record, std::uint64_t tag, const TurnResult& prepared);
  bool forward(const shoal_record& record, std::uint64_t hash);
  void reject(const shoal_record& record, std::uint64_t hash, TurnResult result);
  void wait_before(const shoal_record& record, std::string_view why);
  void rewind_batch();
  std::size_t cut_batch();
  void rewind_before(const shoal_record& record);
  void stop_before(const shoal_record& record, std::string why);
  Input input_of(const shoal_record& record, std::uint64_t tag) const;
  TurnResult refuse(const shoal_record& record, std::uint64_t tag, DeadLetterReason reason,
                    std::string_view why);

  LaneContext& ctx_;
  Outflow& outflow_;
  LaneSources& sources_;
  PreparationRun preparations_{ctx_};
  ForwardSender forwards_{ctx_, sources_};
  std::size_t next_reader_ = 0;
  std::optional<Running> running_;
  std::vector<std::uint64_t> hashes_;                         // the hashes of the batch's keys
  std::vector<const modules::MessageType*> joined_messages_;  // by input; invalid while the batch is paused
};

}  // namespace shoal::engine
