#pragma once
// SourceController starts each configured source and then monitors the source's topics. A source is a set of
// Kafka topics that feeds one entity type.
//
// The controller has its own thread, called [sources], because Kafka's admin requests block. The controller
// makes the decisions, and the lanes (worker threads) do the consuming: partition n of a topic feeds shard n
// of the source's entity type, and that shard belongs to one lane. In a cluster, the controller prepares a
// plan for every partition, but monitors only the partitions whose shards are on this host. A source is in
// one of these states, and has a reason text that advises the operator:
//
//   waiting (for its module, a broker, its topics, its sinks' and dead-letter topics) → running ⇄ held
//
// A source is held (suspended) if its topic is deleted or recreated. Partitions that are added to a topic are
// consumed too. The entity type keeps its shard count, however, so a partition is paused at a Kafka record
// whose key belongs to another shard. If Kafka has deleted a partition's next offset, the source's
// `lost_records` setting decides whether the partition is paused. No Kafka record is ever skipped silently.
//
// source_controller.cpp opens sources and reports their status, source_topics.cpp finds their topics,
// source_types.cpp opens their entity types, source_starts.cpp finds their start offsets, and
// source_watch.cpp monitors running sources. SourceProgress detects stalls.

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
#include "host/config/memory_budget.hpp"
#include "host/config/topic_pattern.hpp"
#include "host/kafka/partitioner.hpp"
#include "host/kafka/producer.hpp"
#include "host/kafka/topics.hpp"
#include "host/lanes/group/lane_group.hpp"
#include "host/lanes/intake/source_reader.hpp"
#include "host/management/api/host_api.hpp"
#include "host/modules/registry.hpp"
#include "host/sources/cluster_type.hpp"
#include "host/sources/lazy_topic.hpp"
#include "host/sources/log_identity.hpp"
#include "host/sources/module_offsets.hpp"
#include "host/sources/output_topics.hpp"
#include "host/sources/partition_name.hpp"
#include "host/sources/progress_watch.hpp"
#include "host/sources/retry.hpp"
#include "host/sources/source_progress.hpp"

namespace shoal::sources {

// Returns the source's dead-letter topic for Kafka records from `topic`, or nullopt if such dead letters are
// only counted and logged.
std::optional<std::string> dead_letter_topic(const config::Source& source, const std::string& topic);

class SourceController {
 public:
  // Returns a type's shard count in the journal, or nullopt for an unknown type. [any-thread]
  using JournalShards = std::function<Result<std::optional<std::uint32_t>>(const std::string& type)>;

  struct Options {
    const config::Config* config = nullptr;
    const config::MemoryBudget* budget = nullptr;
    lanes::LaneGroup* lanes = nullptr;
    lanes::TypeDirectory* types = nullptr;
    std::unique_ptr<kafka::TopicClient> topics;
    OutputTopics outputs;
    const kafka::Producer* producer = nullptr;
    JournalShards journal_shards;  // empty if no type is durable, or if the journal is stored in Kafka
    std::uint64_t random_seed = 0;
    ViewOfSharding sharding = {};
  };

  explicit SourceController(Options options);
  ~SourceController();
  SourceController(const SourceController&) = delete;
  SourceController& operator=(const SourceController&) = delete;

  void start();
  // True once every source either is running or knows why it is blocked. [any-thread]
  bool has_tried() const { return has_tried_; }
  // Asks the controller's thread to stop after its current Kafka request; poll `has_stopped` to learn when it
  // has. The lanes continue to consume the running sources.
  void begin_stop();
  bool has_stopped() const { return has_stopped_.load(std::memory_order_acquire); }

  // Called when a generation (a loaded version of a module) is ready. If the generation implements offset
  // storage, sources that store their offsets in this module use that generation from now on. [control]
  void module_loaded(std::shared_ptr<const modules::Generation> module);
  // Passes the current offsets to the module, for the sources that store their offsets there, and then drops
  // the reference to the module. [control]
  void module_unloaded(const std::string& id);
  // Sets the rollout (the module versions that run an entity type) that a source will use when it opens the
  // type. A rollout without any version unloads the type. Returns null, unless a source has already opened
  // the type: then the open type is returned, and the caller must apply the rollout to it. [control]
  std::shared_ptr<const lanes::OpenType> type_loaded(const std::string& name, modules::Rollout rollout);
  // Returns the topics that are known to feed the entity type. [any-thread]
  std::vector<std::string> topics_of(std::string_view type) const;

  // Passes the final offsets of this host's partitions to the modules that store offsets.
  // Requires: the controller's thread and the lanes have stopped. [control]
  void release_offsets();
  bool are_offsets_released() const { return module_offsets_.is_idle(); }

  // Reports that a partition is paused or keeps failing, or that it has moved to or from this host with its
  // shard. [lane]
  void report_issue(lanes::Issue issue);

