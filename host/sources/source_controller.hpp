#pragma once
// SourceController: takes each configured source from "its type is not loaded" to "its partitions are being
// read", and then monitors its topics.
//
// It has a dedicated thread [sources], because Kafka's admin requests block. It makes the decisions, and the
// lanes do the reading: partition n of a topic feeds shard n of the source's type, which belongs to one lane.
// In a cluster it plans all partitions and monitors those whose shards are on this host. A source has one of
// these states, with a reason that advises the operator:
//
//   waiting (for its module, a broker, its topics, its sinks' and dead-letter topics) → running ⇄ held
//
// Partitions that are added to a topic are read too, but the type keeps its shard count, so a record whose
// key belongs to another shard pauses its partition. A source is held if its topic is deleted or recreated.
// If a partition's next offset was deleted, the source's `lost_records` decides whether it is paused. No
// record is ever skipped silently.
//
// source_controller.cpp opens sources and reports their status, source_topics.cpp finds their topics,
// source_types.cpp opens their types, source_starts.cpp finds their start offsets, and source_watch.cpp
// monitors running sources. SourceProgress detects stalls.

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "host/config/config.hpp"
#include "host/config/topic_pattern.hpp"
#include "host/kafka/partitioner.hpp"
#include "host/kafka/producer.hpp"
#include "host/kafka/topics.hpp"
#include "host/lanes/group/lane_group.hpp"
#include "host/lanes/intake/source_reader.hpp"
#include "host/management/api/host_api.hpp"
#include "host/modules/registry.hpp"
#include "host/sources/cluster_type.hpp"
#include "host/sources/crashed_records.hpp"
#include "host/sources/lazy_topic.hpp"
#include "host/sources/log_identity.hpp"
#include "host/sources/module_offsets.hpp"
#include "host/sources/output_topics.hpp"
#include "host/sources/partition_name.hpp"
#include "host/sources/progress_watch.hpp"
#include "host/sources/retry.hpp"
#include "host/sources/source_progress.hpp"

namespace shoal::sources {

// The source's dead-letter topic for records of `topic`; nullopt if they are only counted and logged.
std::optional<std::string> dead_letter_topic(const config::Source& source, const std::string& topic);

class SourceController {
 public:
  // Returns a type's shard count in the journal, or nullopt for an unknown type. [any-thread]
  using JournalShards = std::function<Result<std::optional<std::uint32_t>>(const std::string& type)>;

  struct Options {
    const config::Config* config = nullptr;
    lanes::LaneGroup* lanes = nullptr;
    lanes::TypeDirectory* types = nullptr;
    std::unique_ptr<kafka::TopicClient> topics;
    OutputTopics outputs;
    const kafka::Producer* producer = nullptr;
    JournalShards journal_shards;  // empty: no type is durable, or their logs are in Kafka
    std::uint64_t random_seed = 0;
    const CrashedRecords* crashed = nullptr;
    ViewOfSharding sharding = {};
  };

  explicit SourceController(Options options);
  ~SourceController();
  SourceController(const SourceController&) = delete;
  SourceController& operator=(const SourceController&) = delete;

  void start();
  // True once every source is either running or has found what it is waiting for. [any-thread]
  bool has_tried() const { return has_tried_; }
  // Stops the thread after its current request; `has_stopped` reports when. The lanes continue to read
  // running sources.
  void begin_stop();
  bool has_stopped() const { return has_stopped_.load(std::memory_order_acquire); }

  // Makes the generation its module's offset storage, if it provides one. [control]
  void module_loaded(std::shared_ptr<const modules::Generation> module);
  // Gives the module the current offsets of its sources, and releases it. [control]
  void module_unloaded(const std::string& id);
  // Sets the rollout with which a source will open the type; one without a generation unloads it. If a source
  // has already opened the type, this returns the type instead, and the caller applies the rollout. [control]
  std::shared_ptr<const lanes::OpenType> type_loaded(const std::string& name, modules::Rollout rollout);
  // The known topics of the type's sources. [any-thread]
  std::vector<std::string> topics_of(std::string_view type) const;

  // Gives the modules that store offsets the final offsets of this host's partitions. Requires: the thread
  // and the lanes have stopped. [control]
  void release_offsets();
  bool are_offsets_released() const { return module_offsets_.is_idle(); }

