#pragma once
// Source is the state of one configured source, which the classes of this folder share. A source is in one of
// these states, and has a reason text that advises the operator:
//
//   waiting (for its module, a broker, its topics, its sinks' and dead-letter topics) → running ⇄ held
//
// A source is held (suspended) if its topic is deleted or recreated. The tag [sources] means the
// SourceController's thread.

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
#include "host/kafka/group_assignment.hpp"
#include "host/lanes/intake/source_plan.hpp"
#include "host/sources/input_times.hpp"
#include "host/sources/log_identity.hpp"
#include "host/sources/misplaced_records.hpp"
#include "host/sources/retry.hpp"
#include "host/sources/source_context.hpp"
#include "host/sources/source_progress.hpp"

namespace shoal::lanes {
class SourceReader;
}

namespace shoal::sources {

using Clock = std::chrono::steady_clock;

// The partitions [first, end) of a topic.
struct PartitionRange {
  std::string topic;
  std::uint32_t first = 0;
  std::uint32_t end = 0;
};

struct Source {
  enum class State { waiting, running, held };

  // `settings` is a source of `of_config`. `run` is this host's CommitNote::run.
  Source(const SourceContext& context, std::shared_ptr<const config::Config> of_config,
         const config::Source& settings, lanes::SourceIndex number, std::uint64_t run);

  const config::EntityType& type_settings() const { return settings_of(*snapshot, config->type); }
  bool is_durable() const { return type_settings().durability != config::Durability::none; }
  std::uint64_t definition() const { return snapshot->definition_of(config->type); }
  // `snapshot`, plus the sources that were added since, which may have made the type a join.
  std::shared_ptr<const config::Config> config_in_effect() const;
  config::MisplacedRecords misplaced_records() const {
    return misplaced_records_of(*config_in_effect(), *config);
  }
  bool forwards() const { return misplaced_records() == config::MisplacedRecords::forward; }
  // Whether an expiry must wait for all partitions. Any unread record may turn out to be misplaced. This does
  // not depend on `misplaced_records`, because records that were forwarded before a change may be pending.
  bool delays_expiry() const {
    return type_settings().erase_after != "never" && why_cannot_forward(*snapshot, *config).empty();
  }
  // Returns an empty string unless the source has forwarded records on this host, or is bound to.
  // Requires: the mutex is locked, or this is the [sources] thread.
  std::string why_forwarding() const;

  // Logs the state if it or its reason has changed. [sources]
  void set_state(State new_state, std::string new_reason);
  // Drops the issues of a partition that has left this host. [lane]
  void forget(const lanes::PartitionEvent& left);
  // Runs `act` on the lane that reads the partition. Requires: the source is open. [sources]
  void send_to_reader(const lanes::PartitionPlan& partition,
                      std::function<void(lanes::SourceReader&)> act) const;

  const SourceContext& ctx;
  // The configuration with which the source was created. A source is replaced when its type is reopened, so
  // this has the current values of the keys that need a reopen.
  const std::shared_ptr<const config::Config> snapshot;
  const config::Source* const config;
  const lanes::SourceIndex index;
  const std::shared_ptr<InputTimes> input_times = std::make_shared<InputTimes>();  // if `delays_expiry`
  bool is_new_to_journal = false;  // its type was admitted to the journal without this source's topics
  std::vector<config::TopicPattern> patterns;
  std::shared_ptr<kafka::GroupAssignment> assignment;  // null unless the source joins its consumer group
  mutable std::mutex mutex;
  // The [sources] thread writes this group of members, and any thread may read them, under the mutex.
  State state = State::waiting;
  std::string reason;
  std::string group_reason;  // why the source waits for its consumer group, if it does
  std::unique_ptr<SourceProgress> progress;
  std::map<std::string, std::string> issues;  // keyed by "topic/partition"
  std::set<std::string> misplaced;            // the keys of `issues` that are about a misplaced record
  // Issues that the [sources] thread has yet to resolve.
  std::vector<lanes::PartitionEvent> questions;
  std::vector<std::string> topics;  // the topics that are consumed
  PartitionCounts counts;           // their current partition counts
  // For each matching topic that is not consumed, the reason.
  std::map<std::string, std::string> refused;
  std::vector<lanes::PartitionPlan> partitions;  // the partitions that this or another host consumes
  // Partitions that have no start offset yet, keyed by name.
  std::map<std::string, lanes::PartitionEvent> awaiting_start;
  std::string start_lookup_error;  // the error of the last lookup of start offsets
  // Consuming starts once entities can send messages to this type.
  std::string awaited_type;
  std::shared_ptr<const lanes::OpenType> type;  // null while the source is waiting
  std::atomic<bool> is_misconfigured{false};    // like `is_refused`, but not for a type that is still loading
  std::atomic<bool> wants_count{config->time.is_on()};  // see PartitionEvent::Kind::count_wanted
  // Only the [sources] thread uses the remaining members.
  Retry opening{{500, 5'000}};
  Retry starting{{500, 5'000}};
  bool is_refused = false;  // the source failed to open, and not because Kafka was unavailable
  std::vector<lanes::PartitionEvent> searched;  // the partitions whose start offsets are being looked up
  PartitionCounts first_counts;                 // the partition counts at the time when the source was opened
  lanes::MessageNumber message;
  Clock::time_point refresh_due;  // when the topic patterns will be matched again
  std::vector<LogIdentity> logs;  // one for each entry of `partitions`, to detect a recreated topic
  // One for each entry of `partitions`, to detect that Kafka has truncated the partition and so lost
  // records that this host had already consumed at the last check.
  std::vector<LogIdentity> ends;
  lanes::SourceOutline outline;  // as the lanes have it
  std::int64_t counted_ns = 0;   // see SourceOutline
  std::set<std::string> gone;    // topics that were missing at the last check
  // True if a topic was recreated or truncated, so the source is held until a restart.
  bool needs_restart = false;
  bool has_stopped = false;  // the source is ending, and its shards have closed
};

using Sources = std::vector<std::shared_ptr<Source>>;

}  // namespace shoal::sources
