#pragma once
// LaneConsumer is the Kafka consumer that one lane uses for one consumer group.

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/kafka/partition_reader.hpp"

namespace shoal::journal {
class KafkaConnections;
}

namespace shoal::kafka {

// Consumes the partitions of one lane's shards through one librdkafka handle with manual assignment. The
// handle never joins the consumer group; GroupMember does that for the sources that need it.
//
// The lane owns the consumer and makes all calls; librdkafka's threads only write to `wake_fd` and the host's
// log. Records point into librdkafka's buffers without a copy, and are valid from `take` until the next
// `release`. librdkafka prefetches up to `prefetch_bytes_max` in total, so the lane applies back-pressure
// without losing records by not calling `take` for a partition. [lane]
class LaneConsumer final : public PartitionReader {
 public:
  struct Options {
    int wake_fd = -1;         // an eventfd, signalled when an empty queue gets something for take() or poll()
    bool names_group = true;  // whether records carry the group's name
    std::string client_id;    // names the handle in the log and at the broker
    std::string commit_note;  // the offset metadata of `commit`
    std::string last_commit_note;  // the offset metadata of `commit_now`
    // This object is notified of unreachable brokers. It may be null.
    std::shared_ptr<journal::KafkaConnections> connections;
    // The memory for the prefetched records of all partitions, including librdkafka's overhead.
    std::size_t prefetch_bytes_max = SIZE_MAX;
    std::size_t partition_count = 1;  // how many partitions are expected to share that memory
    // A partition prefetches less than its share if this is lower. A large batch may still use the share.
    std::size_t queue_bytes_max = SIZE_MAX;
    std::chrono::milliseconds latency{0};  // see FetchPacer
    bool joins = false;  // partitions with the same number are consumed together, in timestamp order
  };

  // Does not wait for a broker. Fails with bad_config if a property of `[kafka.client]` is rejected.
  static Result<std::unique_ptr<LaneConsumer>> create(const config::Kafka& kafka, const std::string& group,
                                                      const Options& options);
  ~LaneConsumer() override;
  LaneConsumer(const LaneConsumer&) = delete;
  LaneConsumer& operator=(const LaneConsumer&) = delete;

  Result<std::vector<PartitionSlot>> assign(std::span<const PartitionStart> starts) override;
  Result<void> unassign(std::span<const PartitionSlot> slots) override;
  std::size_t take(PartitionSlot slot, std::span<shoal_record> records) override;
  Preview peek(PartitionSlot slot) override;
  bool is_suspended(PartitionSlot slot) const override;
  void fetch_from_leader(PartitionSlot slot) override;
  std::int32_t avoided_replica(PartitionSlot slot) const override;
  void release() override;
  bool limit_prefetch() override;
  void set_beat(std::chrono::milliseconds beat) override;
  CommitStart commit(std::span<const CommitPosition> positions) override;
  Result<void> commit_now(std::span<const CommitPosition> positions,
                          std::chrono::milliseconds timeout) override;
  void poll(std::vector<ConsumerEvent>& events) override;
  std::optional<std::int64_t> high_watermark(PartitionSlot slot) const override;

 private:
  struct State;
  explicit LaneConsumer(std::unique_ptr<State> state);
  void check_stalls();

  std::unique_ptr<State> state_;
};

}  // namespace shoal::kafka
