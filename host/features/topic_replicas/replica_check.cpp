#include "host/features/topic_replicas/replica_check.hpp"

#include <fmt/format.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "host/api/issue_text.hpp"
#include "host/config/type_settings.hpp"
#include "host/kafka/topic_admin.hpp"
#include "host/services/periodic_check.hpp"
#include "host/storage/kafka_requirements.hpp"
#include "shoal/base/shell_word.hpp"

namespace shoal::control {
namespace {

constexpr std::chrono::seconds replica_request_timeout{4};
// A reassignment has at most this many partitions. The next one is shown when it has been executed.
constexpr std::size_t reassigned_partitions_max = 256;

// Only its settings tell whether a dead-letter topic is Shoal's.
enum class TopicOwner : std::uint8_t { shoal, unknown };

std::map<std::string, TopicOwner> created_topics(const config::Config& config,
                                                 const sources::OutputTopics& outputs) {
  std::map<std::string, TopicOwner> topics;
  for (const RequiredTopic& topic : journal_topics(config)) topics.emplace(topic.name, TopicOwner::shoal);
  for (const config::EntityType& type : config.types) {
    if (uses_transactions(config, type))
      topics.emplace(config.journal.kafka_topic_prefix + log_name_of(config, type.name), TopicOwner::shoal);
  }
  for (const auto& [topic, output] : outputs.dead_letters) topics.emplace(topic, TopicOwner::unknown);
  if (!outputs.dead_letters.empty()) topics.emplace(sources::settled_topic(config), TopicOwner::shoal);
  return topics;
}

void raise_in_sync(kafka::TopicAdmin& admin, const std::string& topic,
                   const journal::DescribedTopic& described, const config::Config& config,
                   HostHealth::Issues& issues) {
  const auto raised =
      admin.alter(topic, described, {{journal::in_sync_setting, std::to_string(journal::in_sync_default)}});
  if (raised) return spdlog::info("topic {} now has min.insync.replicas={}", topic, journal::in_sync_default);
  issues.push_back(
      {.code = "too_few_in_sync",
       .message = fmt::format("topic {} accepts writes that only one broker has", topic),
       .cause = raised.error().message,
       .command = fmt::format("kafka-configs.sh --bootstrap-server {} --alter --topic {} --add-config {}={}",
                              shell_word(config.kafka.bootstrap_servers), topic, journal::in_sync_setting,
                              journal::in_sync_default)});
}

management::HealthIssue reassignment_issue(const config::Config& config,
                                           const std::vector<std::string>& topics,
                                           const std::vector<std::string>& moves) {
  return {.code = "too_few_replicas",
          .message = fmt::format("these topics have fewer replicas than the brokers allow: {}",
                                 fmt::join(topics, ", ")),
          .command = fmt::format(R"(echo '{{"version":1,"partitions":[{}]}}' > reassignment.json && )"
                                 "kafka-reassign-partitions.sh --bootstrap-server {} "
                                 "--reassignment-json-file reassignment.json --execute",
                                 fmt::join(moves, ","), shell_word(config.kafka.bootstrap_servers))};
}

Result<HostHealth::Issues> check_replicas(const HostParts& host, const std::atomic<bool>& is_stopping) {
  HostHealth::Issues issues;
  const auto config = host.config.get();
  const auto topics = created_topics(*config, *host.outputs.get());
  if (topics.empty() || config->kafka.bootstrap_servers.empty()) return issues;
  SHOAL_TRY(admin, kafka::TopicAdmin::create(config->kafka, "shoal-" + config->node.name + "-replicas",
                                             replica_request_timeout));
  SHOAL_TRY(layout, admin->layout());
  const std::uint32_t chosen = config->journal.kafka_replication_factor;
  std::vector<std::string> short_topics;
  std::vector<std::string> moves;
  for (const auto& [topic, owner] : topics) {
    if (is_stopping) break;
    const std::vector<journal::PartitionReplicas>& partitions = layout.topics[topic];
    const auto grown =
        journal::add_replicas(partitions, layout.brokers, chosen > 0 ? chosen : journal::replicas_default);
    const bool allows_in_sync = journal::allows_in_sync_default(partitions);
    if (grown.empty() && !allows_in_sync) continue;
    const auto described = admin->describe(topic);
    if (!described && described.error().code == ErrorCode::unreachable) return described.error();
    if (owner == TopicOwner::unknown && !(described && sources::is_own_letter_topic(described.value().own)))
      continue;
    if (allows_in_sync && described && journal::lacks_in_sync_default(described.value()))
      raise_in_sync(*admin, topic, described.value(), *config, issues);
    if (!grown.empty()) short_topics.push_back(topic);
    for (std::size_t i = 0; i < grown.size() && moves.size() < reassigned_partitions_max; ++i) {
      moves.push_back(fmt::format(R"({{"topic":"{}","partition":{},"replicas":[{}]}})", topic,
                                  grown[i].partition, fmt::join(grown[i].brokers, ",")));
    }
  }
  if (!short_topics.empty()) issues.push_back(reassignment_issue(*config, short_topics, moves));
  return issues;
}

}  // namespace

void add_replica_check(HostParts& host) {
  host.features.make<PeriodicCheck>(
      host, "a check of the topics' replicas",
      [&host](const std::atomic<bool>& is_stopping) { return check_replicas(host, is_stopping); });
}

}  // namespace shoal::control
