#pragma once
// Source is the state of one configured source, which the classes of this folder share. A source is in one of
// these states, and has a reason text that advises the operator:
//
//   waiting (for its module, a broker, its topics, its sinks' and dead-letter topics) → running ⇄ held
//
// A source is held (suspended) if its topic is deleted or recreated. The tag [sources] means the
// SourceController's thread.
//
// The SourceList creates a source, and shares it with whichever thread looks it up. The members are grouped
// by the threads that may use them.

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <vector>

#include "host/config/topic_pattern.hpp"
#include "host/engine/partitions/source_plan.hpp"
#include "host/kafka/group_assignment.hpp"
#include "host/sources/log_identity.hpp"
#include "host/sources/misplaced_records.hpp"
#include "host/sources/partition_issues.hpp"
#include "host/sources/retry.hpp"
#include "host/sources/source_context.hpp"
#include "host/sources/source_progress.hpp"

namespace shoal::engine {
class SourceReader;
}

namespace shoal::sources {

using Clock = std::chrono::steady_clock;

struct Source {
  enum class State { waiting, running, held };
  enum class OpenFailure {
    transient,      // Kafka was unavailable, or no attempt has failed
    type_missing,   // the source was refused while its type was not loaded
    misconfigured,  // it was refused although its type was loaded
  };

  // What StartOffsets knows of its search for the offsets of `awaiting_start`.
  struct StartSearch {
    Retry retry{{500, 5'000}};
    std::vector<engine::PartitionEvent> partitions;  // those of the request that is under way
    PartitionCounts first_counts;                    // at the time when the source was opened
  };
  // A partition that has lost records which were consumed.
  struct Truncation {
    Offset first;  // the first lost offset
    // The consumer has found it by the leader's epoch, and so has consumed no record of the new log.
    bool is_validated = false;
    bool is_reader_told = false;
  };
  // What TopicWatch compares the topics with. The vectors have one entry for each of `partitions`.
  struct TopicHistory {
    std::vector<LogIdentity> logs;  // detect a recreated topic
    std::vector<LogIdentity> ends;  // detect the loss of records that had been consumed at the last check
    std::set<std::string> gone;     // the topics that were missing at the last check
    // The partitions that were recreated or truncated. The source is held until all have had a seek.
    std::set<std::string> broken;
    std::map<std::size_t, Truncation> truncated;  // those of `broken` that were truncated, by their index
  };

  // `settings` is a source of `of_config`. `run` is this host's CommitNote::run.
  Source(const SourceContext& context, std::shared_ptr<const config::Config> of_config,
         const config::Source& settings, engine::SourceIndex number, std::uint64_t run);

  const config::EntityType& type_settings() const { return settings_of(*snapshot, config->type); }
  bool is_durable() const { return type_settings().durability != config::Durability::none; }
  std::uint64_t definition() const { return snapshot->definition_of(config->type); }
  // `snapshot`, plus the sources that were added since, which may have made the type a join.
  std::shared_ptr<const config::Config> config_in_effect() const;
  config::MisplacedRecords misplaced_records() const {
    return active_misplaced_records(*config_in_effect(), *config);
  }
  bool forwards() const { return misplaced_records() == config::MisplacedRecords::forward; }
  // Returns an empty string unless the source has forwarded records on this host, or is bound to.
  // Requires: the mutex is locked, or this is the [sources] thread.
  std::string why_forwarding() const;

  // Whether the source waits for another reason than Kafka's availability. [sources]
  bool is_refused() const { return state == State::waiting && open_failure != OpenFailure::transient; }
  bool is_misconfigured() const { return open_failure == OpenFailure::misconfigured; }

  // Logs the state if it or its reason has changed. [sources]
  void set_state(State new_state, std::string new_reason);
  // Drops the issues of a partition that has left this host. [lane]
  void forget(const engine::PartitionEvent& left);
  // Runs `act` on the lane that reads the partition. Requires: the source is open. [sources]
  void send_to_reader(const engine::PartitionPlan& partition,
                      std::function<void(engine::SourceReader&)> act) const;

  // --- These members do not change once the source is listed. [any-thread]
  const SourceContext& ctx;
  // The configuration with which the source was created. A source is replaced when its type is reopened, so
  // this has the current values of the keys that need a reopen.
  const std::shared_ptr<const config::Config> snapshot;
  const config::Source* const config;
  const engine::SourceIndex index;
  bool is_new_to_journal = false;  // its type was admitted to the journal without this source's topics
  std::vector<config::TopicPattern> patterns;
  std::shared_ptr<kafka::GroupAssignment> assignment;  // null unless the source joins its consumer group
  std::unique_ptr<SourceProgress> progress;

  // --- [any-thread]
  std::atomic<OpenFailure> open_failure{OpenFailure::transient};  // of the last attempt that has failed
  std::atomic<bool> wants_count{config->time.is_on()};            // see PartitionEvent::Kind::count_wanted

  // --- The lanes write these members too, so every access needs the mutex.
  mutable std::mutex mutex;
  PartitionIssues issues;
  std::set<std::string> sought;  // the partitions that have had a seek since the last check of the topics
  std::map<std::string, engine::PartitionEvent> awaiting_start;  // partitions without a start offset, by name

  // --- Only the [sources] thread writes these members, under the mutex. Other threads read them under it.
  State state = State::waiting;
  std::string reason;
  std::string group_reason;        // why the source waits for its consumer group, if it does
  std::string start_lookup_error;  // the error of the last lookup of start offsets
  std::string awaited_type;        // consuming starts once entities can send messages to this type
  std::shared_ptr<const engine::OpenType> type;   // null while the source is waiting
  std::vector<std::string> topics;                // the topics that are consumed
  PartitionCounts counts;                         // their current partition counts
  std::map<std::string, std::string> refused;     // for each matching topic that is not consumed, the reason
  std::vector<engine::PartitionPlan> partitions;  // the partitions that this or another host consumes

  // --- [sources]
  Retry opening{{500, 5'000}};
  StartSearch start_search;
  TopicHistory history;
  engine::MessageNumber message;
  bool has_state = true;           // whether its type has, in the generation with which it opened
  Clock::time_point refresh_due;   // when the topic patterns will be matched again
  engine::SourceOutline outline;   // as the lanes have it
  std::int64_t counted_ns = 0;     // see SourceOutline
  bool expects_misplaced = false;  // a topic has, or has had, records of other shards' entities
  bool has_stopped = false;        // the source is ending, and its shards have closed
};

using Sources = std::vector<std::shared_ptr<Source>>;

}  // namespace shoal::sources
