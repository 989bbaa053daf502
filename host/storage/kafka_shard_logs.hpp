#pragma once
// KafkaShardLogs is the ShardLogs of a journal in Kafka. It creates one client for each lane, and monitors
// the journal's topics. [control]

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/storage/journal_memory.hpp"
#include "host/storage/shard_logs.hpp"
#include "journal/kafka/kafka_topic_monitor.hpp"

namespace shoal::control {

// The journal's client options, derived from the host's Kafka settings.
journal::KafkaClientOptions journal_client(const config::Config& config);
// Reads the journal's catalog. `admin` must outlive the result.
Result<JournalMemory::Found> find_topics(const journal::KafkaClientOptions& client,
                                         journal::KafkaAdmin& admin, std::chrono::milliseconds timeout);

class JournalClaim;

class KafkaShardLogs final : public ShardLogs {
 public:
  // `owner` is a random id for this run of the host. The call does not wait for a broker. It fails with
  // `bad_config` if librdkafka rejects a property. Requires: `[kafka.client]` has been validated.
  // `memory` is as for `Journal::open_shard_logs`, or null for a command.
  static Result<std::unique_ptr<KafkaShardLogs>> create(const config::Config& config, std::uint64_t owner,
                                                        const config::MemoryBudget& budget,
                                                        JournalMemory* memory = nullptr);
  ~KafkaShardLogs() override;

  Result<void> give(engine::Lane& lane) override;
  Result<void> start(const config::Config& config) override;
  void begin_claim() override;
  bool has_claim() const override;
  Result<void> check_claim() const override;
  void release_claim() override;
  void stop() override;
  // The id of the coordinator's topic. Never fails. [any-thread]
  Result<std::optional<journal::JournalId>> identity() const override { return coordinator_id(); }
  // [any-thread]
  Result<journal::LogAccess> coordinator_log(std::function<void()> wake) override;
  // Their first use creates or validates the topic. `hold_shards` also holds their writers.
  std::unique_ptr<ApplicationLogs> application_logs() override;
  // [any-thread]
  Result<void> open_type(const TypeLog& log, std::uint32_t shards) override;
  JournalHealth health() const override;
  std::int64_t silence_ms() const override { return monitor_->silence().count(); }
  std::uint64_t foreign_records() const override { return foreign_records_->load(std::memory_order_relaxed); }

  // The part of `start` that begins to create or validate the topic of the cluster's coordinator.
  void open_coordinator_topic(const std::string& host);
  // Keeps the shards from claiming their logs, until `why` is empty. [any-thread]
  void hold_shards(std::string why);
  // Describes the topics that are missing or misconfigured. The result is empty if there are none.
  // [any-thread]
  std::string issue() const;

 private:
  KafkaShardLogs(journal::KafkaClientOptions client, std::uint64_t owner, const config::MemoryBudget& budget,
                 std::shared_ptr<journal::KafkaTopicMonitor> monitor);
  Result<std::unique_ptr<journal::LaneLog>> make_log(std::function<void()> wake, journal::LogMemory* memory);
  void add_internal_topic(const std::string& type, std::uint32_t shards);
  std::optional<journal::JournalId> coordinator_id() const;

  journal::KafkaClientOptions client_;
  std::uint64_t owner_;
  config::MemoryBudget budget_;
  journal::LogMemory* memory_ = nullptr;
  std::string host_;
  std::vector<std::function<void()>> lane_wakers_;
  const std::shared_ptr<std::atomic<bool>> holds_shards_ = std::make_shared<std::atomic<bool>>(false);
  mutable std::mutex mutex_;  // guards `hold_reason_`
  std::string hold_reason_;
  std::shared_ptr<journal::KafkaTopicMonitor> monitor_;  // shared with the lanes
  std::string topic_names_;                              // all topics of the journal, for messages
  std::shared_ptr<std::atomic<std::uint64_t>> foreign_records_ =
      std::make_shared<std::atomic<std::uint64_t>>(0);
  std::unique_ptr<JournalClaim> claim_;  // only on a standalone host
};

}  // namespace shoal::control
