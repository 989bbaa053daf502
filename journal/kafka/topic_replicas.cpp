#include "journal/kafka/topic_replicas.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "shoal/base/numbers.hpp"

namespace shoal::journal {
namespace {

// A broker that is down is missing from the metadata, but still appears among the replicas of its partitions.
std::uint32_t known_broker_count(const KafkaLayout& layout) {
  std::set<std::int32_t> known(layout.brokers.begin(), layout.brokers.end());
  for (const auto& [name, partitions] : layout.topics) {
    for (const PartitionReplicas& one : partitions) known.insert(one.brokers.begin(), one.brokers.end());
  }
  return static_cast<std::uint32_t>(known.size());
}

using TopicSettings = std::map<std::string, std::string>;

struct TopicOffer {
  TopicSettings optional;
  bool has_in_sync = false;
  bool has_replicas = true;
};

// A refusal need not name its cause, so the optional settings are omitted one at a time, and then together.
std::vector<TopicOffer> offers_of(const NewKafkaTopic& wanted) {
  std::vector<TopicSettings> subsets{wanted.optional_settings};
  for (const auto& [name, value] : wanted.optional_settings)
    subsets.emplace_back(wanted.optional_settings).erase(name);
  subsets.emplace_back();
  std::vector<TopicOffer> offers;
  for (const TopicSettings& subset : subsets) offers.insert(offers.end(), {{subset, true}, {subset, false}});
  if (wanted.replicas > 0) return offers;
  for (const TopicSettings& subset : subsets) offers.push_back({subset, false, false});
  return offers;
}

}  // namespace

// The first attempt ignores how many brokers are running, because a KRaft controller also places replicas on
// registered brokers that are down or starting. ZooKeeper's refuses that, and the caller then retries later.
void negotiate_topic(const NewKafkaTopic& wanted, const KafkaLayout& layout, BrokerDefaults defaults,
                     const AttemptCreation& attempt) {
  const bool is_chosen = wanted.replicas > 0;
  std::uint32_t replicas = is_chosen ? wanted.replicas : std::max(replicas_default, defaults.replicas);
  const std::uint32_t replicas_min =
      is_chosen ? replicas
                : std::max({1U, defaults.replicas, std::min(replicas_default, known_broker_count(layout))});
  std::set<std::pair<std::uint32_t, TopicSettings>> refused;
  for (const TopicOffer& offer : offers_of(wanted)) {
    for (;; --replicas) {
      NewKafkaTopic topic{wanted.name, wanted.partitions, offer.has_replicas ? replicas : 0, wanted.settings};
      topic.settings.insert(offer.optional.begin(), offer.optional.end());
      if (offer.has_in_sync && replicas >= replicas_default && defaults.in_sync < in_sync_default)
        topic.settings.emplace(in_sync_setting, std::to_string(in_sync_default));
      if (refused.contains({topic.replicas, topic.settings})) break;
      const CreationVerdict verdict = attempt(topic);
      if (verdict == CreationVerdict::refused_by_policy) {
        refused.emplace(topic.replicas, std::move(topic.settings));
        break;
      }
      if (verdict == CreationVerdict::final || topic.replicas <= replicas_min) return;
    }
  }
}

bool allows_in_sync_default(const std::vector<PartitionReplicas>& partitions) {
  return !partitions.empty() && std::ranges::all_of(partitions, [](const PartitionReplicas& one) {
    return one.brokers.size() >= replicas_default && one.in_sync_count >= in_sync_default;
  });
}

bool lacks_in_sync_default(const DescribedTopic& topic) {
  const auto found = topic.all.find(in_sync_setting);
  return found != topic.all.end() && !topic.own.contains(in_sync_setting) &&
         parse_number<std::uint32_t>(found->second).value_or(0) < in_sync_default;
}

// Each partition starts at another broker, which spreads the new replicas.
std::vector<PartitionReplicas> add_replicas(const std::vector<PartitionReplicas>& partitions,
                                            const std::vector<std::int32_t>& brokers,
                                            std::uint32_t replicas) {
  std::vector<PartitionReplicas> grown;
  for (const PartitionReplicas& before : partitions) {
    PartitionReplicas after = before;
    for (std::size_t i = 0; i < brokers.size() && after.brokers.size() < replicas; ++i) {
      const std::int32_t broker = brokers[(static_cast<std::size_t>(before.partition) + i) % brokers.size()];
      if (std::ranges::count(after.brokers, broker) == 0) after.brokers.push_back(broker);
    }
    if (after.brokers.size() > before.brokers.size()) grown.push_back(std::move(after));
  }
  return grown;
}

}  // namespace shoal::journal
