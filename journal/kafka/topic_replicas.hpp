#pragma once
// These functions decide how the topics that Shoal creates are replicated. They do no I/O.

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

namespace shoal::journal {

// Three replicas, of which two acknowledge each write, survive the loss of a broker and remain writable.
inline constexpr std::uint32_t replicas_default = 3;
inline constexpr std::uint32_t in_sync_default = 2;
inline constexpr const char* in_sync_setting = "min.insync.replicas";

struct NewKafkaTopic {
  std::string name;
  std::uint32_t partitions = 1;
  std::uint32_t replicas = 0;  // the operator's choice, or 0
  std::map<std::string, std::string> settings{};
  std::map<std::string, std::string> optional_settings{};  // omitted if the brokers refuse them
};

struct DescribedTopic {
  std::map<std::string, std::string> all;
  std::map<std::string, std::string> own;  // the topic-level overrides
};

struct PartitionReplicas {
  std::int32_t partition = 0;
  std::vector<std::int32_t> brokers{};  // the preferred leader is first
  std::uint32_t in_sync_count = 0;
};

struct KafkaLayout {
  std::vector<std::int32_t> brokers{};  // those that are running
  std::map<std::string, std::vector<PartitionReplicas>> topics{};
};

// Kafka's own values stand for those that the client may not read.
struct BrokerDefaults {
  std::uint32_t replicas = 1;
  std::uint32_t in_sync = 1;
};

enum class CreationVerdict : std::uint8_t { final, too_few_brokers, refused_by_policy };
// Requests the topic with exactly its `settings` and `replicas`, of which 0 selects the brokers' default.
using AttemptCreation = std::function<CreationVerdict(const NewKafkaTopic&)>;

// Makes ever more modest attempts, until one is final or none is left. The last one's outcome is the result.
void negotiate_topic(const NewKafkaTopic& wanted, const KafkaLayout& layout, BrokerDefaults defaults,
                     const AttemptCreation& attempt);

// Whether the topic has the replicas for `in_sync_default`, and would remain writable with it.
bool allows_in_sync_default(const std::vector<PartitionReplicas>& partitions);
// Whether the topic inherits a lower min.insync.replicas from the brokers. An operator's own value stays.
bool lacks_in_sync_default(const DescribedTopic& topic);

// Returns the partitions that have fewer than `replicas`, each with running brokers added up to that number.
std::vector<PartitionReplicas> add_replicas(const std::vector<PartitionReplicas>& partitions,
                                            const std::vector<std::int32_t>& brokers, std::uint32_t replicas);

}  // namespace shoal::journal
