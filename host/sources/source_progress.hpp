#pragma once
// SourceProgress: checks that a running source makes progress, that its offsets are committed, and that
// nobody else commits to its group. It explains any problem to the operator.
//
// It samples the lanes' counters several times per `timeout`, and queries Kafka about stalled partitions. A
// failure or stall that is shorter than `timeout` is not reported, because broker restarts and leader changes
// are normal.

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "host/config/config.hpp"
#include "host/kafka/topics.hpp"
#include "host/lanes/intake/source_reader.hpp"
#include "host/sources/group_watch.hpp"
#include "host/sources/progress_watch.hpp"

namespace shoal::journal {
class KafkaConnections;
}

namespace shoal::sources {

class SourceProgress {
 public:
  using Clock = std::chrono::steady_clock;
  using Partitions = std::vector<lanes::PartitionPlan>;

  struct Options {
    const config::Source* source = nullptr;
    std::string bootstrap_servers;
    bool is_durable = false;
    std::uint64_t run = 0;  // of this host
    std::chrono::milliseconds timeout{60'000};
    std::chrono::milliseconds request_timeout{3'000};
    GroupWatch::IsMember is_member = {};
  };

  explicit SourceProgress(Options options);

  // Collects the connection failures of the lanes' consumers. [any-thread]
  const std::shared_ptr<journal::KafkaConnections>& connections() const { return connections_; }

  // Records that a partition keeps failing, has recovered, or has left this host. [any-thread]
  void report(const lanes::Issue& issue, Clock::time_point now);

  // Records the result of a search for new topics: its error, or an empty string. [sources]
  void searched_topics(std::string issue, Clock::time_point now);

  // Runs the checks if they are due. `partitions` may only be appended to. Returns true if the lanes must
  // commit their offsets again. [sources]
  bool check(kafka::TopicClient& topics, const Partitions& partitions, Clock::time_point now);

  // Why the source is stalled, as of the last check; empty if it is not. [any-thread]
  std::string reason() const;
  // Problems that do not stop the source. [any-thread]
  std::vector<std::string> warnings() const;

 private:
  struct Failure {
    Clock::time_point since;
    Offset next;         // of the partition
    std::string reason;  // empty: no error was reported
  };
  using Failures = std::map<std::string, Failure>;  // by partition

  void find_stalled(kafka::TopicClient& topics, const Partitions& partitions, Clock::time_point now);
  static std::vector<bool> find_behind(kafka::TopicClient& topics, const Partitions& partitions,
                                       std::chrono::milliseconds timeout);
  bool cannot_be_fetched(const lanes::PartitionPlan& partition);
  std::string why_stalled(kafka::TopicClient& topics, const lanes::PartitionPlan& partition) const;
  void find_uncommitted(const Partitions& partitions, Clock::time_point now);
  void find_failing(Clock::time_point now);
  std::string why_uncommitted(Clock::time_point now) const;
  bool lasts(const Failure& failure, Clock::time_point now) const;
  bool check_group(kafka::TopicClient& topics, const Partitions& partitions, Clock::time_point now);
  void set(std::string SourceProgress::*reason, std::string text);

  const Options options_;
  const std::shared_ptr<journal::KafkaConnections> connections_;
  // Only [sources] uses these.
  Clock::time_point due_{};
  std::vector<ProgressWatch> watches_;         // of the partitions
  std::vector<ProgressWatch> commit_watches_;  // of their commits
  GroupWatch group_;
  mutable std::mutex mutex_;  // guards the members below
  Failures fetches_;
  Failures commits_;
  std::optional<Failure> search_;  // for more topics
  // Each reason is empty if there is no problem.
  std::string stalled_;
  std::string uncommitted_;
  std::string topics_;
  std::vector<std::string> warnings_;
};

}  // namespace shoal::sources
