#pragma once
// SourceProgress: whether a source that is read goes on, whether its offsets are committed, and who else
// commits to its group; where something is wrong, why, in words for its operator.
//
// It looks some times in `timeout` at what the lanes have counted, and asks Kafka about what stands still.
// What has failed or stood still for less than `timeout` is no trouble: brokers restart, leaders change.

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

  // The brokers that the lanes' consumers do not reach, as they tell it. [any-thread]
  const std::shared_ptr<journal::KafkaConnections>& connections() const { return connections_; }

  // Something about a partition fails again and again, or does so no more, or it has left. [any-thread]
  void report(const lanes::Issue& issue, Clock::time_point now);

  // How the search for more topics has ended: why not in order, or empty. [sources]
  void searched_topics(std::string issue, Clock::time_point now);

  // Looks, if it is time. `partitions` grows at its end only. True: the lanes have to commit the offsets
  // again. [sources]
  bool look(kafka::TopicClient& topics, const Partitions& partitions, Clock::time_point now);

  // Why it does not go on, as of the last look; empty where it does. [any-thread]
  std::string reason() const;
  // Warnings for people, though the source goes on. [any-thread]
  std::vector<std::string> warnings() const;

 private:
  struct Failure {
    Clock::time_point since;
    Offset next;         // of the partition
    std::string reason;  // empty: nobody has told one
  };
  using Failures = std::map<std::string, Failure>;  // by partition

  void find_still(kafka::TopicClient& topics, const Partitions& partitions, Clock::time_point now);
  static std::vector<bool> find_behind(kafka::TopicClient& topics, const Partitions& partitions,
                                       std::chrono::milliseconds timeout);
  bool cannot_be_fetched(const lanes::PartitionPlan& partition);
  std::string why_still(kafka::TopicClient& topics, const lanes::PartitionPlan& partition) const;
  void find_uncommitted(const Partitions& partitions, Clock::time_point now);
  void find_failing(Clock::time_point now);
  std::string why_uncommitted(Clock::time_point now) const;
  bool lasts(const Failure& failure, Clock::time_point now) const;
  bool look_at_group(kafka::TopicClient& topics, const Partitions& partitions, Clock::time_point now);
  void set(std::string SourceProgress::*reason, std::string text);

  const Options options_;
  const std::shared_ptr<journal::KafkaConnections> connections_;
  // Of [sources] alone.
  Clock::time_point due_{};
  std::vector<ProgressWatch> watches_;         // of the partitions
  std::vector<ProgressWatch> commit_watches_;  // of their commits
  GroupWatch group_;
  mutable std::mutex mutex_;  // of all that follows
  Failures fetches_;
  Failures commits_;
  std::optional<Failure> search_;  // for more topics
  // Reasons: each empty where all is well.
  std::string still_;
  std::string uncommitted_;
  std::string topics_;
  std::vector<std::string> warnings_;
};

}  // namespace shoal::sources
