#pragma once
// TopicRetention predicts whether Kafka would delete a record of a sink's topic as soon as it is written.
//
// Kafka deletes a partition's segments from the front, and stops at the first one that has a timestamp within
// the retention. An old record therefore survives behind a recent one in the same partition. The lanes note
// the recent records that they emit, and sources::RetentionWatch those that the topic has. [any-thread]

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <utility>

#include "host/kafka/partitioner.hpp"
#include "shoal/base/bytes.hpp"
#include "shoal/base/ids.hpp"

namespace shoal::engine {

// Converts between an emit's event time and the timestamp that makes OutputSender hold the emit. Only a shard
// without a log uses it, so it is never stored.
constexpr std::int64_t held_timestamp(std::int64_t timestamp_ms) { return -2 - timestamp_ms; }
constexpr bool is_held_timestamp(std::int64_t timestamp_ms) { return timestamp_ms < -1; }

class TopicRetention {
 public:
  // Kafka's default, which applies until `set` is called.
  static constexpr std::chrono::milliseconds assumed = std::chrono::days(7);

  struct Record {
    shoal_bytes key;
    std::int64_t timestamp_ms;
  };

  // `retention` is nullopt if the topic deletes no record for its timestamp. Requires: `partition_count` > 0.
  void set(std::optional<std::chrono::milliseconds> retention, std::uint32_t partition_count) {
    partition_count_.store(partition_count, std::memory_order_relaxed);
    retention_ms_.store(retention ? retention->count() : unlimited, std::memory_order_relaxed);
  }
  // Notes that the partition has a record with at least this timestamp.
  void note(Partition partition, std::int64_t timestamp_ms) {
    raise(newest_of(static_cast<std::uint32_t>(partition.value)), timestamp_ms);
    raise(newest_ms_, timestamp_ms);
  }

  // Notes a record that is about to be sent. Returns false if it is old, and no recent record protects it.
  bool admit(const Record& record, std::int64_t now_ms) {
    const std::int64_t retention_ms = retention_ms_.load(std::memory_order_relaxed);
    if (retention_ms == unlimited) return true;
    // Records without a key spread over all partitions.
    std::atomic<std::int64_t>& newest_ms =
        is_null(record.key)
            ? newest_ms_
            : newest_of(kafka::partition_of(record.key, partition_count_.load(std::memory_order_relaxed)));
    const std::int64_t kept_from_ms = now_ms - retention_ms;
    if (record.timestamp_ms < kept_from_ms) return newest_ms.load(std::memory_order_relaxed) >= kept_from_ms;
    raise(newest_ms, record.timestamp_ms);
    return true;
  }

  void note_hold() { has_held_.store(true, std::memory_order_relaxed); }
  // Returns whether an emit has been held since the previous call.
  bool take_hold() { return has_held_.exchange(false, std::memory_order_relaxed); }

  // The emits that no input waits for, so that nothing else reports them.
  struct Untracked {
    std::size_t held = 0;
    std::uint64_t given_up = 0;  // sent despite the retention, since none was held
  };
  void show_untracked(LaneIndex lane, std::size_t held) {
    const std::lock_guard lock(mutex_);
    untracked_.held = untracked_.held - std::exchange(held_by_lane_[lane], held) + held;
    if (untracked_.held == 0) untracked_.given_up = 0;
  }
  // Returns true for the first one that `Untracked` counts.
  bool note_given_up() {
    const std::lock_guard lock(mutex_);
    return untracked_.given_up++ == 0;
  }
  Untracked untracked() const {
    const std::lock_guard lock(mutex_);
    return untracked_;
  }

 private:
  static constexpr std::int64_t unlimited = -1;
  static constexpr std::int64_t resolution_ms = 100;  // so that lanes rarely write to a shared cache line

  // If two threads race, the older time may win until the next record.
  static void raise(std::atomic<std::int64_t>& newest_ms, std::int64_t timestamp_ms) {
    if (timestamp_ms - resolution_ms > newest_ms.load(std::memory_order_relaxed))
      newest_ms.store(timestamp_ms, std::memory_order_relaxed);
  }
  std::atomic<std::int64_t>& newest_of(std::uint32_t partition) {
    return partitions_ms_[partition % partitions_ms_.size()];
  }

  std::atomic<std::int64_t> retention_ms_{assumed.count()};
  std::atomic<std::uint32_t> partition_count_{1};
  std::atomic<bool> has_held_{false};
  std::atomic<std::int64_t> newest_ms_{0};
  std::array<std::atomic<std::int64_t>, 4096> partitions_ms_{};  // further partitions share these entries
  mutable std::mutex mutex_;                                     // guards the following members
  std::map<LaneIndex, std::size_t> held_by_lane_;
  Untracked untracked_;
};

}  // namespace shoal::engine
