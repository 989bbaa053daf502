#pragma once
// KafkaTail implements JournalTail for the Kafka log. A log's end is its partition's high watermark, below
// which messages never change.

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "journal/journal_tail.hpp"
#include "journal/kafka/kafka_chain.hpp"
#include "journal/kafka/kafka_topic.hpp"

namespace shoal::journal {

// What the brokers say about the topics of a journal's entity types.
struct KafkaJournalEnds {
  std::vector<JournalType> types;
  std::map<std::string, JournalId> journals;  // the id in each type's topic
  KafkaEnds ends;
};

struct KafkaTailOptions {
  std::function<Result<KafkaJournalEnds>()> find_ends;
  // Blocks until the client's wake function is called. Fails if the fetches have made no progress for too
  // long. The argument is the number of messages that have been fetched.
  std::function<Result<void>(std::size_t fetched)> wait;
  std::size_t fetches_max = 16;
};

class KafkaTail final : public JournalTail, private KafkaEvents {
 public:
  KafkaTail(std::unique_ptr<KafkaTopics> topics, KafkaTailOptions options)
      : topics_(std::move(topics)), options_(std::move(options)) {}

  Result<TailEnds> find_ends() override;
  const std::vector<JournalType>& types() const override { return found_.types; }
  Result<void> read(TailSink& sink) override;

 private:
  struct Log {
    std::string type;
    LogShard shard;
    JournalId journal;
    KafkaChain chain;
    Offset end{0};
    // The partition's end when the fetch met a deletion. The chain's base may be void until it has got there.
    Offset final_at{0};
    // The first message that is left may have records before its checkpoint, which are skipped.
    bool awaits_checkpoint = false;
  };

  void written(const KafkaWritten&) override {}
  void broker_away(const std::string&) override {}
  void fetched(KafkaPlace place, Offset offset, std::string_view bytes) override;
  void fetched_all(KafkaPlace place) override;
  void fetch_failed(KafkaPlace place, const std::string& message) override;

  std::deque<KafkaPlace> logs_behind();
  void end_fetch(KafkaPlace place);
  void note_failure(const Log& log, const std::string& message);

  const std::unique_ptr<KafkaTopics> topics_;
  const KafkaTailOptions options_;
  KafkaJournalEnds found_;
  bool has_ends_ = false;
  std::unordered_map<KafkaPlace, Log> logs_;
  std::vector<KafkaPlace> fetching_;
  std::size_t fetched_count_ = 0;
  TailSink* sink_ = nullptr;         // during `read`
  Result<void> result_ = success();  // of that call
};

}  // namespace shoal::journal
