#pragma once
// PartitionReader: the interface through which a lane reads partitions. LaneConsumer implements it, and so do
// in-memory topics in tests.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "shoal/abi/entity.h"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

// Index of an assigned partition within its LaneConsumer: dense, stable while assigned, reused after
// unassign.
using PartitionSlot = StrongId<struct PartitionSlotTag, std::uint32_t>;

// Symbolic start positions, which the broker resolves when fetching starts.
inline constexpr Offset offset_earliest{-2};
inline constexpr Offset offset_latest{-1};

struct PartitionStart {
  std::string topic;
  Partition partition;
  Offset offset;  // explicit, offset_earliest or offset_latest
};

struct CommitPosition {
  PartitionSlot slot;
  Offset next;  // the offset after the last processed record
};

enum class CommitStart {
  started,  // a `committed` or `commit_failed` event for each slot follows
  busy,     // a commit is still in flight: retry after its events
};

struct ConsumerEvent {
  enum class Kind {
    committed,            // slot, offset
    commit_failed,        // slot, offset, message: commit again later
    offset_out_of_range,  // slot, requested offset; the partition is paused until it is reassigned
    topic_gone,           // slot: the topic or partition does not exist; fetching resumes once it does
    damaged,           // slot, message: a record is corrupt; the partition is paused until it is reassigned
    partition_failed,  // slot, message: librdkafka keeps retrying, unless the message says otherwise
    end_reached,       // slot, offset: the end of the log; the offsets since the last record hold no data
    misrouted,         // slot, offset: a record bypassed its partition's queue: reassign at the next offset
    unreachable,       // message: no broker responds; librdkafka keeps retrying
    failed,            // message: an error of the whole handle
  };
  Kind kind = Kind::failed;
  PartitionSlot slot;  // only for the kinds that list it
  Offset offset;       // only for the kinds that list it
  std::string message;
};

// The owning lane makes all calls. Records are views, valid from `take` until the next `release`. [lane]
class PartitionReader {
 public:
  virtual ~PartitionReader() = default;

  // Assigns partitions and returns their slots in the same order. Reading begins at the first offset ≥ the
  // start. Does not wait for a broker. Fails with invalid_argument, and assigns nothing, if a partition is
  // already assigned or an offset is invalid.
  virtual Result<std::vector<PartitionSlot>> assign(std::span<const PartitionStart> starts) = 0;

  // Unassigns partitions. Their prefetched records and unpolled events are dropped; records that were taken
  // stay valid until release().
  virtual Result<void> unassign(std::span<const PartitionSlot> slots) = 0;

  // Fills `records` from one partition in offset order without blocking, and returns the count. Only 0 means
  // that the queue is empty. Errors of the partition become events of the next poll(). Several takes may
  // precede one release().
  virtual std::size_t take(PartitionSlot slot, std::span<shoal_record> records) = 0;

  // Frees all records taken since the last release().
  virtual void release() = 0;

  // Starts an asynchronous offset commit. Only one commit is in flight at a time.
  virtual CommitStart commit(std::span<const CommitPosition> positions) = 0;

  // Commits synchronously, after waiting for a commit in flight. It is meant for shutdown. Errors: deadline
  // if the outcome is unknown; unavailable if the broker rejected the commit or was unreachable.
  virtual Result<void> commit_now(std::span<const CommitPosition> positions,
                                  std::chrono::milliseconds timeout) = 0;

  // Serves callbacks and appends the events since the last call. Call it on every wake-up and at least once a
  // second.
  virtual void poll(std::vector<ConsumerEvent>& events) = 0;

  // The high watermark from the last fetch, without a request; nullopt before the first fetch. It is not
  // updated while the partition is paused.
  virtual std::optional<std::int64_t> high_watermark(PartitionSlot slot) const = 0;
};

}  // namespace shoal::kafka
