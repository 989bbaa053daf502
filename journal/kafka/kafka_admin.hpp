#pragma once
// KafkaAdmin: makes the journal topic of a type, or sees that it is one that keeps what it is given, and
// which journal it is. Calls wait for a broker, up to their time; one caller at a time, never a lane.

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "journal/ids.hpp"
#include "journal/kafka/kafka_options.hpp"
#include "journal/kafka/kafka_topic.hpp"
#include "journal/writer.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

// The settings of a topic that matter, by Kafka's names.
using KafkaTopicSettings = std::map<std::string, std::string>;

// The settings that a topic is made with: these must hold of it from then on.
KafkaTopicSettings journal_topic_settings();

// The settings of them that do not hold, with what they must be. Pure.
KafkaTopicSettings to_set_back(const KafkaTopicSettings& settings);

// refused: a setting that would lose records; the message names topic, setting, and what to do. Pure.
Result<void> check_topic_settings(const std::string& topic, const KafkaTopicSettings& settings);

// Settings that are not wrong, and may be regretted: too few replicas, or too few that must have a record.
// Pure.
std::vector<std::string> warnings_of(const std::string& topic, const KafkaTopicSettings& settings,
                                     std::uint32_t replicas);

struct KafkaJournalTopic {
  JournalId journal;
  std::vector<std::string> warnings;
};

// Of a topic that was right. recreated: there is one of its name, which is another journal, or none yet.
enum class KafkaTopicState : std::uint8_t { intact, gone, recreated };

class KafkaAdmin {
 public:
  // Does not wait for a broker. bad_config: as make_kafka_producer.
  static Result<std::unique_ptr<KafkaAdmin>> create(KafkaClientOptions options);
  ~KafkaAdmin();
  KafkaAdmin(const KafkaAdmin&) = delete;
  KafkaAdmin& operator=(const KafkaAdmin&) = delete;

  struct TopicRequest {
    std::string type;
    std::uint32_t shards = 0;
    std::uint32_t replication_factor = 0;  // of a topic that is made; 0: as the brokers have it
    Writer writer = {};                    // this host
    OtherTopics other_topics = OtherTopics::refuse;
  };
  // unreachable, refused (a wrong topic, a copy, another service's, or no permission), failed.
  Result<KafkaJournalTopic> prepare(const TopicRequest& request, std::chrono::milliseconds timeout);
  // The fate of a topic that was prepared; it is never made again. Errors as above: nobody can tell.
  Result<KafkaTopicState> check(const std::string& type, const JournalId& journal,
                                std::chrono::milliseconds timeout);
  // Sets back what has been changed of journal_topic_settings, and leaves all else as it is. Which settings
  // it was, as "retention.ms=60000"; empty: none. refused: it may not; the message says what to do. Errors as
  // above.
  Result<std::string> set_back(const std::string& type, std::chrono::milliseconds timeout);
  // The shards whose log does not begin as its owner leaves it: Kafka has deleted what was before, and nobody
  // can recover from the rest.
  Result<std::vector<ShardId>> cut_shards(const std::string& type, std::uint32_t shards,
                                          std::chrono::milliseconds timeout);
  // Of all shards of the types, with one request to each broker. `shards`: how many, by type.
  Result<KafkaEnds> ends(const std::map<std::string, std::uint32_t>& shards,
                         std::chrono::milliseconds timeout);

 private:
  struct State;
  explicit KafkaAdmin(std::unique_ptr<State> state);
  std::unique_ptr<State> state_;
};

}  // namespace shoal::journal
