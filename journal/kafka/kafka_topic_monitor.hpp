#pragma once
// KafkaTopicMonitor: a thread that creates and validates the journal topics of a host's types. It retries
// until a topic is usable; until then the type's shards have no log, and the reason is logged once. After
// that it checks the topic periodically:
// - If the topic was deleted or recreated, its shards can no longer claim logs. It is never recreated while
//   the host runs.
// - Settings that would lose records are restored.
// - Shards that have lost records are told to write a checkpoint.
// It also polls the end offsets of the watched topics.
//
// Bounds: one topic per durable type, handled one at a time.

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
    std::chrono::milliseconds timeout{5'000};  // per topic
    std::chrono::milliseconds try_again_after{2'000};
    std::chrono::milliseconds check_interval{10'000};  // for topics that are healthy
    std::chrono::milliseconds ask_ends_after{100};
  };

  // Does not wait for a broker. [control]
  static Result<std::unique_ptr<KafkaTopicMonitor>> start(Options options);
  ~KafkaTopicMonitor();
  KafkaTopicMonitor(const KafkaTopicMonitor&) = delete;
  KafkaTopicMonitor& operator=(const KafkaTopicMonitor&) = delete;

  // Ends the thread after its current request. No wake function is called afterwards.
  void stop();

  // `wake` is called on the monitor's thread when a topic becomes ready or an end offset changes.
  // [any-thread]
  void add_wake(std::function<void()> wake);
  // `cut` is called on the monitor's thread for each shard whose recovery data Kafka has deleted, so that a
  // checkpoint can rewrite it. Requires: no topic has been added yet.
  void on_cut(std::function<void(const LogShard&)> cut) { cuts_.push_back(std::move(cut)); }
  // Starts monitoring a topic. The replication factor is taken from the options. [any-thread]
  void add_topic(KafkaAdmin::TopicRequest request);
  // Returns the journal id of the type's topic, or nothing while the topic is not usable. [any-thread]
  std::optional<JournalId> journal_of(const std::string& type) const;
  // The writer, as text. [any-thread]
  std::string writer_of(const std::string& type) const;
  // Returns why types have no log or their topics cannot be checked, or an empty string. [any-thread]
  std::string issue() const;
  // Includes the type's partitions in `ends_after` from now on. Requires: its topic was added. [any-thread]
  void watch(const std::string& type);
  // Returns null, without locking, if no end offset has changed since the call that set `revision`.
  // [any-thread]
  std::shared_ptr<const KafkaEnds> ends_after(std::uint64_t& revision) const;

 private:
  struct Topic {
    KafkaAdmin::TopicRequest request;
    std::optional<JournalId> journal;  // set once the topic was usable
    std::string issue;                 // empty: it is healthy
    bool may_be_cut = false;           // records may have been lost while its settings were wrong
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
  std::string unanswered_;  // why the last check got no answer; empty if it got one
  std::chrono::steady_clock::time_point check_at_;
  std::chrono::steady_clock::time_point ask_ends_at_ = std::chrono::steady_clock::time_point::max();
  std::shared_ptr<const KafkaEnds> ends_;
  std::atomic<std::uint64_t> ends_revision_{0};
  bool is_stopping_ = false;
  std::thread thread_;
};

}  // namespace shoal::journal
