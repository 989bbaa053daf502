#pragma once
// KafkaOutputReader is the OutputReader for a Kafka cluster. It connects on first use, and only one thread
// may call it.

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "host/config/config.hpp"
#include "host/kafka/topics.hpp"
#include "host/transactions/output_reader.hpp"

namespace shoal::transactions {

class KafkaOutputReader final : public OutputReader {
 public:
  KafkaOutputReader(config::Kafka kafka, std::string client_id);

  Result<std::vector<Offset>> offsets(const std::string& topic, Bound bound) override;
  Result<void> scan(const std::string& topic, std::span<const Range> ranges, Isolation isolation,
                    const Visit& visit) override;
  // Tells the reader that the topic has at least so many partitions, which may be more than it knows of.
  void expect_partitions(const std::string& topic, std::size_t count);
  // Called after a failure to read the group's offsets. Returns the advice if a transaction has kept them
  // from being stable since the previous call, and otherwise an empty string.
  std::string describe_held_offsets(const std::string& group);

 private:
  Result<std::vector<kafka::TopicPartition>> partitions_of(const std::string& topic);

  config::Kafka kafka_;
  const std::string client_id_;
  std::unique_ptr<kafka::TopicClient> client_;
  std::map<std::string, std::uint32_t> partition_counts_;
  std::set<std::string> unreadable_;       // the topics about which a warning was logged
  std::map<std::string, Offset> held_at_;  // by group: the stable offset of its partition
};

}  // namespace shoal::transactions
