#pragma once
// HostControl implements the management API by delegating to the parts of this host.
//
// The application owns this object. It is called on the HTTP servers' threads, and completes calls on a lane
// (worker thread) or on the control thread. Module commands run on the control thread; asks, tells and entity
// queries go to the lane that owns the shard. In a cluster, an entity query that arrives here has already
// been forwarded by the HTTP routes to the host that runs the entity. Asks and tells are not forwarded in
// that way, because the lanes route them.

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "host/config/current_config.hpp"
#include "host/config/reload.hpp"
#include "host/control/api/activity_monitor.hpp"
#include "host/control/api/application_requests.hpp"
#include "host/control/api/entity_queries.hpp"
#include "host/control/api/explainer.hpp"
#include "host/control/api/foreign_types.hpp"
#include "host/control/api/replica_monitor.hpp"
#include "host/control/api/source_operations.hpp"
#include "host/control/api/turn_pause.hpp"
#include "host/control/control_loop.hpp"
#include "host/control/health/issue_log.hpp"
#include "host/control/health/lag_monitor.hpp"
#include "host/control/health/rejection_monitor.hpp"
#include "host/control/health/slow_commits.hpp"
#include "host/control/health/watermark_monitor.hpp"
#include "host/control/http_ports.hpp"
#include "host/control/letters/letter_requests.hpp"
#include "host/control/loading/module_loading.hpp"
#include "host/control/memory/memory_shedder.hpp"
#include "host/control/storage/journal_claim.hpp"
#include "host/control/storage/kafka_shard_logs.hpp"
#include "host/control/storage/lane_stores.hpp"
#include "host/kafka/credential_watch.hpp"
#include "host/lanes/group/lane_group.hpp"
#include "host/lanes/group/turn_watchdog.hpp"
#include "host/lanes/group/type_directory.hpp"
#include "host/management/api/host_api.hpp"
#include "host/node/cluster_node.hpp"
#include "host/sharding/sharding_thread.hpp"
#include "host/sources/source_controller.hpp"
#include "host/tracing/exporter.hpp"

namespace shoal::control {

class HostControl : public management::HostApi {
 public:
  struct Options {
    const config::CurrentConfig* config = nullptr;
    ControlLoop* control = nullptr;
    lanes::LaneGroup* lanes = nullptr;
    lanes::TypeDirectory* types = nullptr;
    sources::SourceController* sources = nullptr;  // null without Kafka
    const lanes::TurnWatchdog* watchdog = nullptr;
    const MemoryShedder* shedder = nullptr;
    const lanes::DeadLetterLog* dead_letters = nullptr;
    const LaneStores* stores = nullptr;           // null if states stay in memory
    const KafkaShardLogs* kafka_logs = nullptr;   // null unless the journal is in Kafka
    const JournalClaim* journal_claim = nullptr;  // null unless a standalone host has `kafka_logs`
    ModuleLoading* loading = nullptr;
    const host_sharding::ShardingThread* sharding = nullptr;  // null on a standalone host
    lanes::CrashBoard* crashes = nullptr;
    const ReplicaMonitor* replicas = nullptr;
    const HttpPorts* ports = nullptr;
    const kafka::CredentialWatch* credentials = nullptr;  // may be null
    const tracing::Exporter* traces = nullptr;            // may be null
    ApplicationRequests* application = nullptr;
    const sources::CurrentOutputs* outputs = nullptr;
    ShardDirectory::UseStrategy use_strategy{};  // required in a cluster
  };

  explicit HostControl(Options options) : options_(std::move(options)) {}

  // The following two functions note the outcome of a configuration reload, for the status. [control]
  void reload_applied(const config::Reload& reload);
  void reload_refused(const std::string& reason);

  // Connects the host's cluster node, which must outlive this object. [control]
  void attach(node::ClusterNode& cluster) { cluster_ = &cluster; }

  // Connects the other members. `others` must stay valid as long as this object is called. [control]
  void attach(OtherMembers& others);
  // Fetches the cluster's entity types whose modules are not loaded here, and follows the lag and the health
  // issues. Call it every 50 ms. [control]
  void poll(ForeignTypes::Clock::time_point now);

  // Names what the shutdown is waiting for; empty between two slow steps. [control]
  void set_shutdown_step(std::string step);
  // Rejects all further asks and tells. [control]
  void refuse_messages() { refuses_messages_ = true; }

