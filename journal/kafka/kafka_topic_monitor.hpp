#pragma once
// KafkaTopicMonitor runs a thread that creates and validates the journal topics of a host's durable entity
// types. Each type has one topic, and each partition holds the log of one shard. The monitor retries until a
// topic is usable. Until then the type's shards have no log, and the reason is reported once in the host's
// log output. Afterwards the monitor checks the topic periodically:
// - If the topic was deleted or recreated, the type's shards can no longer claim (take ownership of) their
//   logs. The monitor never recreates a topic while the host runs.
// - If a topic setting was changed to a value that would make Kafka delete needed records, the change is
//   reverted.
// - Shards whose log records Kafka has deleted are told to write a checkpoint (a full copy of their state).
//
// The monitor also polls the end offsets of the shards that this host owns or follows (see `watch`).
//
// Bounds: there is one topic per durable type, and a few topics are prepared at a time.

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <future>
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
    std::chrono::milliseconds timeout{5'000};  // the time limit for each topic
    std::chrono::milliseconds try_again_after{2'000};
    std::chrono::milliseconds check_interval{10'000};  // how often a healthy topic is checked
    // The pause between two requests for the end offsets of the watched shards. It is up to ten times as
    // long if they are many.
    std::chrono::milliseconds ask_ends_after{200};
    // If set, no topic is created or changed until this has succeeded once. It runs on one of the monitor's
    // threads, and its error is the topics' issue.
    std::function<Result<void>(KafkaAdmin&, std::chrono::milliseconds timeout)> admit{};
  };

  // Starts the monitor's thread, without waiting for a broker. [control]
  static Result<std::unique_ptr<KafkaTopicMonitor>> start(Options options);
  ~KafkaTopicMonitor();
  KafkaTopicMonitor(const KafkaTopicMonitor&) = delete;
  KafkaTopicMonitor& operator=(const KafkaTopicMonitor&) = delete;

  // Ends the thread after its current Kafka request. No callback from `add_wake` is called afterwards.
  void stop();

  // `wake` is called on the monitor's thread when a topic becomes ready or an end offset changes.
  // [any-thread]
  void add_wake(std::function<void()> wake);
  // `cut` is called on the monitor's thread for each shard that needs log records which Kafka has deleted, so
  // that the shard can write its state again in a checkpoint. Requires: no topic has been added yet.
  void on_cut(std::function<void(const LogShard&)> cut) { cuts_.push_back(std::move(cut)); }
  // Starts monitoring a topic. The replication factor is taken from the options. [any-thread]
  void add_topic(KafkaAdmin::TopicRequest request);
  // Returns the id of the journal in the type's topic, or nullopt while the topic is not usable. [any-thread]
  std::optional<JournalId> journal_of(const std::string& type) const;
  // Like `journal_of`, but says why the topic is not usable: `refused` if an operator must act, and otherwise
  // `unavailable`. Requires: the topic has been added. [any-thread]
  Result<JournalId> check_topic(const std::string& type) const;
  // Returns the text form of the Writer that was given to `add_topic`: the name of this host, and the topics
  // that feed the type. Returns an empty string for an unknown type. [any-thread]
  std::string writer_of(const std::string& type) const;
  // Returns the reason why some types have no log or why their topics cannot be checked. Returns an empty
  // string if all is well. [any-thread]
  std::string issue() const;
  // Whether a topic is lost or unsuitable, so that an operator must act. [any-thread]
  bool has_refusal() const;
  // Polls the shard's end offset, for `ends_after`, until the result is destroyed.
  // Requires: the type's topic has been added. [any-thread]
  KafkaWatch watch(WatchedShard shard);
  // Returns the end offsets of the watched shards, and updates `revision`. Returns null, without locking, if
  // no end offset has changed since the call that set `revision`. [any-thread]
  std::shared_ptr<const KafkaEnds> ends_after(std::uint64_t& revision) const;
  // Returns for how long the requests for end offsets have gone unanswered. [any-thread]
  std::chrono::milliseconds silence() const;

 private:
  struct Topic {
    KafkaAdmin::TopicRequest request;
    std::optional<JournalId> journal;  // set when the topic first becomes usable
    std::string issue;                 // empty while the topic is healthy
    bool may_be_cut = false;           // Kafka may have deleted records while the topic's settings were wrong
    bool is_refused = false;           // waiting does not end the issue
    std::uint64_t generation = 0;  // counts `add_topic`, so that the outcome of a former request is ignored
  };

  KafkaTopicMonitor(Options options, std::unique_ptr<KafkaAdmin> admin);
  void run();
  std::optional<Topic> next_topic();
  void ask_ends();
  void wake_all();
  void begin_preparation(const Topic& topic);
  Result<void> admit();
  void prepare(const Topic& topic);
  void check(const Topic& topic);
  void check_settings(const Topic& topic);
  void set_issue(const Topic& topic, const Result<void>& outcome);

  const Options options_;
  std::unique_ptr<KafkaAdmin> admin_;
  std::vector<std::function<void()>> wakes_;
  std::vector<std::function<void(const LogShard&)>> cuts_;
  std::mutex admit_mutex_;  // guards `is_admitted_`
  bool is_admitted_ = !options_.admit;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::map<std::string, Topic> topics_;
  std::vector<std::string> to_try_;
  std::vector<std::weak_ptr<const WatchedShard>> watches_;
  KafkaWatch first_watch_;  // is kept, so that a host that has lost its shards still measures `silence`
  std::string unanswered_;  // why the last check got no answer from Kafka; empty if Kafka answered
  std::chrono::steady_clock::time_point check_at_;
  std::chrono::steady_clock::time_point ask_ends_at_ = std::chrono::steady_clock::time_point::max();
  std::optional<std::chrono::steady_clock::time_point> silent_since_;
  std::shared_ptr<const KafkaEnds> ends_;
  std::atomic<std::uint64_t> ends_revision_{0};
  bool is_stopping_ = false;
  std::map<std::string, std::future<void>> preparations_;  // by type; only the thread uses it
  std::thread thread_;
};

}  // namespace shoal::journal
