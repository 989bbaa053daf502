#pragma once
// ForwardMerge decides in which order a shard runs its forwarded records, and how far it may read its own
// partitions. The next record is the oldest at the front of the queues, unless a partition that has nothing
// in them may have an older one. ../forwarding.md has the rules, and says why they cannot deadlock.
//
// One lane owns and uses the object. It keeps nothing between calls but its buffers.

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "host/engine/inputs/lane_frontiers.hpp"

namespace shoal::engine {

class ForwardMerge {
 public:
  using Queue = ForwardQueues::Queue;
  struct Pick {
    Queue* queue = nullptr;
    const Envelope* tell = nullptr;
    const MergedPartition* partition = nullptr;  // null if the record's source is gone
  };

  explicit ForwardMerge(const LaneFrontiers& frontiers) : frontiers_(frontiers) {}

  // Returns the next records of the shard's queues, and notes in the queues which of them wait. The result is
  // valid until the next call, or until a record is queued. `wall_ms` is the Unix time.
  std::span<const Pick> choose(const TypeFrontiers& type, Shard& shard, std::int64_t wall_ms);
  // Sets PartitionOrder::until_ms in those of the shard's partitions that do not read ahead.
  void limit_reading(const TypeFrontiers& type, Shard& shard);

 private:
  enum class Purpose : std::uint8_t { choosing, reading };
  struct Limit {
    std::int64_t until_ms = admits_all;
    const MergedPartition* cause = nullptr;  // null while the type's sources start

    void lower(const Limit& other) {
      if (other.until_ms < until_ms) *this = other;
    }
  };
  struct TopicLimits {
    Limit all{};
    // These two apply only to the records of other shards' partitions, and the second not to future ones.
    Limit readable{};
    Limit probed{};
  };
  struct Cursor {
    std::int64_t timestamp_ms = 0;
    std::size_t rank = 0;   // breaks ties
    std::size_t group = 0;  // the queues of one group are merged
    std::size_t at = 0;     // see Queue::at
    Pick pick{};
  };

  void begin(const TypeFrontiers& type, Shard& shard, Purpose purpose);
  void read(Cursor& cursor) const;
  std::size_t& queued_of(const MergedPartition& partition);
  void await(const MergedPartition& partition);
  void await_own(const MergedPartition& partition);
  void await_confirmation(const MergedPartition& partition, const Unread& unread);
  Limit& scope_of(const MergedPartition& partition);
  Limit held_limit_of(const MergedPartition& partition) const;
  Limit limit_of(const Cursor& cursor) const;
  void hold(const Cursor& cursor, const Limit& limit);
  void merge(std::span<Cursor> cursors, std::size_t picks_max);

  const LaneFrontiers& frontiers_;
  // The remaining members describe the current call.
  const TypeFrontiers* type_ = nullptr;
  Shard* shard_ = nullptr;
  Purpose purpose_ = Purpose::choosing;
  std::int64_t wall_ms_ = 0;
  Limit common_;
  Limit paused_;  // applies to the paused sources, so that they can be resumed together
  std::vector<TopicLimits> topics_;
  std::vector<std::size_t> queued_;  // for each partition, how many queues continue with a record of it
  std::vector<Cursor> cursors_;
  std::vector<Pick> picks_;
  std::size_t turn_ = 0;  // rotates the groups
};

}  // namespace shoal::engine
