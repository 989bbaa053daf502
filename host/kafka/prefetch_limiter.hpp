#pragma once
// PrefetchLimiter keeps the prefetched records of all partitions of one consumer within a budget.
//
// librdkafka limits each partition's queue, which normally suffices. But a queue always accepts a whole
// batch, however large it is after decompression, and a consumer may get more partitions than expected. The
// partitions then take turns: some are *suspended*, which drops their queues and stops their fetches, and are
// later resumed at their first unread offset.
//
// The class only decides. It does no I/O and reads no clock. [lane]

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "host/kafka/partition_reader.hpp"

namespace shoal::kafka {

class PrefetchLimiter {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;
  struct Backlog {
    std::size_t queued = 0;  // messages
    bool is_behind = false;  // fetching has not reached the partition's end since it started
    // The messages' total size. If it is unknown, it is estimated from the mean size of recent records.
    std::optional<std::size_t> payload_bytes{};
  };
  // Is called only for partitions that are not suspended.
  using ReadBacklog = std::function<Backlog(PartitionSlot)>;

  struct Decision {
    std::vector<PartitionSlot> suspend;
    std::optional<PartitionSlot> resume;
  };

  explicit PrefetchLimiter(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  // Partitions with the same `join` make progress only together. So resuming one of them never suspends
  // another.
  void add(PartitionSlot slot, std::optional<Partition> join = {});
  void remove(PartitionSlot slot);
  bool is_suspended(PartitionSlot slot) const { return queues_[slot.value].is_suspended; }
  // Whether the lane has asked for the records of a partition that is suspended.
  bool has_waiting() const { return wanted_count_ > 0; }

  // Notes that the lane has asked for the partition's records, and has received these, which may be none.
  void taken(PartitionSlot slot, std::span<const shoal_record> records);

  // The caller must carry out the decision. Frequent calls are cheap.
  Decision check(TimePoint now, const ReadBacklog& backlog_of);

 private:
  struct Queue {
    bool is_suspended = false;
    bool is_wanted = false;        // the lane has asked for records since the suspension
    bool is_behind = false;        // at the last check
    bool takes_turns = false;      // it has been suspended before
    std::size_t record_bytes = 0;  // the mean size of the records that were taken last
    std::size_t bytes = 0;         // the estimated memory at the last check
    std::uint64_t read_at = 0;     // `taken_bytes_` when the queue was last read or empty
    std::optional<Partition> join{};
  };

  std::size_t measure(const ReadBacklog& backlog_of);
  std::optional<PartitionSlot> next_to_resume(TimePoint now, std::size_t total_bytes) const;
  void toggle(PartitionSlot slot);

  std::size_t bytes_max_;
  std::vector<Queue> queues_;         // indexed by slot
  std::vector<PartitionSlot> order_;  // by the time of the last suspension or resumption, oldest first
  std::uint64_t taken_bytes_ = 0;     // the keys and values of all records so far
  std::size_t record_bytes_ = 0;      // the estimate for partitions that have not been read yet
  std::size_t batch_bytes_ = 0;       // the queue that was last dropped as excess
  std::int64_t wanted_count_ = 0;
  TimePoint checked_at_{};
  TimePoint resumed_at_{};
  std::optional<Partition> resumed_join_;
};

}  // namespace shoal::kafka
