#pragma once
// SourceCommands carries out one lane's part of an operator's commands for a source: it reports how far a
// paused source has drained, and moves its partitions to other offsets. [lane]

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "host/engine/context/lane_part.hpp"
#include "host/engine/inputs/lane_sources.hpp"
#include "host/engine/outputs/outflow.hpp"

namespace shoal::engine {

struct PartitionState {
  std::string topic;
  Partition partition;
  ShardId shard;
  std::optional<Offset> position;  // the next offset to read, if it is known
  std::string undrained;           // empty once it is paused, and its records are finished and committed
  std::string unseekable;          // empty if it may seek
  // For this long, receivers may still drop a reprocessed record's messages as duplicates by their request
  // ids.
  std::chrono::seconds deduplicated_for{0};
  bool is_resetting = false;       // the reset of its shard's pipeline has begun
  bool has_lost_position = false;  // it has stopped, because its topic was recreated or its offsets are lost
  // The greatest Kafka timestamp that its shard's log is known to cover, or -1.
  std::int64_t processed_until_ms = -1;
};

struct ShardEpoch {
  ShardId shard;
  std::uint64_t epoch = 0;
};

class SourceCommands : public LanePart {
 public:
  using Done = std::function<void(Result<void>)>;

  SourceCommands(LaneContext& ctx, Outflow& outflow, const LaneSources& sources)
      : ctx_(ctx), outflow_(outflow), sources_(sources) {}

  // Describes the source's partitions on this lane, and starts any offset commit that a drain waits for.
  std::vector<PartitionState> inspect(SourceIndex source) const;
  // Makes the partition continue at `to`. A durable shard calls `done` when its log has committed that. The
  // offset commit follows. Fails with unavailable if the partition is not here or may not seek, and like
  // `check_log`.
  void seek(SourceIndex source, const std::string& topic, Partition number, Offset to,
            const Done& done) const;
  // Fails with unavailable unless the shard is here and running, has no open asks, and all its sources are
  // paused and drained. A non-durable shard then discards its entities without their last turns, and the
  // result is empty. For a durable shard, the result has the ids that the caller must erase, besides those
  // that have only rows, reminders or a state in the state store.
  Result<std::vector<std::string>> begin_reset(TypeNumber type, ShardId number) const;

  // --- The reset of a pipeline (see ../resetting.md). The type must be timed. `done` is called after the
  // shard's next commit, and gets unavailable if the shard is not open here.
  std::vector<ShardEpoch> epochs(TypeNumber type) const;
  // An odd epoch begins a reset, and the next one finishes it. Fails with refused if the shard has a higher
  // epoch, or has not begun that reset.
  void set_epoch(TypeNumber type, const ShardEpoch& next, const Done& done) const;
  // Fails with unavailable while the shard has open asks, or unacknowledged tells to its pipeline.
  void confirm_drained(TypeNumber type, ShardId number, const Done& done) const;

 private:
  PartitionState inspect(SourceReader& reader, const LanePartition& partition) const;

  LaneContext& ctx_;
  Outflow& outflow_;
  const LaneSources& sources_;
};

}  // namespace shoal::engine
