#pragma once
// PartitionReader is the interface through which a lane consumes Kafka partitions. LaneConsumer implements
// the interface, and so do in-memory topics in tests.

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

// A slot is the index of an assigned partition within its reader. Slots are dense, stay the same while the
// partition is assigned, and are reused after `unassign`.
using PartitionSlot = StrongId<struct PartitionSlotTag, std::uint32_t>;

// Symbolic start positions, which the broker resolves when fetching starts.
inline constexpr Offset offset_earliest{-2};
inline constexpr Offset offset_latest{-1};

struct PartitionStart {
  std::string topic;
  Partition partition;
  Offset offset;  // an explicit offset, offset_earliest or offset_latest
};

struct CommitPosition {
  PartitionSlot slot;
  Offset next;  // the offset after the last processed record
};

enum class CommitStart {
  started,  // a `committed` or `commit_failed` event for each slot follows
  busy,     // another commit is still in flight, so retry after that commit's events
};

struct ConsumerEvent {
  enum class Kind {
    committed,      // an offset commit succeeded (sets slot, offset)
    commit_failed,  // an offset commit failed; commit again later (sets slot, offset, message)
    // The requested offset does not exist. The partition is paused until it is reassigned (sets slot,
    // offset).
    offset_out_of_range,
    topic_gone,  // the topic or partition does not exist; fetching resumes once it does (sets slot)
    damaged,     // a record is corrupt; the partition is paused until reassigned (sets slot, message)
    // An error of one partition. librdkafka keeps retrying, unless the message says otherwise (sets slot,
    // message).
    partition_failed,
    // The end of the partition was reached. The offsets since the last record hold no data (sets slot,
    // offset).
    end_reached,
    // A record bypassed its partition's queue. Reassign the partition at the next offset (sets slot, offset).
    misrouted,
    unreachable,  // no broker responds; librdkafka keeps retrying (sets message)
    failed,       // an error of the whole consumer (sets message)
  };
  Kind kind = Kind::failed;
  PartitionSlot slot;  // valid only for the kinds that set it
  Offset offset;       // valid only for the kinds that set it
  std::string message;
};

// What `take` would return next from a partition.
struct Preview {
  // The timestamps of the next records, or -1 for a record that has none. More records may follow.
  std::span<const std::int64_t> timestamps_ms{};
  // True if there are no records because the partition had no lag at the last fetch. Records of open
  // transactions are not lag.
  bool is_at_end = false;
  bool has_unreadable = false;  // records follow that end, but an open transaction withholds them
};

// The owning lane makes all calls. Records do not own their bytes, and are valid from `take` until the next
// `release`. [lane]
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

  // Fills `records` from one partition in offset order without blocking, and returns the count. Only a count
  // of 0 means that the partition's queue is empty. Errors of the partition become events of the next poll().
  // Several calls of `take` may precede one release().
  virtual std::size_t take(PartitionSlot slot, std::span<shoal_record> records) = 0;

  // Looks at the partition's next records without consuming them. The result is valid, and `take` is sure to
  // return these records, until the next other call for this slot or of `limit_prefetch`.
  virtual Preview peek(PartitionSlot) { return {}; }
  // Whether the partition waits for memory. `take` and `peek` then return nothing, and ask for its
  // resumption.
  virtual bool is_suspended(PartitionSlot) const { return false; }

  // Called when the partition's leader has records that have not arrived for some seconds. If the reader
  // prefers a replica in its zone, it fetches from the leader for a while. No record is skipped or repeated.
  virtual void fetch_from_leader(PartitionSlot) {}
  // The id of the broker that has failed to deliver what the leader has delivered since, or -1.
  virtual std::int32_t avoided_replica(PartitionSlot) const { return -1; }

  // Frees all records taken since the last release().
  virtual void release() = 0;

  // Keeps the prefetched records within their memory. Call it after every batch and wake-up, also under
  // back-pressure. Returns true if a partition waits for memory, so that another call must follow soon.
  virtual bool limit_prefetch() { return false; }
  // Sets how long a light flow of records may gather at the brokers, from the next `poll` on.
  virtual void set_beat(std::chrono::milliseconds) {}

  // Starts an asynchronous offset commit. Only one commit is in flight at a time.
  virtual CommitStart commit(std::span<const CommitPosition> positions) = 0;

  // Commits synchronously, after waiting for any commit in flight. This function is meant for shutdown.
  // Errors: deadline if the outcome is unknown; unavailable if the broker rejected the commit or was
  // unreachable.
  virtual Result<void> commit_now(std::span<const CommitPosition> positions,
                                  std::chrono::milliseconds timeout) = 0;

  // Serves callbacks and appends the events since the last call. Call it on every wake-up and at least once a
  // second.
  virtual void poll(std::vector<ConsumerEvent>& events) = 0;

  // Returns the high watermark from the last fetch, without a request, or nullopt before the first fetch. The
  // value is not updated while the partition is paused.
  virtual std::optional<std::int64_t> high_watermark(PartitionSlot slot) const = 0;
};

}  // namespace shoal::kafka
