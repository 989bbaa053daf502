#pragma once
// KafkaAdmin creates the journal topic of an entity type, or verifies that an existing topic retains all
// records, and reads the topic's journal id. Each partition of the topic is the log of one shard. Calls block
// until the broker answers or the timeout expires, so a lane must never make them. Calls for different types
// may run concurrently.

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "journal/ids.hpp"
#include "journal/kafka/kafka_catalog.hpp"
#include "journal/kafka/kafka_options.hpp"
#include "journal/kafka/kafka_topic.hpp"
#include "journal/kafka/topic_replicas.hpp"
#include "journal/writer.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

// The relevant settings of a topic, under Kafka's names.
using KafkaTopicSettings = std::map<std::string, std::string>;

// The settings that a journal topic must keep.
KafkaTopicSettings journal_topic_settings();
// The settings that a journal topic is created with: those above, and limits on its segments.
KafkaTopicSettings new_topic_settings();
// The request for a journal topic. The settings that a service may manage itself are optional.
NewKafkaTopic new_journal_topic(std::string name, std::uint32_t partitions, std::uint32_t replicas);

// With 1, a broker syncs each write before it acknowledges it. Only that lets a single replica survive a
// power failure.
inline constexpr const char* flush_setting = "flush.messages";

// Returns the settings that are wrong, each with its required value. A broker must report its retention and
// its cleanup policy. It does not have the other settings unless it reports them.
KafkaTopicSettings to_set_back(const KafkaTopicSettings& settings);

// Fails with `refused` if a setting would make Kafka delete needed records. The message names the topic, the
// setting and the fix.
Result<void> check_topic_settings(const std::string& topic, const KafkaTopicSettings& settings);

// Returns warnings about risky settings: too few replicas, large segments, or tiered storage.
std::vector<std::string> warnings_of(const std::string& topic, const KafkaTopicSettings& settings,
                                     std::uint32_t replicas);

struct KafkaJournalTopic {
  JournalId journal;
  std::vector<std::string> warnings;
};

// What the first message of a journal topic says.
struct KafkaTopicIdentity {
  TypeNumber type;
  JournalId journal{};
  Writer writer;
};

class KafkaAdmin {
 public:
  // Does not wait for a broker. Fails with bad_config if librdkafka rejects a setting.
  static Result<std::unique_ptr<KafkaAdmin>> create(KafkaClientOptions options);
  ~KafkaAdmin();
  KafkaAdmin(const KafkaAdmin&) = delete;
  KafkaAdmin& operator=(const KafkaAdmin&) = delete;

  struct TopicRequest {
    std::string type;
    std::uint32_t shards = 0;
    std::uint32_t replication_factor = 0;  // used for a new topic; see NewKafkaTopic::replicas
    Writer writer = {};                    // names this host and the topics that feed the type
    OtherTopics other_topics = OtherTopics::refuse;
    bool is_for_import = false;
  };
  // Creates or verifies the topic, and lists it in the catalog. The errors are unreachable, failed and
  // refused. `refused` means that the topic is unsuitable, is a copy of a journal topic, belongs to another
  // service, or is not the one in the catalog, that an import has not finished, or that the host lacks
  // permission.
  Result<KafkaJournalTopic> prepare(const TopicRequest& request, std::chrono::milliseconds timeout);
  // Checks a prepared topic, and never recreates it. An error means that the topic's state is unknown.
  Result<KafkaTopicState> check(const std::string& type, const JournalId& journal,
                                std::chrono::milliseconds timeout);
  // Reverts any changes to the journal_topic_settings, and leaves other settings alone. Returns the wrong
  // values that it found, such as "retention.ms=60000", or an empty string. Fails with `refused` if the host
  // lacks permission; the message then says what to do.
  Result<std::string> set_back(const std::string& type, std::chrono::milliseconds timeout);
  // Returns the shards that cannot be recovered, because Kafka has deleted the beginning of their log.
  Result<std::vector<ShardId>> cut_shards(const std::string& type, std::uint32_t shards,
                                          std::chrono::milliseconds timeout);
  // Both return the shards' end offsets. They omit a shard whose partition has no leader, so that it does not
  // delay the others. Here, `shards` has each type's shard count.
  Result<KafkaEnds> ends(const std::map<std::string, std::uint32_t>& shards,
                         std::chrono::milliseconds timeout);
  using ShardsByType = std::map<std::string, std::set<ShardId>>;
  Result<KafkaEnds> ends_of_shards(const ShardsByType& shards, std::chrono::milliseconds timeout);

  // Returns the topics that begin with the prefix, without it, and their partition counts.
  Result<std::map<std::string, std::uint32_t>> topics(std::chrono::milliseconds timeout);
  // Returns nullopt if nothing has been written to the type's topic. Changes nothing.
  Result<std::optional<KafkaTopicIdentity>> identify(const std::string& type,
                                                     std::chrono::milliseconds timeout);
  // The result is empty if the catalog's topic does not exist. Also reads `notes`, unless that is null.
  // Changes nothing.
  Result<KafkaCatalog> catalog(std::chrono::milliseconds timeout, Notes* notes = nullptr);
  // Creates the catalog's topic if it is missing. Fails with `refused` if the client lacks permission.
  Result<void> write_note(const std::string& name, std::int64_t value, std::uint32_t replication_factor,
                          std::chrono::milliseconds timeout);
  // Deletes the type's topic, waits until the brokers no longer list it, and removes it from the catalog.
  Result<void> remove(const std::string& type, std::chrono::milliseconds timeout);

 private:
  struct State;
  explicit KafkaAdmin(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace shoal::journal
