#include "host/storage/kafka_requirements.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "host/config/topic_pattern.hpp"
#include "host/config/type_settings.hpp"
#include "host/sharding/coordinator_log.hpp"
#include "host/sources/output_topics.hpp"
#include "host/transactions/transaction_protocol.hpp"
#include "journal/application_type.hpp"
#include "journal/kafka/kafka_admin.hpp"

namespace shoal::control {

namespace {

// Returns a text with which all topics that match the pattern begin. It may be empty.
std::string literal_prefix(std::string_view pattern) {
  int depth = 0;
  for (const char one : pattern) {
    if (one == '(') ++depth;
    if (one == ')') --depth;
    if (one == '|' && depth == 0) return "";
  }
  std::string prefix;
  for (pattern.remove_prefix(1); !pattern.empty(); pattern.remove_prefix(1)) {
    if (pattern.starts_with("\\.")) {
      pattern.remove_prefix(1);
    } else if (pattern.find_first_of(".[(*+?^$\\") == 0) {
      break;
    }
    if (pattern.find_first_of("*?") == 1) break;
    prefix += pattern.front();
  }
  return prefix;
}

RequiredAcl acl_to_read(const std::string& topic) {
  if (!config::is_topic_pattern(topic)) return {"topic", topic, "literal", {"Read"}};
  const std::string prefix = literal_prefix(topic);
  if (prefix.empty()) return {"topic", "*", "literal", {"Read"}};
  return {"topic", prefix, "prefixed", {"Read"}};
}

void merge_acl(KafkaRequirements& all, RequiredAcl acl) {
  const auto same = std::ranges::find_if(all.acls, [&acl](const RequiredAcl& one) {
    return one.resource == acl.resource && one.name == acl.name && one.pattern_type == acl.pattern_type;
  });
  if (same == all.acls.end()) return all.acls.push_back(std::move(acl));
  same->operations.merge(acl.operations);
  same->optional_operations.merge(acl.optional_operations);
}

// Gives the topic one partition for each shard of the type.
RequiredTopic partitioned_for(const config::Config& config, const std::string& type, RequiredTopic topic) {
  const auto source = std::ranges::find(config.sources, type, &config::Source::type);
  if (source == config.sources.end() || settings_of(config, type).shards) {
    topic.partitions = shards_without_source(config, type);
  } else if (source->topics.front() != topic.name) {
    topic.partitions_as = source->topics.front();
  }
  return topic;
}

void add_transactions(const config::Config& config, KafkaRequirements& all) {
  if (!uses_transactions(config)) return;
  const std::string& prefix = config.journal.kafka_topic_prefix;
  merge_acl(all, {"transactional-id", transactions::transactional_id_prefix(prefix), "prefixed", {"Write"}});
  merge_acl(all, {"group", transactions::mark_group_prefix(prefix), "prefixed", {"Read"}});
  for (const config::Sink& sink : config.sinks) merge_acl(all, {"topic", sink.topic, "literal", {"Read"}});
  for (const config::EntityType& type : config.types) {
    if (config.journal.log == "kafka" || !uses_transactions(config, type)) continue;
    const std::string topic = prefix + log_name_of(config, type.name);
    all.topics.push_back(
        partitioned_for(config, type.name, {topic, "output positions of type " + type.name}));
    merge_acl(all, {"topic", topic, "literal", {"Read"}, {"Create"}});
  }
}

}  // namespace

void KafkaRequirements::add(KafkaRequirements more) {
  for (RequiredTopic& topic : more.topics) {
    if (std::ranges::count(topics, topic.name, &RequiredTopic::name) == 0) topics.push_back(std::move(topic));
  }
  for (RequiredAcl& acl : more.acls) merge_acl(*this, std::move(acl));
}

std::vector<RequiredTopic> journal_topics(const config::Config& config) {
  if (!needs_journal(config) || config.journal.log != "kafka") return {};
  const std::string& prefix = config.journal.kafka_topic_prefix;
  std::vector<RequiredTopic> topics;
  topics.push_back({prefix + host_sharding::coordinator_type, "journal of the coordinator", 1U});
  for (const config::EntityType& type : config.types) {
    if (type.durability == config::Durability::none) continue;
    const std::string topic = prefix + log_name_of(config, type.name);
    topics.push_back(partitioned_for(config, type.name, {topic, "journal of type " + type.name}));
  }
  topics.push_back(
      {prefix + journal::application_type, "journal of the application", journal::application_shards});
  topics.push_back({prefix + journal::catalog_type, "catalog of the journal", 1U});
  for (RequiredTopic& topic : topics) topic.settings = journal::new_topic_settings();
  return topics;
}

Result<KafkaRequirements> kafka_requirements(const config::Config& config) {
  SHOAL_TRY(outputs, sources::output_topics(config));
  KafkaRequirements all;
  for (const config::Source& source : config.sources) {
    for (const std::string& topic : source.topics) {
      all.topics.push_back(partitioned_for(config, source.type, {topic, "source " + source.name}));
      merge_acl(all, acl_to_read(topic));
    }
    // A consumer looks up its group's coordinator even if it commits no offsets.
    const bool uses_group = source.offsets == config::OffsetStorage::group || source.joins_group();
    merge_acl(all, {"group", source.group, "literal", {uses_group ? "Read" : "Describe"}});
  }
  for (const config::Sink& sink : config.sinks) {
    all.topics.push_back({sink.topic, "sink " + sink.name});
    merge_acl(all, {"topic", sink.topic, "literal", {"Write"}});
    if (sink.timestamp == "auto") merge_acl(all, {"topic", sink.topic, "literal", {"DescribeConfigs"}});
  }
  for (const auto& [topic, output] : outputs.dead_letters) {
    all.topics.emplace_back(RequiredTopic{topic, "dead letters"}).settings = sources::letter_topic_settings();
    merge_acl(all, {"topic",
                    topic,
                    "literal",
                    {"Read", "Write"},
                    {"Create", "Delete", "DescribeConfigs", "AlterConfigs"}});
  }
  if (!outputs.dead_letters.empty()) {
    const std::string topic = sources::settled_topic(config);
    all.topics.emplace_back(RequiredTopic{topic, "settled dead letters", 1U}).settings =
        sources::settled_topic_settings();
    merge_acl(all, {"topic", topic, "literal", {"Read", "Write"}, {"Create"}});
  }
  for (const RequiredTopic& topic : journal_topics(config)) {
    all.topics.push_back(topic);
    merge_acl(all, {"topic",
                    topic.name,
                    "literal",
                    {"Read", "Write", "Delete", "DescribeConfigs"},
                    {"Create", "AlterConfigs"}});
  }
  add_transactions(config, all);
  // The host's producer is idempotent, which Write on any topic also permits.
  const auto writes = [](const RequiredAcl& acl) { return acl.operations.contains("Write"); };
  if (!config.sources.empty() && std::ranges::none_of(all.acls, writes))
    merge_acl(all, {"cluster", "kafka-cluster", "literal", {"IdempotentWrite"}});
  return all;
}

}  // namespace shoal::control