  std::vector<management::Check> health() override;
  Result<management::ClusterApi*> cluster() override;
  management::ShardsApi& shards() override { return shards_; }
  management::ActivityApi& activity() override { return activity_; }
  management::SourcesApi& sources() override { return source_operations_; }
  management::ApplicationApi& application() override { return *options_.application; }
  management::Status status() override;
  void why(const std::string& about, management::Callback<management::Why> done) override;
  std::vector<management::ModuleInfo> modules() override;
  management::DeadLetterPage dead_letters(std::optional<std::uint64_t> after, std::size_t limit) override;
  LetterRequests& pending_letters() override { return letters_; }
  void command_module(management::ModuleCommand command,
                      management::Callback<management::ModuleAnswer> done) override;
  void ask(management::EntityMessage message, management::Callback<management::Reply> done) override;
  void tell(management::EntityMessage message, management::Callback<void> done) override;
  void list_entities(std::string type, std::size_t limit,
                     management::Callback<std::vector<std::string>> done) override;
  void scan_entities(const management::ListingRequest& request, const management::ListingCursor& cursor,
                     management::Callback<std::string> done) override;
  void describe_entity(std::string type, std::string id,
                       management::Callback<management::EntityState> done) override;
  void list_rows(management::RowsRequest request, management::Callback<management::RowsPage> done) override;
  void entity_history(std::string type, std::string id, management::HistoryQuery query,
                      management::Callback<management::EntityHistory> done) override;
  void watch_entity(management::TurnsQuery query,
                    management::Callback<management::CapturedTurns> done) override;
  void list_parked(std::string type, std::size_t limit,
                   management::Callback<std::vector<management::ParkedEntity>> done) override;
  void park_entity(std::string type, std::string id, management::Callback<void> done) override;
  void unpark_entity(std::string type, std::string id, management::Callback<void> done) override;
  void edit_entities(management::EditBatch batch,
                     management::Callback<management::EditOutcomes> done) override;
  void erase_entity(std::string type, std::string id, management::Callback<void> done) override;
  Result<management::TypeDescription> describe_type(const std::string& type) override;
  void resume_type(const management::ResumeType& request, management::Callback<void> done) override;
  void blockages(const management::Skip& request,
                 management::Callback<std::vector<management::Blockage>> done) override;
  void pause_turns(std::chrono::milliseconds duration, management::Callback<void> done) override;

 private:
  struct Addressed {
    std::shared_ptr<const lanes::OpenType> type;
    ShardId shard;
  };
  struct TypedMessage {
    lanes::Catalogue::Entry type;
    lanes::Message message;
  };

  Result<std::shared_ptr<const lanes::OpenType>> find_type(const std::string& name) const;
  Result<Addressed> address(const std::string& type, const std::string& id) const;
  // Unlike `find_type`, this also finds a type that only other members run.
  Result<lanes::Catalogue::Entry> find_receiver(const std::string& type) const;
  Result<TypedMessage> make_message(const management::EntityMessage& message) const;
  std::vector<management::SinkStatus> sink_status() const;
  management::LatencyStatus latency() const;
  management::Check check_lanes() const;
  management::HealthIssue cluster_issue() const;
  // Returns the issues of the checks, and all warnings.
  std::vector<management::HealthIssue> issues(const std::vector<management::Check>& checks);
  management::Check check_sharding() const;
  std::vector<management::LaneStatus> lane_status() const;
  using CountsOfReasons = std::array<std::atomic<std::uint64_t>, lanes::dead_letter_reasons>;
  std::map<std::string, std::uint64_t> count_reasons(CountsOfReasons lanes::LaneCounters::*counts) const;

  Options options_;
  IssueLog issue_log_{options_.config->get()->node.name};
  ShardDirectory shards_{{options_.config, options_.lanes, options_.types, options_.loading,
                          options_.sharding, &issue_log_, options_.use_strategy}};
  LagMonitor lag_{{options_.config, options_.lanes, options_.types, options_.sources, options_.outputs}};
  WatermarkMonitor watermarks_{
      {options_.config, options_.lanes, options_.types, &lag_, options_.dead_letters}};
  RejectionMonitor rejections_{{options_.config->get()->node.name, options_.types, options_.dead_letters}};
  SlowCommits slow_commits_{options_.lanes->count()};
  Explainer explainer_{{options_.config, options_.lanes, options_.types, &shards_, &lag_}};
  ForeignTypes::Clock::time_point issues_due_{};
  EntityQueries entities_{options_.lanes, options_.control,
                          options_.stores == nullptr ? nullptr : &options_.stores->store()};
  SourceOperations source_operations_{
      {options_.config, options_.lanes, options_.types, options_.sources, entities_.store},
      *options_.control};
  TurnPause turn_pause_{*options_.lanes};
  ForeignTypes foreign_types_{*options_.config, shards_, *options_.lanes, *options_.types};
  ActivityMonitor activity_{
      {options_.config, this, options_.lanes, options_.types, options_.loading, &shards_}};
  std::atomic<node::ClusterNode*> cluster_{nullptr};  // null until the host has joined a cluster
  std::atomic<bool> refuses_messages_{false};
  std::atomic<bool> has_been_ready_{false};
  mutable std::mutex mutex_;
  std::optional<management::ReloadStatus> last_reload_;
  std::string shutdown_step_;
  LetterRequests letters_{{options_.config, options_.outputs, options_.lanes, options_.types, &shards_,
                           std::bind_front(&HostControl::find_receiver, this),
                           [this] { return options_.loading->opens_types(); }}};
};

}  // namespace shoal::control
