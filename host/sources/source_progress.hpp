#pragma once
// SourceProgress checks that a running source (a set of Kafka topics that feeds an entity type) makes
// progress, that the source's offsets are committed, and that nobody else commits to its consumer group. It
// explains any problem to the operator.
//
// It samples the counters of the lanes several times per `timeout`, and queries Kafka about stalled
// partitions. A failure or stall that is shorter than `timeout` is not reported, because broker restarts and
// leader changes are normal. The tag [sources] means the SourceController's thread.

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/engine/partitions/source_plan.hpp"
#include "host/kafka/topics.hpp"
#include "host/sources/group_watch.hpp"
#include "host/sources/progress_watch.hpp"

namespace shoal::journal {
class KafkaConnections;
}

namespace shoal::sources {

class SourceProgress {
 public:
  using Clock = std::chrono::steady_clock;
  using Partitions = std::vector<engine::PartitionPlan>;

  struct Options {
    const config::Source* source = nullptr;
    std::string bootstrap_servers;
    bool is_durable = false;  // the source's entity type has a journal
    std::uint64_t run = 0;    // this host's CommitNote::run
    std::chrono::milliseconds timeout{60'000};
    std::chrono::milliseconds request_timeout{3'000};
    GroupWatch::IsMember is_member = {};
    bool is_in_cluster = false;
  };

  explicit SourceProgress(Options options);

  // Collects the connection failures of the lanes' consumers. [any-thread]
  const std::shared_ptr<journal::KafkaConnections>& connections() const { return connections_; }

  // Notes that a partition keeps failing, has recovered, or has left this host. [any-thread]
  void report(const engine::PartitionEvent& issue, Clock::time_point now);

  // Notes the result of a search for new topics. `issue` is the error, or empty on success. [sources]
  void searched_topics(std::string issue, Clock::time_point now);

  // Runs the checks if they are due. Between calls, `partitions` may only be appended to. Returns true if the
  // lanes must commit their offsets again. [sources]
  bool check(kafka::TopicClient& topics, const Partitions& partitions, Clock::time_point now);

  // Asks the brokers for the end offsets, at most once a second, so that a stalled fetch or lane can be told
  // from an idle partition. It includes the partitions of other hosts, so that a problem of the topic looks
  // the same on every host. [sources]
  void probe(kafka::TopicClient& topics, const Partitions& partitions);
  // Returns for how long an answer to `probe` has been overdue. It is always 0 unless the source feeds a
  // durable type in a cluster, whose shards another member could take over. [any-thread]
  std::chrono::milliseconds silence() const;
  // Called when the source is no longer probed. [sources]
  void stop_probing() { probe_due_ = Clock::time_point::max(); }

  // Returns why the source is stalled, as of the last check, or an empty string if it is not. [any-thread]
  std::string reason() const;
  // Problems that do not stop the source. [any-thread]
  std::vector<std::string> warnings() const;
  // The error of the probes if they have failed for the timeout, or else an empty string. [any-thread]
  std::string probe_failure() const;

 private:
  struct Failure {
    Clock::time_point since;
    Offset next;         // the partition's next offset
    std::string reason;  // empty if no error was reported
  };
  using Failures = std::map<std::string, Failure>;  // keyed by partition name

  bool reports_silence() const { return options_.is_durable && options_.is_in_cluster; }
  void find_stalled(kafka::TopicClient& topics, const Partitions& partitions, Clock::time_point now);
  static std::vector<bool> find_behind(kafka::TopicClient& topics, const Partitions& partitions,
                                       std::chrono::milliseconds timeout);
  bool cannot_be_fetched(const engine::PartitionPlan& partition);
  std::string why_stalled(kafka::TopicClient& topics, const engine::PartitionPlan& partition) const;
  void find_uncommitted(const Partitions& partitions, Clock::time_point now);
  void find_failing(Clock::time_point now);
  std::string why_uncommitted(Clock::time_point now) const;
  void note_failure(std::optional<Failure>& failure, std::string reason, Clock::time_point now);
  bool lasts(const Failure& failure, Clock::time_point now) const;
  void publish_warnings();
  bool check_group(kafka::TopicClient& topics, const Partitions& partitions, Clock::time_point now);
  void set(std::string SourceProgress::*reason, std::string text);

  const Options options_;
  const std::shared_ptr<journal::KafkaConnections> connections_;
  std::atomic<Clock::time_point> probe_due_{Clock::time_point::max()};
  // Only the [sources] thread uses this group of members.
  Clock::time_point due_{};
  std::vector<ProgressWatch> watches_;         // watch each partition's consumption
  std::vector<ProgressWatch> commit_watches_;  // watch each partition's offset commits
  GroupWatch group_;
  mutable std::mutex mutex_;  // guards the members below
  Failures fetches_;
  Failures commits_;
  std::optional<Failure> search_;  // set while the search for new topics fails
  std::optional<Failure> probe_;
  // Each reason is empty if there is no problem.
  std::string stalled_;
  std::string uncommitted_;
  std::string topics_;
  std::vector<std::string> warnings_;
};

}  // namespace shoal::sources