  // Reports that a partition is paused, keeps failing, or has arrived or left with its shard. [lane]
  void report_issue(lanes::Issue issue);

  std::vector<management::Check> checks() const;         // [any-thread]
  std::vector<management::SourceStatus> status() const;  // [any-thread]

 private:
  enum class State { waiting, running, held };
  using Clock = std::chrono::steady_clock;
  using PartitionCounts = std::map<std::string, std::uint32_t>;  // by topic
  // Some partitions of a topic: [first, end).
  struct PartitionRange {
    std::string topic;
    std::uint32_t first = 0;
    std::uint32_t end = 0;
  };
  struct Source {
    const config::Source* config = nullptr;
    lanes::SourceIndex index;
    std::vector<config::TopicPattern> patterns;
    // Written by [sources] and read by any thread, under the mutex.
    State state = State::waiting;
    std::string reason;
    std::unique_ptr<SourceProgress> progress;
    std::map<std::string, std::string> issues;           // by "topic/partition"
    std::vector<lanes::Issue> questions;                 // issues that this thread has yet to resolve
    std::vector<std::string> topics;                     // that are read
    std::map<std::string, std::string> refused;          // why matching topics are not read
    std::vector<lanes::PartitionPlan> partitions;        // that are read, here or by other members
    std::map<std::string, lanes::Issue> awaiting_start;  // partitions without a start offset, by name
    std::string start_lookup_error;                      // of the last lookup
    std::string awaited_type;                            // reading starts when turns can address it
    // Only [sources] uses these.
    Retry opening{{500, 5'000}};
    Retry starting{{500, 5'000}};
    bool is_refused = false;             // it failed to open, and not because Kafka was unavailable
    std::vector<lanes::Issue> searched;  // the partitions whose start offsets are being looked up
    std::shared_ptr<const lanes::OpenType> type;
    PartitionCounts counts;        // of the topics that are read
    PartitionCounts first_counts;  // when the source was opened
    lanes::MessageNumber message;
    Clock::time_point refresh_due;  // when the patterns are matched again
    std::vector<LogIdentity> logs;  // of `partitions`
    std::vector<LogIdentity> ends;  // detect truncation of what was read before the last check
    std::set<std::string> gone;     // topics that were missing at the last check
    bool needs_restart = false;     // a topic was recreated or truncated: held until the host restarts
  };
  // Where a partition starts unless its shard's log has an offset.
  struct Beginning {
    Offset start;
    std::optional<Offset> committed;
    std::string lost_reason;  // as in PartitionPlan
  };
  enum class Same { yes, no, unanswered };
  struct LogFinding {
    LogAnswer answer = LogAnswer::unknown;
    Offset first;  // the broker's answer
  };

  bool is_in_cluster() const { return static_cast<bool>(options_.sharding); }
  bool has_a_type() const;
  std::shared_ptr<const modules::EntityType> generation_of(const std::string& type) const;
  bool is_loaded(const std::string& type) const { return generation_of(type) != nullptr; }
  Result<std::shared_ptr<const modules::EntityType>> require_generation(const std::string& type) const;
  void loop();
  Clock::time_point next_check(Clock::time_point now) const;
  bool is_stopping() const;
  void step(Source& source);
  Result<void> open(Source& source);
  OutputTotals totals_of(std::size_t output) const;
  void check_outputs();
  void check_sinks();
  // source_topics.cpp
  Result<PartitionCounts> partition_counts(Source& source);
  Result<std::uint32_t> count_of(Source& source, const std::string& topic);
  Result<void> find_topics(Source& source);
  void refresh_topics(Source& source);
  bool takes(const config::Source& source, std::uint32_t partition_count, std::uint32_t shard_count) const;
  void read_added_partitions(Source& source, const PartitionCounts& counts);
  Result<void> read_more(Source& source, const std::vector<PartitionRange>& ranges);
  Result<PartitionCounts> matching_topics(const Source& source);
  Result<std::optional<std::uint32_t>> wanted_count(Source& source);
  PartitionCounts fitting(Source& source, const PartitionCounts& found, std::uint32_t shard_count);
  std::string why_not_read(const Source& source, const std::string& topic) const;
  // source_starts.cpp
  static Result<std::vector<kafka::TopicPartition>> chosen(const config::Source& source,
                                                           const std::vector<PartitionRange>& ranges);
  Result<std::vector<lanes::PartitionPlan>> plan_partitions(const Source& source,
                                                            const std::vector<PartitionRange>& ranges,
                                                            config::Start start);
  void log_crashes(const config::Source& source, const lanes::PartitionPlan& plan) const;
  Result<ModuleOffsets::Starts> own_starts(const config::Source& source,
                                           const std::vector<kafka::TopicPartition>& partitions);
  Result<std::vector<Beginning>> beginnings(const config::Source& source,
                                            std::vector<kafka::TopicPartition> partitions,
                                            const ModuleOffsets::Starts& own, config::Start start) const;
  static config::Start start_of(const Source& source, const std::string& topic, Partition partition);
  void give_starts(Source& source);
  Result<void> search_starts(const Source& source);
  void release_offsets(const Source& source);
  void forget(Source& source, const lanes::Issue& left);

  Result<void> require_outputs(const Source& source, std::uint32_t partition_count) const;
  Result<void> require_sinks() const;
  void give_to_lanes(const Source& source, const std::vector<lanes::PartitionPlan>& partitions);
  // source_types.cpp
  Result<std::optional<std::uint32_t>> fixed_shard_count(const std::string& type);
  Result<std::uint32_t> shards_for(const Source& source, const PartitionCounts& counts);
  Result<std::shared_ptr<const lanes::OpenType>> require_type(const Source& source,
                                                              std::uint32_t shard_count);
  Result<std::vector<kafka::Partitioner>> choose_partitioners(const Source& source);
  bool is_placement_known(const lanes::OpenType& type) const;
  void make_addressable(const std::shared_ptr<const lanes::OpenType>& type,
                        std::chrono::milliseconds timeout);
  std::string awaited_type(const Source& source) const;
  void start_reading(Source& source);
  // source_watch.cpp
  static std::string why_hold(const Source& source, const Result<PartitionCounts>& found_count);
  void watch(Source& source);
  void check_progress(const Source& source) const;
  bool check_topics(Source& source);
  Same is_same(Source& source, const std::string& topic);
  std::optional<std::vector<LogFinding>> ask(const Source& source, const std::string& topic,
                                             std::vector<LogIdentity>& logs) const;
  bool check_not_truncated(Source& source, const std::string& topic);
  void hold_recreated_topic(Source& source, const std::string& topic);
  void hold_truncated_topic(Source& source, const std::string& topic, std::map<std::size_t, Offset> lost);
  void hold_until_restart(Source& source, const std::string& topic,
                          const std::map<std::size_t, Offset>& starts, std::string reason);
  void answer_questions(Source& source);
  static bool was_read(const Source& source, const std::string& topic);
  bool answer(Source& source, const lanes::Issue& question);
  void send_to_reader(const Source& source, const lanes::PartitionPlan& partition,
                      std::function<void(lanes::SourceReader&)> act) const;
  std::string why_no_member_reads(const Source& source) const;
  std::string whole_reason(const Source& source) const;
  std::string state_of(const Source& source) const;
  void set_state(Source& source, State state, std::string reason);
  void set_kafka(std::string reason);
  void check_soon();

  Options options_;
  std::vector<std::unique_ptr<Source>> sources_;
  std::thread thread_;
  mutable std::mutex mutex_;
  std::condition_variable changed_;
  std::map<std::string, std::string> module_of_type_;  // of all loaded types
  std::map<std::string, modules::Rollout> unopened_;   // the loaded types of sources, until they are opened
  // Written by [sources] under the mutex. Some of these types are not addressable yet.
  std::map<std::string, std::shared_ptr<const lanes::OpenType>> opened_;
  // Only [sources] uses these.
  std::vector<ProgressWatch> output_watches_;
  std::map<std::size_t, LazyTopic> lazy_topics_;  // by output
  std::string outputs_reason_;
  std::string kafka_reason_ = "no broker has responded yet";  // empty: Kafka is reachable
  bool stopping_ = false;
  std::atomic<bool> has_stopped_{true};  // no thread runs
  std::atomic<bool> has_tried_{false};
  bool check_now_ = false;
  std::mt19937_64 random_;        // only for [sources]
  CommitNote note_;               // the metadata of this host's commits
  ModuleOffsets module_offsets_;  // last: its thread wakes this one
};

// The timeout of a Kafka admin request.
inline constexpr std::chrono::seconds request_timeout{3};

}  // namespace shoal::sources