  // Returns the longest SourceProgress::silence of any source. [any-thread]
  std::int64_t silence_ms() const;
  std::vector<management::Check> checks() const;         // [any-thread]
  std::vector<management::SourceStatus> status() const;  // [any-thread]

 private:
  enum class State { waiting, running, held };
  using Clock = std::chrono::steady_clock;
  using PartitionCounts = std::map<std::string, std::uint32_t>;  // keyed by topic
  // The partitions [first, end) of a topic.
  struct PartitionRange {
    std::string topic;
    std::uint32_t first = 0;
    std::uint32_t end = 0;
  };
  struct Source {
    const config::Source* config = nullptr;
    lanes::SourceIndex index;
    std::vector<config::TopicPattern> patterns;
    // The [sources] thread writes this group of members, and any thread may read them, under the mutex.
    State state = State::waiting;
    std::string reason;
    std::unique_ptr<SourceProgress> progress;
    std::map<std::string, std::string> issues;  // keyed by "topic/partition"
    // Issues that the [sources] thread has yet to resolve.
    std::vector<lanes::Issue> questions;
    std::vector<std::string> topics;  // the topics that are consumed
    // For each matching topic that is not consumed, the reason.
    std::map<std::string, std::string> refused;
    std::vector<lanes::PartitionPlan> partitions;  // the partitions that this or another host consumes
    // Partitions that have no start offset yet, keyed by name.
    std::map<std::string, lanes::Issue> awaiting_start;
    std::string start_lookup_error;  // the error of the last lookup of start offsets
    // Consuming starts once entities can send messages to this type.
    std::string awaited_type;
    std::atomic<bool> is_misconfigured{false};  // like `is_refused`, but not for a type that is still loading
    // Only the [sources] thread uses the remaining members.
    Retry opening{{500, 5'000}};
    Retry starting{{500, 5'000}};
    bool is_refused = false;             // the source failed to open, and not because Kafka was unavailable
    std::vector<lanes::Issue> searched;  // the partitions whose start offsets are being looked up
    std::shared_ptr<const lanes::OpenType> type;
    PartitionCounts counts;        // the current partition count of each consumed topic
    PartitionCounts first_counts;  // the partition counts at the time when the source was opened
    lanes::MessageNumber message;
    Clock::time_point refresh_due;  // when the topic patterns will be matched again
    std::vector<LogIdentity> logs;  // one for each entry of `partitions`, to detect a recreated topic
    // One for each entry of `partitions`, to detect that Kafka has truncated the partition and so lost
    // records that this host had already consumed at the last check.
    std::vector<LogIdentity> ends;
    std::set<std::string> gone;  // topics that were missing at the last check
    // True if a topic was recreated or truncated, so the source is held until a restart.
    bool needs_restart = false;
  };
  // Where consuming a partition starts if the shard's own log has no offset for that partition.
  struct Beginning {
    Offset start;
    std::optional<Offset> committed;
    std::string lost_reason;  // see PartitionPlan::lost_reason
  };
  enum class Same { yes, no, unanswered };
  struct LogFinding {
    LogAnswer answer = LogAnswer::unknown;
    Offset first;  // the offset that the broker returned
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
  std::string why_not_for_workers(const Source& source, const std::string& topic,
                                  std::uint32_t partition_count) const;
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
  std::string why_hold(const Source& source, const Result<PartitionCounts>& counts_now) const;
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
  std::map<std::string, std::string> module_of_type_;  // the module id of each loaded entity type
  // Loaded entity types that their sources have not opened yet.
  std::map<std::string, modules::Rollout> unopened_;
  // The entity types that sources have opened. Some of them cannot receive messages from entities yet. The
  // [sources] thread writes this map under the mutex.
  std::map<std::string, std::shared_ptr<const lanes::OpenType>> opened_;
  // Only the [sources] thread uses the next two members.
  std::vector<ProgressWatch> output_watches_;
  std::map<std::size_t, LazyTopic> lazy_topics_;  // keyed by the index of the output topic
  std::string outputs_reason_;
  std::string kafka_reason_ = "no broker has responded yet";  // empty while Kafka is reachable
  bool stopping_ = false;
  std::atomic<bool> has_stopped_{true};  // true while the controller's thread is not running
  std::atomic<bool> has_tried_{false};
  bool check_now_ = false;
  std::mt19937_64 random_;  // used only by the [sources] thread
  CommitNote note_;         // the metadata that this host attaches to its offset commits
  // Declared last, and so destroyed first, because its thread wakes the controller's thread.
  ModuleOffsets module_offsets_;
};

// The timeout of a Kafka admin request.
inline constexpr std::chrono::seconds request_timeout{3};

}  // namespace shoal::sources
