#pragma once
// FetchPacer decides how long a broker may hold a consumer's fetch:
// - An idle consumer polls rarely, and gets its next record at once.
// - A steady flow is gathered by the broker for `latency`, unless a response is full earlier. A light one is
//   gathered for the beat, which is longer while nobody waits for the records.
// - In a backlog, the wait is short. A fetch omits the partitions whose queues are full, and they are not
//   refilled until it returns. New assignments also wait for the fetch in flight.
//
// The class reads no clock. Only this folder uses it. [lane]

#include <chrono>
#include <cstddef>
#include <optional>
#include <vector>

#include "host/kafka/partition_reader.hpp"

namespace shoal::kafka {

// librdkafka's fetch.wait.max.ms and fetch.min.bytes.
struct FetchWait {
  bool operator==(const FetchWait&) const = default;

  std::chrono::milliseconds time{};
  std::size_t bytes_min = 1;
};

class FetchPacer {
 public:
  using TimePoint = std::chrono::steady_clock::time_point;

  // `queue_bytes` is the memory for one partition, as for journal::fetch_queue_settings.
  FetchPacer(std::chrono::milliseconds latency, std::size_t queue_bytes)
      : latency_(latency), beat_(latency), queue_bytes_(queue_bytes) {}

  void set_beat(std::chrono::milliseconds beat) { beat_ = beat; }
  void assigned(TimePoint now);
  // `bytes` is the memory that the records took in the partition's queue.
  void taken(PartitionSlot slot, std::size_t bytes, TimePoint now);
  FetchWait wait(TimePoint now) const;

 private:
  std::chrono::milliseconds latency_;
  std::chrono::milliseconds beat_;
  std::size_t queue_bytes_;
  std::vector<std::size_t> period_bytes_;  // what each slot has delivered since `period_began_`
  TimePoint period_began_;
  std::optional<TimePoint> last_taken_;
  TimePoint flows_until_;
  TimePoint heavy_until_;
  TimePoint hurries_until_;
};

}  // namespace shoal::kafka
