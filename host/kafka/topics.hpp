#pragma once
// TopicClient queries the Kafka cluster for topic metadata and a consumer group's offsets.

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "journal/kafka/topic_replicas.hpp"
#include "shoal/base/ids.hpp"
#include "shoal/base/result.hpp"

namespace shoal::kafka {

struct TopicPartition {
  std::string topic;
  Partition partition;
};

// A request for start offsets.
struct StartQuestion {
  std::optional<std::string> group;  // the consumer group whose committed offsets are fetched, if any
  std::vector<TopicPartition> partitions;
  config::Start start = config::Start::committed;
  std::int64_t time_ms = 0;  // used only with Start::time
};

struct StartOffset {
  Partition partition;
  std::optional<Offset> committed;  // what the group has committed
  Offset start;                     // the explicit offset at which consuming should start
  std::string note = {};            // the metadata of `committed`
};

// A group's committed offset of a partition.
struct GroupOffset {
  std::optional<Offset> next;  // empty if nothing is committed
  std::string note;            // the offset's metadata
};

struct PartitionTime {
  Partition partition;
  std::int64_t timestamp_ms = 0;
};

struct Watermarks {
  Offset low;   // the earliest retained offset
  Offset high;  // the offset of the next record
};

// When a topic deletes its records.
struct Retention {
  std::optional<std::chrono::milliseconds> age_max{};  // nullopt if it deletes none by age
  bool replaces_timestamps = false;                    // a record's age then counts from its arrival
};

// A client for blocking requests, each with a timeout. It joins no group, fetches no records, and never
// creates a topic implicitly. The host owns the client, and only one thread may call it at a time.
// A request for offsets waits for the partitions' leaders, and fails as a whole if one partition fails.
// Errors: not_found (the topic or partition does not exist), unreachable (no broker or leader responded in
// time), refused (not authorized), failed (anything else, with librdkafka's message). [control]
class TopicClient {
 public:
  // Does not wait for a broker. Fails with bad_config if a property of `[kafka.client]` is rejected.
  static Result<std::unique_ptr<TopicClient>> create(const config::Kafka& kafka,
                                                     const std::string& client_id);
  ~TopicClient();
  TopicClient(const TopicClient&) = delete;
  TopicClient& operator=(const TopicClient&) = delete;

  Result<std::uint32_t> partition_count(const std::string& topic, std::chrono::milliseconds timeout);

  // Also succeeds if the topic already exists, regardless of its partition count. A cluster without the admin
  // API (the mock cluster) auto-creates the topic with its own default partition count.
  Result<void> create_topic(const journal::NewKafkaTopic& wanted, std::chrono::milliseconds timeout);
  // Lets brokers with auto.create.topics.enable create the topic with their defaults, and does not wait.
  Result<void> request_auto_creation(const std::string& topic, std::chrono::milliseconds timeout);

  // The mock cluster deletes only by size.
  Result<Retention> retention(const std::string& topic, std::chrono::milliseconds timeout);

  // All topics that this client may see, with their partition counts.
  Result<std::map<std::string, std::uint32_t>> topics(std::chrono::milliseconds timeout);

  // Returns the start offset of each partition, in order. Start::committed uses the committed offset, or else
  // the earliest offset. The other Start values ignore committed offsets: `earliest` and `latest` are the
  // ends of the log, and `time` is the first record at or after that time, or else the end.
  Result<std::vector<StartOffset>> start_offsets(const StartQuestion& question,
                                                 std::chrono::milliseconds timeout);

  // The group's committed offsets, in order. Requires: `partitions` is not empty.
  Result<std::vector<GroupOffset>> committed(const std::string& group,
                                             std::span<const TopicPartition> partitions,
                                             std::chrono::milliseconds timeout);

  // Commits one offset for each partition, with `note` as its metadata. Fails if the group has members.
  // Requires: `partitions` is not empty.
  Result<void> commit(const std::string& group, std::span<const TopicPartition> partitions,
                      std::span<const Offset> offsets, const std::string& note,
                      std::chrono::milliseconds timeout);

  // Returns an empty string if the brokers report no id.
  std::string cluster_id(std::chrono::milliseconds timeout);

  // The end offset of each partition, in order. It precedes the records of open transactions.
  Result<std::vector<Offset>> ends(std::span<const TopicPartition> partitions,
                                   std::chrono::milliseconds timeout);
  // Like `ends`, but returns the high watermarks, which include those records.
  Result<std::vector<Offset>> uncommitted_ends(std::span<const TopicPartition> partitions,
                                               std::chrono::milliseconds timeout);

  // Fails with unreachable if the partition has no leader.
  Result<void> check_leader(const std::string& topic, Partition partition, std::chrono::milliseconds timeout);

  // For each partition, in order, the offset of the first record at or after the given time; nullopt if there
  // is none.
  Result<std::vector<std::optional<Offset>>> first_since(const std::string& topic,
                                                         std::span<const PartitionTime> times,
                                                         std::chrono::milliseconds timeout);

  // Queries the partition's leader. Fails with not_found if the topic or partition does not exist.
  Result<Watermarks> watermarks(const std::string& topic, Partition partition,
                                std::chrono::milliseconds timeout);

 private:
  struct State;
  explicit TopicClient(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace shoal::kafka
