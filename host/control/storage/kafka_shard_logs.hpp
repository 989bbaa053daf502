#pragma once
// KafkaShardLogs: the logs of a host's durable shards in Kafka: a client of each lane, and the topics of the
// types. [control]

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "host/config/config.hpp"
#include "host/lanes/lane.hpp"
#include "journal/kafka/kafka_topic_monitor.hpp"

namespace shoal::control {

// How the journal reaches Kafka, which is how the host does.
journal::KafkaClientOptions journal_client(const config::Config& config);

class KafkaShardLogs {
 public:
  // `owner` is drawn anew at each start of the host. Does not wait for a broker. bad_config: librdkafka
  // refuses a key or a value. Requires: the keys of `[kafka.client]` have been checked.
  static Result<std::unique_ptr<KafkaShardLogs>> create(const config::Config& config, std::uint64_t owner);
  // Nothing is woken any more. Requires: called before the lanes go.
  ~KafkaShardLogs();

  // Gives a lane its logs. Requires: the lane has not been started, and no type is opened.
  Result<void> give(lanes::Lane& lane);
  // Makes or checks the coordinator's topic from now on. Requires: all lanes have their logs.
  void open_coordinator_topic(const std::string& host);
  // The id of the coordinator's topic, which identifies the journal of a cluster. None: the topic is not
  // ready.
  std::optional<journal::JournalId> identity() const;
  // A log for `host_sharding::CoordinatorLog`. Any thread calls `wake`, until both the log and this have
  // gone.
  Result<std::unique_ptr<journal::LaneLog>> coordinator_log(std::function<void()> wake) {
    return make_log(std::move(wake));
  }
  // Makes or checks its topic, until it is right; until then its shards have no logs. [any-thread]
  void open_type(const std::string& type, std::uint32_t shards, journal::Writer writer,
                 journal::OtherTopics answer) {
    keeper_->add_topic({type, shards, 0, std::move(writer), answer});
  }
  // Empty, or which topics are not as they must be. [any-thread]
  std::string issue() const { return keeper_->issue(); }
  // How many records of other producers were skipped in the topics. [any-thread]
  std::uint64_t foreign_records() const { return foreign_records_->load(std::memory_order_relaxed); }

 private:
  KafkaShardLogs(journal::KafkaClientOptions client, std::uint64_t owner,
                 std::shared_ptr<journal::KafkaTopicMonitor> keeper);
  Result<std::unique_ptr<journal::LaneLog>> make_log(std::function<void()> wake);

  journal::KafkaClientOptions client_;
  std::uint64_t owner_;
  std::shared_ptr<journal::KafkaTopicMonitor> keeper_;  // with the lanes, which ask it
  std::shared_ptr<std::atomic<std::uint64_t>> foreign_records_ =
      std::make_shared<std::atomic<std::uint64_t>>(0);
};

}  // namespace shoal::control
