#pragma once
// KafkaTopicMonitor: a thread that makes and checks the journal topics of a host's types, again and again
// until they are as they must be. Until then the shards of the type have no log; why, is said in the log
// once. From then on it looks now and then whether they are still there: of a topic that was deleted, or made
// anew, the shards get no log any more, and it is never made again while the host runs. Settings that would
// lose records are set back, and shards of which Kafka has deleted something are told to write it anew.
// Of the topics that it is told to watch, it asks where the partitions end.
//
// Bounds: one topic at a time, as many as the host has durable types.

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "journal/ids.hpp"
#include "journal/kafka/kafka_admin.hpp"
#include "journal/kafka/kafka_options.hpp"
#include "shoal/base/result.hpp"

namespace shoal::journal {

class KafkaTopicMonitor {
 public:
  struct Options {
    KafkaClientOptions client;
    std::uint32_t replication_factor = 0;
    std::chrono::milliseconds timeout{5'000};  // of one topic
    std::chrono::milliseconds try_again_after{2'000};
    std::chrono::milliseconds check_interval{10'000};  // at topics that were right
    std::chrono::milliseconds ask_ends_after{100};
  };

  // Does not wait for a broker. [control]
  static Result<std::unique_ptr<KafkaTopicMonitor>> start(Options options);
  ~KafkaTopicMonitor();
  KafkaTopicMonitor(const KafkaTopicMonitor&) = delete;
  KafkaTopicMonitor& operator=(const KafkaTopicMonitor&) = delete;

  // Ends the thread, after what it is at: nothing is woken any more.
  void stop();

  // Called when a topic is ready, or an end has moved. [keeper] It may be added by any thread, at any time.
  void add_wake(std::function<void()> wake);
  // Called of each shard of which Kafka has deleted what its owner would recover from: a checkpoint says it
  // anew. [keeper] Requires: no topic is kept yet.
  void on_cut(std::function<void(const LogShard&)> cut) { cuts_.push_back(std::move(cut)); }
  // The replication factor is that of the options. [any-thread]
  void add_topic(KafkaAdmin::TopicRequest request);
  // Which journal the type's topic is; none: it is not as it must be, yet. [any-thread]
  std::optional<JournalId> journal_of(const std::string& type) const;
  // The writer, as text. [any-thread]
  std::string writer_of(const std::string& type) const;
  // Empty, or why types have no logs, or why their topics cannot be looked at. [any-thread]
  std::string issue() const;
  // From now on `ends_after` has the type's partitions. Requires: it is kept. [any-thread]
  void watch(const std::string& type);
  // Null, without a lock, where no end has moved since the call that has set `revision`. [any-thread]
  std::shared_ptr<const KafkaEnds> ends_after(std::uint64_t& revision) const;

 private:
  struct Topic {
    KafkaAdmin::TopicRequest request;
    std::optional<JournalId> journal;  // once it was right
    std::string issue;                 // empty: it is right
    bool may_be_cut = false;           // records may have been lost since its settings were wrong
    bool is_watched = false;
  };

  KafkaTopicMonitor(Options options, std::unique_ptr<KafkaAdmin> admin);
  void run();
  std::optional<Topic> next_topic();
  void ask_ends();
  void wake_all();
  void prepare(const Topic& topic);
  void check(const Topic& topic);
  void check_settings(const Topic& topic);
  void set_issue(const Topic& topic, const std::string& issue);

  const Options options_;
  std::unique_ptr<KafkaAdmin> admin_;
  std::vector<std::function<void()>> wakes_;
  std::vector<std::function<void(const LogShard&)>> cuts_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::map<std::string, Topic> topics_;
  std::vector<std::string> to_try_;
  std::string unanswered_;  // why nobody could tell, the last time; empty: somebody could
  std::chrono::steady_clock::time_point check_at_;
  std::chrono::steady_clock::time_point ask_ends_at_ = std::chrono::steady_clock::time_point::max();
  std::shared_ptr<const KafkaEnds> ends_;
  std::atomic<std::uint64_t> ends_revision_{0};
  bool is_stopping_ = false;
  std::thread thread_;
};

}  // namespace shoal::journal
