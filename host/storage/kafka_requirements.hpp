#pragma once
// kafka_requirements derives, from a host's configuration, the topics and ACLs that a Kafka administrator has
// to provide. It does no I/O.

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "shoal/base/result.hpp"

namespace shoal::control {

struct RequiredTopic {
  std::string name;  // a source's topic may be a pattern
  std::string purpose;
  // The partition count, or else the topic whose count it must equal. If neither is set, any count will do.
  std::optional<std::uint32_t> partitions{};
  std::string partitions_as{};
  std::map<std::string, std::string> settings{};
};

// The values are those of kafka-acls.sh.
struct RequiredAcl {
  std::string resource;  // topic, group, transactional-id or cluster
  std::string name;
  std::string pattern_type = "literal";  // literal or prefixed
  std::set<std::string> operations{};
  std::set<std::string> optional_operations{};  // let the host create the topic and restore its settings
};

struct KafkaRequirements {
  // Adds the topics and operations that are not listed yet.
  void add(KafkaRequirements more);

  std::vector<RequiredTopic> topics;
  std::vector<RequiredAcl> acls;  // one per resource
};

// The error is bad_config.
Result<KafkaRequirements> kafka_requirements(const config::Config& config);
// The topics of the journal; none unless this host uses a journal in Kafka.
std::vector<RequiredTopic> journal_topics(const config::Config& config);

}  // namespace shoal::control
