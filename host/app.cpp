#include "host/app.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <cstdlib>
#include <sstream>
#include <thread>

#include "host/application/lifecycle.hpp"
#include "host/application/stored_history.hpp"
#include "host/config/current_config.hpp"
#include "host/config/memory_budget.hpp"
#include "host/config/reload.hpp"
#include "host/config/type_settings.hpp"
#include "host/deployment/disk_store.hpp"
#include "host/engine/group/hang_detector.hpp"
#include "host/engine/group/lane_group.hpp"
#include "host/engine/group/turn_watchdog.hpp"
#include "host/engine/turns/crash_report.hpp"
#include "host/features/applications/application_requests.hpp"
#include "host/features/crashes/crash_monitor.hpp"
#include "host/features/crashes/crash_notifier.hpp"
#include "host/features/diagnostics/blocking_status.hpp"
#include "host/features/feature_list.hpp"
#include "host/features/journal_memory/memory_exchange.hpp"
#include "host/features/lane_parts.hpp"
#include "host/features/memory/memory_shedder.hpp"
#include "host/features/rehearsal/rehearsals.hpp"
#include "host/features/repair/repair.hpp"
#include "host/features/replicas/lane/replica_run.hpp"
#include "host/features/replicas/replica_monitor.hpp"
#include "host/features/tracing/exporter.hpp"
#include "host/kafka/client_config.hpp"
#include "host/kafka/credential_watch.hpp"
#include "host/kafka/topics.hpp"
#include "host/loading/module_loading.hpp"
#include "host/loading/type_policies.hpp"
#include "host/modules/module_directories.hpp"
#include "host/modules/registry.hpp"
#include "host/node/cluster_options.hpp"
#include "host/node/member_view.hpp"
#include "host/node/node_load.hpp"
#include "host/node/shared_journal.hpp"
#include "host/process/clock.hpp"
#include "host/process/data_directory.hpp"
#include "host/process/exit_code.hpp"
#include "host/process/logging.hpp"
#include "host/process/memory_limit.hpp"
#include "host/process/problems.hpp"
#include "host/process/process_status.hpp"
#include "host/process/random_number.hpp"
#include "host/process/service_notifier.hpp"
#include "host/process/stop_guard.hpp"
#include "host/process/version.hpp"
#include "host/services/cluster_peers.hpp"
#include "host/services/control_loop.hpp"
#include "host/services/host_parts.hpp"
#include "host/services/http_ports.hpp"
#include "host/services/outputs.hpp"
#include "host/services/start_check.hpp"
#include "host/services/worker_drain.hpp"
#include "host/sharding/sharding_thread.hpp"
#include "host/sources/source_controller.hpp"
#include "host/storage/journal.hpp"
#include "host/storage/journal_memory.hpp"
#include "host/storage/journal_revisions.hpp"
#include "host/storage/lane_stores.hpp"
#include "host/storage/shard_logs.hpp"
#include "host/strategies/strategy_pool.hpp"

namespace shoal::host {

namespace {

using std::chrono::steady_clock;
using namespace std::chrono_literals;

constexpr std::chrono::milliseconds stop_step_quiet = 1s;  // shorter shutdown steps are not logged
constexpr std::uint64_t unwritten_share = 4;               // unwritten states may use 1/4 of the memory
constexpr std::chrono::milliseconds flush_slice = 100ms;
constexpr std::chrono::milliseconds end_timeout_min = 5s;  // for stopping threads after the final commit

void log_of_module(shoal_log_level level, std::string_view module, std::string_view text) {
  const auto severity = level >= SHOAL_LOG_ERROR     ? spdlog::level::err
                        : level == SHOAL_LOG_WARNING ? spdlog::level::warn
                        : level == SHOAL_LOG_INFO    ? spdlog::level::info
                                                     : spdlog::level::debug;
  spdlog::log(severity, "module {}: {}", module, text);
}

// Exits without running destructors, because the threads of the parts that did start must not be joined.
[[noreturn]] void end_at_start(const Error& why) {
  std::istringstream problems(why.message);
  for (std::string problem; std::getline(problems, problem);) spdlog::error("{}", problem);
  process::await_log();
  std::_Exit(process::exit_code_of(why.code));
}

// The parts of a host, in order of construction. They are destroyed in reverse order.
class Host {
 public:
  Host(config::Loaded loaded, const ReadAgain& read_again)
      : loaded_(std::move(loaded)), read_again_(read_again) {}

  Result<void> start();
  int wait(const MoveShards& move_shards);

 private:
  control::ReplicaMonitor::Options replica_options();
  Result<void> make_lanes();
  Result<void> open_journal(const std::string& type, std::uint32_t shards);
  void make_watchdog();
  void make_shedder();
  Result<void> make_sources();
  Result<void> make_revisions();
  void make_loading();
  void make_features();
  Result<void> check_application(const config::Config& next, const std::set<std::string>& types) const;
  Result<application::HostFacts> facts() const;
  Result<void> advance();
  void enter(application::HostPhase phase);
  Result<void> make_cluster();
  bool has_joined() const { return cluster_ && !cluster_->view()->members.empty(); }
  bool has_left() const { return cluster_ && cluster_->ended().has_value(); }
  sources::ViewOfSharding view_of_sharding() const;
  Result<void> start_sharding();
  void end_if_downed();
  void poll_parts();
  void publish_load();
  void reload();
  Result<void> follow_outputs(const config::Config& next);
  Result<void> follow(config::Config next);
  int stop();
  void drain_ingress();
  void close_ingress(steady_clock::time_point deadline);
  void drain_workers(steady_clock::time_point deadline);
  void leave(steady_clock::time_point deadline);
  std::string leave_blocker() const;
  void wait_for(const std::function<std::string()>& what, const std::function<bool()>& is_over,
                steady_clock::time_point deadline);
  void guard_signals();
  [[noreturn]] void force_stop(const std::string& late_step) const;
  int end_parts(std::chrono::milliseconds timeout);
  int exit_code_of_cluster() const;

  std::optional<process::StopGuard> guard_;         // declared first, to time the others' destruction
  std::optional<process::StopGuard> signal_guard_;  // for signals that the control thread cannot handle
  control::ControlLoop::End stop_ = control::ControlLoop::End::condition;  // how the last shutdown step ended
  std::string late_step_;                                                  // the shutdown step that timed out
  config::Loaded loaded_;  // the host's settings in effect, and the application that it started with
  config::Loaded own_file_ = loaded_;  // as last read
  const config::Config& config_ = loaded_.config;
  config::CurrentConfig current_{config_};
  const ReadAgain& read_again_;
  const std::uint64_t memory_limit_ = control::memory_limit(config_.node);
  const config::MemoryBudget budget_{config_, memory_limit_};
  const std::uint64_t host_number_ = process::random_number();  // identifies this run; the member's uid
  control::ControlLoop control_;  // blocks the signals, so it must precede all threads
  process::ServiceNotifier notifier_{process::ServiceNotifier::options_of_environment()};
  std::unique_ptr<kafka::CredentialWatch> credentials_;  // null without TLS and secret files
  std::unique_ptr<tracing::Exporter> traces_;            // null if tracing is off
  std::optional<process::DataDirectory> data_;
  std::optional<control::JournalMemory> memory_;  // this and the next two are empty without a journal
  std::optional<control::MemoryExchange> memory_exchange_;
  std::unique_ptr<control::ShardLogs> logs_;
  std::optional<control::CrashMonitor> crashes_;
  std::optional<deployment::DiskStore> deployments_;
  std::optional<application::DiskRevisions> saved_revisions_;
  std::optional<modules::Registry> registry_;
  std::optional<control::SinkWriters> writers_;
  control::ReplicaMonitor replicas_{replica_options()};
  engine::TypeDirectory types_;
  engine::ActiveLimits limits_;
  std::optional<engine::DeadLetterLog> dead_letters_;
  std::unique_ptr<control::Journal> journal_;    // is checked even if the host needs no journal
  std::unique_ptr<control::LaneStores> stores_;  // for durable types, unless states stay in memory
  // Delivery reports and issues arrive from other threads as soon as the producer and the lanes run.
  std::unique_ptr<engine::LaneGroup> lanes_;
  std::optional<strategies::StrategyPool> strategies_;       // empty on a standalone host
  std::unique_ptr<host_sharding::ShardingThread> sharding_;  // null on a standalone host
  std::optional<engine::TurnWatchdog> watchdog_;
  std::optional<engine::HangDetector> hangs_;
  std::optional<control::MemoryShedder> shedder_;
  std::unique_ptr<control::Outputs> outputs_;
  std::unique_ptr<sources::SourceController> sources_;
  std::unique_ptr<node::ClusterNode> cluster_;  // null on a standalone host, and before the join
  application::Lifecycle lifecycle_;
  node::NodeLoad load_;
  node::FormerMembers former_members_{config_.node.data_dir};
  std::optional<control::ClusterPeers> peers_;            // empty on a standalone host
  std::unique_ptr<control::JournalRevisions> revisions_;  // null without a journal
  std::optional<control::ModuleLoading> loading_;
  std::optional<rehearsal::Rehearsals> rehearsals_;
  std::optional<control::ApplicationRequests> requests_;
  control::HttpPorts ports_{config_};
  std::unique_ptr<control::HostParts> parts_;
  std::optional<control::OtherMembers> other_members_;
  std::optional<control::CrashNotifier> crash_notifier_;
  std::optional<control::WorkerDrain> workers_;  // set at shutdown, if local workers have to be drained
};

Result<void> Host::start() {
  guard_signals();
  SHOAL_TRYV(budget_.check());
  SHOAL_TRYV(ports_.read_credentials());
  if (!config_.node.zone.empty()) loaded_.config.kafka.client.try_emplace(kafka::rack_key, config_.node.zone);
  SHOAL_TRY(credentials, kafka::CredentialWatch::start(loaded_.config.kafka, "shoal-" + config_.node.name));
  credentials_ = std::move(credentials);
  current_.set(config_);  // with the credentials
  SHOAL_TRY(traces, tracing::Exporter::start(config_));
  traces_ = std::move(traces);
  SHOAL_TRYV(process::check_directories(config_));
  SHOAL_TRYV(modules::check_module_directories(config_.node.module_directories));
  SHOAL_TRY(data, process::DataDirectory::lock(config_.node.data_dir));
  data_.emplace(std::move(data));
  // This comes first, because a later release may have written the directory.
  SHOAL_TRY(saved, application::DiskRevisions::open(process::revisions_directory(config_)));
  saved_revisions_.emplace(std::move(saved));
  crashes_.emplace(control::CrashMonitor::Options{process::crashes_file(config_), config_.node.name, &types_,
                                                  [this] { control_.put([] {}); }});
  engine::report_crashes(
      {process::crashes_file(config_), host_number_, config_.node.name, process::await_log});
  SHOAL_TRY(deployments, deployment::DiskStore::open({process::deployments_directory(config_),
                                                      process::module_copies_directory(config_),
                                                      process::crashed_modules_file(config_)}));
  deployments_.emplace(std::move(deployments));
  engine::report_crashed_modules(process::crashed_modules_file(config_));
  registry_.emplace(modules::Registry::Options{
      .copies_dir = process::module_copies_directory(config_),
      .log = log_of_module,
      .host_version = process::version,
      .cache_dir = std::filesystem::absolute(process::module_cache_directory(config_))});
  writers_.emplace(registry_->formats(), [this] { control_.put([] {}); });
  SHOAL_TRY(journal, control::open_journal(config_, control::JournalUser::host));
  journal_ = std::move(journal);
  SHOAL_TRY(outputs, control::Outputs::create(
                         config_, {host_number_, memory_limit_,
                                   [this](LaneIndex lane) -> engine::Lane& { return lanes_->lane(lane); }}));
  outputs_ = std::move(outputs);
  if (config_.cluster.is_on()) sharding_ = std::make_unique<host_sharding::ShardingThread>();
  if (sharding_) strategies_.emplace(sharding_->waker());
  SHOAL_TRYV(make_lanes());
  SHOAL_TRYV(follow_outputs(config_));
  SHOAL_TRYV(control::restore_paused_sources(config_, *lanes_));
  if (logs_) SHOAL_TRYV(logs_->start(config_));
  make_watchdog();
  make_shedder();
  if (outputs_->producer() != nullptr) SHOAL_TRYV(make_sources());
  SHOAL_TRYV(make_revisions());
  make_loading();
  make_features();
  lanes_->hold_workers();
  lanes_->start();
  SHOAL_TRYV(ports_.start(parts_->routes, types_, memory_limit_));
  spdlog::info("host {} {} runs with {} lanes; management on 127.0.0.1:{}", config_.node.name,
               process::version, lanes_->count(), ports_.management_port());
  return success();
}

control::ReplicaMonitor::Options Host::replica_options() {
  control::ReplicaMonitor::Options options;
  options.config = &current_;
  options.wake_lanes = [this] { lanes_->wake(); };
  options.tell_lanes = [this] {
    lanes_->on_each_lane([](engine::Lane& lane) { lane.part<engine::ReplicaRun>().follow_board(); });
  };
  options.running_definition = [this](const std::string& type) {
    const auto open = types_.find(type);
    return open == nullptr || lanes_->has_closed(*open) ? std::nullopt : std::optional(open->definition);
  };
  return options;
}

Result<void> Host::make_lanes() {
  dead_letters_.emplace(config_.node.lanes);
  if (needs_journal(config_)) {
    SHOAL_TRYV(memory_.emplace(config_.node.data_dir, config_.cluster.name).load());
    memory_exchange_.emplace(memory_->logs());
    SHOAL_TRY(logs, journal_->open_shard_logs(host_number_, budget_, *memory_));
    logs_ = std::move(logs);
  }
  if (needs_journal(config_) && config_.journal.state_store == "rocksdb") {
    SHOAL_TRY(stores, control::LaneStores::open(process::state_store_directory(config_),
                                                budget_.store_cache_bytes()));
    stores_ = std::move(stores);
    if (config_.cluster.is_on()) stores_->sweep_every(control::store_sweep_interval);
  }
  const auto hosts = sharding_ ? std::make_shared<engine::Hosts>(host_number_) : nullptr;
  SHOAL_TRY(secrets, application::read_keys(config_.node.module_key_file));
  std::vector<std::unique_ptr<engine::Lane>> made;
  for (std::uint32_t index = 0; index < config_.node.lanes; ++index) {
    engine::Lane::Options options;
    options.index = LaneIndex{index};
    options.lane_count = config_.node.lanes;
    options.spin = std::chrono::microseconds(config_.node.lane_spin_us);
    outputs_->give(options);
    options.formats = &registry_->formats();
    options.uncommitted_bytes_max = std::min(options.uncommitted_bytes_max, budget_.uncommitted_bytes());
    options.kafka = config_.kafka;
    options.record_bytes_max = kafka::emit_bytes_max(config_.kafka.client);
    options.random_seed = process::random_number();
    options.host_number = host_number_;
    options.tell_hold = std::chrono::milliseconds(config_.node.tell_hold_ms);
    // A tell waits for its sender's commit, and its acknowledgement for its receiver's.
    options.tell_times.resend_after_ns += 2 * engine::ns_per_ms * config_.node.latency_ms;
    options.on_issue = [this](engine::PartitionEvent issue) { sources_->report_issue(std::move(issue)); };
    if (!secrets.empty()) options.letter_secret = secrets.front();
    options.dead_letters = &*dead_letters_;
    if (traces_) options.spans = &traces_->queue_of(options.index);
    options.crashes = &crashes_->board();
    options.replicas = &replicas_.board();
    options.progress_warning = std::chrono::milliseconds(config_.node.progress_warning_ms);
    options.lease = std::chrono::milliseconds(config_.journal.lease_ms);
    options.clock.boot = [](void*) { return engine::boot_clock_ns(); };
    options.checkpoint_bytes = std::size_t{config_.journal.checkpoint_mib} * 1024 * 1024;
    options.turn_limit.bytes_max = std::size_t{config_.journal.turn_mib_max} * 1024 * 1024;
    options.held_bytes_max = std::min(options.held_bytes_max, budget_.held_bytes());
    options.store_backlog_bytes_max =
        std::min(options.store_backlog_bytes_max, budget_.unwritten_bytes() / 2);
    options.stored_id_bytes_max = budget_.stored_id_bytes();
    options.recovered_backlog_bytes_max = budget_.unwritten_bytes() - options.store_backlog_bytes_max;
    options.input_horizon_ms = 0;
    options.hosts = hosts;
    if (sharding_)
      options.on_shard = [this](const engine::ShardEvent& event) { sharding_->on_shard_event(event); };
    options.handover_timeout = std::chrono::milliseconds(config_.sharding.handover_timeout_ms);
    made.push_back(engine::make_lane(std::move(options)));
    if (logs_) SHOAL_TRYV(logs_->give(*made.back()));
    if (stores_) stores_->give(*made.back(), memory_limit_ / unwritten_share / config_.node.lanes);
  }
  lanes_ = std::make_unique<engine::LaneGroup>(
      std::move(made),
      [this,
       rows = std::make_shared<engine::RowBudget>(budget_.row_bytes())](const modules::EntityType& type) {
        const auto config = current_.get();
        auto policy = control::type_policy(*config, type);
        if (!policy) return policy;
        policy.value().requests.bytes_max = budget_.request_window_bytes(settings_of(*config, type.name));
        policy.value().row_budget = rows;
        return policy;
      },
      limits_);
  lanes_->on_new_type(
      [this](const std::string& type, std::uint32_t shards) { return open_journal(type, shards); });
  return success();
}

Result<void> Host::open_journal(const std::string& type, std::uint32_t shards) {
  const std::vector<std::string> topics = sources_ ? sources_->topics_of(type) : std::vector<std::string>();
  const auto config = current_.get();
  SHOAL_TRYV(journal_->check_abandoned(*config, {type, topics}, registry_->type_names()));
  if (durability_of(*config, type) == config::Durability::none) return success();
  if (!logs_ && may_be_home(*config, settings_of(*config, type)))
    return error(ErrorCode::refused, "type {} is durable, but this host has no journal: set journal.mode",
                 type);
  const control::TypeLog log = control::type_log(*config, type, topics);
  if (logs_) SHOAL_TRYV(logs_->open_type(log, shards));
  journal_->add_known_log(log);
  return success();
}

void Host::make_watchdog() {
  engine::TurnWatchdog::Options options;
  for (std::uint32_t index = 0; index < lanes_->count(); ++index) {
    options.watches.push_back(&lanes_->lane(LaneIndex{index}).turn_watch());
  }
  options.warn_after = std::chrono::milliseconds(config_.node.turn_warning_ms);
  options.names_of = [this](engine::TypeNumber number) {
    engine::TurnWatchdog::Names names;
    for (const auto& open : types_.all()) {
      if (open->number != number) continue;
      const auto rollout = open->rollout->current();
      names.type = open->name;
      if (const modules::EntityType* type = rollout->newest())
        names = {open->name, type->module_id, rollout->versions_text()};
    }
    return names;
  };
  options.warn = [](const std::string& text) { spdlog::warn("{}", text); };
  const auto usage_of = [this](LaneIndex index) {
    const engine::Lane& lane = lanes_->lane(index);
    return engine::HangDetector::Usage{engine::HangDetector::Seconds(lane.cpu_seconds()),
                                       engine::is_thread_sleeping(lane.turn_watch().thread_id())};
  };
  hangs_.emplace(engine::HangDetector::Options{options.watches,
                                               std::chrono::milliseconds(config_.node.turn_timeout_ms),
                                               usage_of, engine::crash_on_hang});
  watchdog_.emplace(std::move(options));
}

void Host::make_shedder() {
  control::MemoryShedder::Options options;
  options.pressure = {memory_limit_, config_.node.memory_shed_percent,
                      config_.node.memory_shed_target_percent};
  options.interval = std::chrono::milliseconds(config_.node.memory_poll_ms);
  options.lane_count = lanes_->count();
  options.used_bytes = [] { return control::read_memory_used(); };
  options.shed = [this](std::uint32_t lane, const engine::ShedCommand& command,
                        control::MemoryShedder::OnShed done) {
    lanes_->lane(LaneIndex{lane}).put([command, done = std::move(done)](engine::Lane& self) {
      done(self.shed(command));
    });
  };
  options.warn = [](const std::string& text) { spdlog::warn("{}", text); };
  options.inform = [](const std::string& text) { spdlog::info("{}", text); };
  shedder_.emplace(std::move(options));
}

Result<void> Host::make_sources() {
  SHOAL_TRY(topics, kafka::TopicClient::create(config_.kafka, "shoal-" + config_.node.name + "-topics"));
  sources_ = std::make_unique<sources::SourceController>(sources::SourceContext{
      &config_, &current_, [this] { return config::MemoryBudget(*current_.get(), memory_limit_); },
      lanes_.get(), &types_, std::move(topics), &outputs_->current(), outputs_->producer(),
      logs_ ? logs_->shard_counter() : nullptr, process::random_number(), view_of_sharding()});
  return success();
}

Result<void> Host::make_revisions() {
  if (!needs_journal(config_)) return success();
  SHOAL_TRY(revisions,
            control::JournalRevisions::create({logs_->application_logs(), config_.node.module_key_file,
                                               process::module_copies_directory(config_)},
                                              [this] { control_.put([] {}); }));
  revisions_ = std::move(revisions);
  return success();
}

void Host::make_loading() {
  control::ModuleLoading::Options options;
  options.own_file = &own_file_;
  options.saved_revisions = &*saved_revisions_;
  options.revisions = revisions_.get();
  options.shapes = revisions_.get();
  options.known_logs = [this] { return journal_->known_logs(); };
  options.has_claim = [this] { return !logs_ || logs_->has_claim(); };
  if (memory_) {
    options.admit_revision = std::bind_front(&control::JournalMemory::admit_revision, &*memory_);
    options.stored_version = std::bind_front(&control::JournalMemory::noted_version, &*memory_);
  }
  options.follow = [this](config::Config next) { return follow(std::move(next)); };
  options.check_host = std::bind_front(&Host::check_application, this);
  options.types = {&current_, lanes_.get(), &types_, sources_.get(), view_of_sharding()};
  options.registry = &*registry_;
  options.writers = &*writers_;
  options.store = &*deployments_;
  options.wake = [this] { control_.put([] {}); };
  if (strategies_) options.on_strategies = [this](const auto& loaded) { strategies_->follow(loaded); };
  if (sharding_) {
    options.make_peers = [this, wake = options.wake](deployment::PeerService& service) -> deployment::Peers& {
      return peers_.emplace(control::ClusterPeers::Options{sharding_.get(), &service, wake});
    };
  }
  loading_.emplace(std::move(options));
}

void Host::make_features() {
  rehearsals_.emplace(
      rehearsal::HostParts{&current_, lanes_.get(), &types_, sources_.get(),
                           stores_ ? &stores_->store() : nullptr, &replicas_.board(), view_of_sharding()},
      *loading_, [this] { control_.put([] {}); });
  requests_.emplace(control_, *loading_, std::bind_front(&rehearsal::Rehearsals::request, &*rehearsals_),
                    config_.node.accept_modules);
  const auto use_strategy = [this](std::string type, std::string name,
                                   std::map<std::string, std::string> settings,
                                   management::Callback<void> done) {
    requests_->use_strategy({std::move(type), std::move(name), std::move(settings), config_.node.name},
                            std::move(done));
  };
  parts_.reset(new control::HostParts{.config = current_,
                                      .control = control_,
                                      .lanes = *lanes_,
                                      .types = types_,
                                      .loading = *loading_,
                                      .sources = sources_.get(),
                                      .outputs = outputs_->current(),
                                      .dead_letters = *dead_letters_,
                                      .store = stores_ ? &stores_->store() : nullptr,
                                      .sharding = sharding_.get(),
                                      .use_strategy = use_strategy});
  add_features(*parts_, {.application = *requests_,
                         .runtime = loading_->runtime(),
                         .watchdog = *watchdog_,
                         .journal = {logs_.get(), stores_.get()},
                         .crashes = *crashes_,
                         .replicas = replicas_,
                         .shedder = *shedder_,
                         .ports = ports_,
                         .credentials = credentials_.get(),
                         .traces = traces_.get()});
}

// A type that is running has already been compared with the journal, unless it is about to be reopened.
Result<void> Host::check_application(const config::Config& next, const std::set<std::string>& types) const {
  process::Problems problems;
  problems.add(outputs_->check(next));
  for (const std::string& type : types) {
    problems.add(control::check_not_renamed(*lanes_, next, type));
    const auto open = lanes_->find_type(type);
    const bool is_running = open && !lanes_->is_withdrawn(*open);
    if (is_running && open->definition == next.definition_of(type)) continue;
    problems.add(control::check_with_journal(next, type, types, *journal_));
  }
  return problems.result();
}

// The members compare their journals' identities, so a host joins only when it knows its own.
Result<application::HostFacts> Host::facts() const {
  application::HostFacts facts{
      .knows_journal = journal_->has_tried_catalog() && loading_->controller().keeper().is_admitted(),
      .has_joined = !sharding_};
  if (sharding_ && !cluster_ && needs_journal(config_)) {
    SHOAL_TRY(identity, logs_->identity());
    facts.knows_journal = facts.knows_journal && identity;
  }
  if (has_joined() && lifecycle_.phase() == application::HostPhase::joining) {
    SHOAL_TRY(may_use_journal, node::has_journal_of_cluster(config_, *cluster_->view()));
    facts.has_joined = may_use_journal;
  }
  facts.has_application = loading_->controller().is_running();
  facts.knows_crashes =
      !sharding_ || (crashes_->has_tried_all() && (!memory_ || memory_exchange_->has_tried_all()));
  facts.is_loading_modules = loading_->deployer().is_loading_first_file();
  facts.has_tried_types = !facts.is_loading_modules && loading_->types().has_tried();
  facts.is_up = !sharding_ || (cluster_ && cluster_->view()->is_up());
  return facts;
}

// Fails if the host must exit.
Result<void> Host::advance() {
  if (logs_ && loading_->controller().keeper().is_admitted()) logs_->begin_claim();
  if (logs_) SHOAL_TRYV(logs_->check_claim());
  if (std::optional<Error> refusal = loading_->controller().refusal()) return std::move(*refusal);
  SHOAL_TRY(known, facts());
  const application::HostStep step = lifecycle_.advance(known, process::steady_ms());
  if (step.actions.joins && sharding_) SHOAL_TRYV(make_cluster());
  if (step.actions.opens_types) {
    loading_->types().open_types();
    if (sources_) sources_->start();
    control_.put([] {});
  }
  if (step.actions.releases_workers) lanes_->release_workers();
  // The coordinator waits for this with a new type. Otherwise the fastest host would get all its shards.
  const bool is_settled = known.has_tried_types || step.actions.releases_workers;
  if (sharding_ && is_settled) sharding_->set_settled_revision(current_.get()->revision);
  loading_->status().set_step(step);
  return success();
}

void Host::enter(application::HostPhase phase) {
  lifecycle_.stop(phase);
  loading_->status().set_step({phase});
}

sources::ViewOfSharding Host::view_of_sharding() const {
  if (!sharding_) return {};
  return [this] { return sharding_->view(); };
}

Result<void> Host::make_cluster() {
  SHOAL_TRY(identity, logs_ ? logs_->identity() : std::optional<journal::JournalId>());
  SHOAL_TRY(options, node::options_of(config_));
  if (identity) node::name_journal(config_, *identity, logs_->place(), options);
  if (!cluster_has_journal(config_)) {
    SHOAL_TRY(former_members, former_members_.read(config_.cluster.name));
    options.former_members = std::move(former_members);
  }
  options.uid = cluster::Uid{host_number_};
  options.on_members = [this](node::Members members) { sharding_->follow(std::move(members)); };
  SHOAL_TRY(cluster, node::ClusterNode::start(std::move(options)));
  cluster_ = std::move(cluster);
  other_members_.emplace(
      *cluster_, [this] { return sharding_->view(); }, parts_->routes);
  parts_->shards.attach(*cluster_, *other_members_);
  parts_->features.join(*other_members_);
  peers_->attach(*other_members_);
  if (memory_exchange_) memory_exchange_->attach(*other_members_);
  crash_notifier_.emplace(*other_members_);
  return start_sharding();
}

Result<void> Host::start_sharding() {
  host_sharding::ShardingThread::Options options{&config_, cluster_.get(), lanes_.get()};
  options.strategies = &*strategies_;
  if (logs_) {
    SHOAL_TRY(log, logs_->coordinator_log(sharding_->waker()));
    options.log = std::move(log);
  }
  options.memory_bytes_max = memory_limit_;
  options.resident_bytes = [] { return control::read_memory_used(); };
  if (logs_) options.journal_silence_ms = [this] { return logs_->silence_ms(); };
  if (sources_) options.source_silence_ms = [this] { return sources_->silence_ms(); };
  sharding_->start(std::move(options));
  return success();
}

// The lanes get these changes before the commands for any type or module version that needs them.
Result<void> Host::follow_outputs(const config::Config& next) {
  SHOAL_TRYV(outputs_->follow(next, *writers_));
  lanes_->follow_sinks(outputs_->formats());
  replicas_.follow(next);
  limits_.follow(next);
  control::follow_source_names(next, *lanes_);
  return success();
}

// Makes the running parts follow another application. After a failure, nothing has changed.
Result<void> Host::follow(config::Config next) {
  SHOAL_TRYV(follow_outputs(next));

  current_.set(std::move(next));
  if (sources_) sources_->follow();
  if (sharding_) sharding_->follow(*current_.get());
  return success();
}

// A file that cannot be read changes nothing. The host's keys take effect even if its application is refused.
void Host::reload() {
  const auto next = read_again_();
  if (!next) {
    spdlog::error("the configuration was not reloaded, and the previous one stays in effect: {}",
                  next.error().message);
    parts_->health.reload_refused(next.error().message);
    return;
  }
  for (const std::string& warning : next.value().warnings) spdlog::warn("{}", warning);
  const config::Reload reload = config::apply_reload(loaded_, next.value());
  own_file_ = next.value();
  const config::HostConfig& own = config_;
  const std::shared_ptr<const config::Application> application = current_.get();
  current_.set({own, *application});
  process::change_logging(config_.log);
  const std::chrono::microseconds spin(config_.node.lane_spin_us);
  lanes_->on_each_lane([spin](engine::Lane& lane) { lane.set_spin(spin); });
  spdlog::info("reloaded the configuration: {} keys changed", reload.changed.size());
  for (const std::string& key : reload.changed) spdlog::info("{} has changed", key);
  for (const std::string& key : reload.needs_restart)
    spdlog::warn("changing {} requires a restart: the previous value stays in effect", key);
  if (cluster_) {
    const auto keys = cluster_->reload_allow_list();
    if (!keys)
      spdlog::error("the allow list was not reloaded, and the previous one stays in effect: {}",
                    keys.error().message);
  }
  loading_->reload([this, reload](const Result<void>& applied) {
    if (applied) return parts_->health.reload_applied(reload);
    spdlog::error("the application in the host's file was not applied: {}", applied.error().message);
    parts_->health.reload_refused(applied.error().message);
  });
}

// A downed host must exit immediately, because the remaining members rely on that and take over its entities.
void Host::end_if_downed() {
  if (!has_left() || !node::is_unwanted(cluster_->ended()->reason)) return;
  spdlog::critical("this host was downed ({}) and exits immediately: restart it to rejoin the cluster",
                   cluster_->ended()->text);
  loading_->deployer().begin_stop();
  process::await_log();
  std::_Exit(process::exit_failed);
}

void Host::poll_parts() {
  end_if_downed();
  const std::int64_t epoch_ms = process::unix_ms();
  watchdog_->check(steady_clock::now(), epoch_ms);
  hangs_->check(steady_clock::now(), epoch_ms);
  for (const auto& type : types_.all()) {
    if (type->watchdog) type->watchdog->check(steady_clock::now(), epoch_ms);
  }
  shedder_->poll(steady_clock::now());
  outputs_->poll(steady_clock::now());
  replicas_.poll();
  if (peers_) peers_->poll();
  loading_->poll(steady_clock::now());
  crashes_->poll(loading_->deployer(), steady_clock::now());
  if (memory_exchange_) memory_exchange_->poll(steady_clock::now());
  rehearsals_->poll();
  parts_->features.poll(steady_clock::now());
  parts_->health.poll(steady_clock::now());
  ports_.poll(steady_clock::now());
  if (cluster_ && !cluster_has_journal(config_)) former_members_.follow(*cluster_->view());
  if (cluster_) replicas_.follow(cluster_->view());
  if ((cluster_ || (!sharding_ && replicas_.has_readers())) && load_.is_due(steady_clock::now()))
    publish_load();
  notifier_.poll(steady_clock::now(), [this] { return management::is_ready(parts_->health.checks()); });
}

// Publishes this host's load to the other members, or on a standalone host to its own replicas.
void Host::publish_load() {
  node::LoadSample sample;
  sample.at = steady_clock::now();
  const management::ProcessStatus process = process::read_process_status();
  sample.cpu_seconds = process.cpu_seconds_total;
  sample.resident_bytes = process.resident_memory_bytes;
  sample.processors = std::max(1U, std::thread::hardware_concurrency());
  for (std::uint32_t index = 0; index < lanes_->count(); ++index) {
    const LaneIndex lane{index};
    sample.lanes.push_back({lanes_->lane(lane).cpu_seconds(), watchdog_->state(lane, sample.at).seconds});
  }
  if (sharding_) {
    sample.shards = static_cast<std::uint32_t>(sharding_->view()->count(sharding::Phase::open));
  } else {
    for (const auto& type : types_.all()) sample.shards += type->shard_count;
  }
  if (sources_) {
    for (const management::SourceStatus& source : sources_->status()) {
      sample.lag += static_cast<std::uint64_t>(source.lag.value_or(0));
    }
  }
  const cluster::NodeMetrics metrics = load_.measure(std::move(sample));
  if (cluster_) return cluster_->publish_metrics(metrics);
  replicas_.follow_standalone(host_number_, node::view_of(metrics));
}

int Host::wait(const MoveShards& move_shards) {
  control_.on_hangup([this] { reload(); });
  Result<void> started = success();
  const auto has_to_end = [&] {
    poll_parts();
    started = advance();
    if (!started) return true;
    if (move_shards) move_shards(*lanes_, types_);
    return has_left() || (cluster_ && cluster_->is_told_to_leave());
  };
  control_.run_until(has_to_end, steady_clock::time_point::max());
  if (started) return stop();
  loading_->deployer().begin_stop();
  leave(steady_clock::now() + std::chrono::milliseconds(config_.node.shutdown_grace_ms));
  end_at_start(started.error());
}

// Shuts down in this order:
//   1. Fail the readiness probe, drain and close the ingress, and stop accepting commands.
//   2. Drain the local workers, hand over the shards, drain the workers again, and leave the cluster.
//   3. Stop accepting asks and source records.
//   4. Finish, acknowledge and commit the work in flight.
//   5. Pass the final offsets to the modules that store offsets, and leave the consumer groups.
//   6. Wait until the output of the entities' last turns is acknowledged.
//   7. Stop the threads.
int Host::stop() {
  end_if_downed();
  loading_->deployer().begin_stop();
  notifier_.stopping();
  control_.on_hangup([] { spdlog::info("stopping: ignoring the request to reload the configuration"); });
  enter(application::HostPhase::draining);
  drain_ingress();
  spdlog::info("stopping: no longer accepting input, draining in-flight work for at most {} ms",
               config_.node.shutdown_grace_ms);
  const auto deadline = steady_clock::now() + std::chrono::milliseconds(config_.node.shutdown_grace_ms);
  close_ingress(deadline);
  enter(application::HostPhase::leaving);
  drain_workers(deadline);
  leave(deadline);
  parts_->refuses_messages = true;
  if (sharding_) sharding_->stop();
  if (sources_) {
    sources_->begin_stop();
    wait_for([] { return std::string("a broker's response to the last request of the sources"); },
             [this] { return sources_->has_stopped(); }, deadline);
  }
  wait_for([] { return std::string("a type to reopen, so that it can handle its waiting messages"); },
           [this] { return !lanes_->has_paused_types() && !lanes_->is_opening(); }, deadline);
  lanes_->drain();
  for (const auto& type : types_.all()) {
    if (!type->pool) continue;
    type->pool->drain();
    spdlog::info("stopping: type {} starts no more turns for records; {} of its turns are still running",
                 type->name, type->pool->running());
  }
  wait_for([this] { return lanes_->unended(); }, [this] { return lanes_->ended(); }, deadline);
  if (sources_ && stop_ == control::ControlLoop::End::condition) {
    sources_->release_offsets();
    wait_for([] { return std::string("modules to store the final offsets of their sources"); },
             [this] { return sources_->are_offsets_released(); }, deadline);
    wait_for([] { return std::string("the sources to leave their consumer groups"); },
             [this] { return sources_->has_left_groups(); }, deadline);
  }
  if (kafka::Producer* producer = outputs_->producer()) {
    wait_for(
        [producer] {
          return fmt::format("the brokers to acknowledge {} emitted records", producer->queue_depth());
        },
        [producer] { return producer->flush(flush_slice).has_value(); }, deadline);
  }
  if (stop_ != control::ControlLoop::End::condition) force_stop(late_step_);
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - steady_clock::now());
  return end_parts(std::max(left, end_timeout_min));
}

// Load balancers need time to notice the failed readiness probe. The host stays a full member meanwhile,
// because it cannot route calls once it has left its cluster.
void Host::drain_ingress() {
  if (ports_.ingress() == nullptr) return;
  ports_.ingress()->drain();
  spdlog::info("stopping: the ingress keeps serving for {} ms", config_.ingress.drain_ms);
  const auto has_to_end = [this] {
    poll_parts();
    return has_left();
  };
  stop_ = control_.run_until(has_to_end,
                             steady_clock::now() + std::chrono::milliseconds(config_.ingress.drain_ms));
  if (stop_ == control::ControlLoop::End::signal) force_stop("the ingress to drain");
  stop_ = control::ControlLoop::End::condition;
}

// The first round precedes the handover, because no shard may be left to receive the workers' messages if all
// hosts stop at once. The second covers what this host's entities have sent to the workers meanwhile. In a
// cluster, `leave` runs it.
void Host::drain_workers(steady_clock::time_point deadline) {
  if (has_left() || !workers_.emplace(*lanes_, types_).has_workers()) return workers_.reset();
  (cluster_ ? parts_->refuses_local_messages : parts_->refuses_messages) = true;
  if (!cluster_ && sources_) {
    for (const engine::SourceIndex source : sources_->indexes()) lanes_->hold_source(source);
  }
  for (int rounds = cluster_ ? 1 : 2; rounds > 0; --rounds) {
    const auto now = steady_clock::now();
    workers_->begin(now + (deadline - now) / 4);
    wait_for([this] { return workers_->unconfirmed() + " to drain"; },
             [this] { return workers_->has_ended(); }, deadline);
  }
  if (stop_ != control::ControlLoop::End::condition) force_stop(late_step_);
}

void Host::close_ingress(steady_clock::time_point deadline) {
  if (ports_.ingress() == nullptr) return;
  ports_.ingress()->begin_stop();
  wait_for([] { return std::string("the last calls on the ingress"); },
           [this] { return ports_.ingress()->has_stopped(); }, deadline);
  if (stop_ != control::ControlLoop::End::condition) force_stop(late_step_);
}

// Waits for a shutdown step, unless an earlier step did not complete. A slow step is logged with the
// description from `what`.
void Host::wait_for(const std::function<std::string()>& what, const std::function<bool()>& is_over,
                    steady_clock::time_point deadline) {
  if (stop_ != control::ControlLoop::End::condition) return;
  bool is_slow = false;
  const auto poll = [&] {
    if (is_slow) parts_->health.set_shutdown_step(what());
    poll_parts();
    return is_over();
  };
  stop_ = control_.run_until(poll, std::min(deadline, steady_clock::now() + stop_step_quiet));
  if (stop_ == control::ControlLoop::End::deadline && steady_clock::now() < deadline) {
    spdlog::info("stopping: waiting for {}", what());
    is_slow = true;
    stop_ = control_.run_until(poll, deadline);
    parts_->health.set_shutdown_step("");
  }
  if (stop_ != control::ControlLoop::End::condition) late_step_ = what();
}

// A separate guard enforces stop signals, because the control thread may be blocked on an unresponsive disk.
void Host::guard_signals() {
  const auto timeout = std::max(std::chrono::milliseconds(config_.node.shutdown_grace_ms), end_timeout_min);
  signal_guard_.emplace(
      timeout,
      [](const std::string& step) {
        spdlog::error(
            "forced shutdown while waiting for {}: unfinished records will be read again after the restart",
            step.empty() ? "the control thread" : step);
        process::await_log();
        std::_Exit(process::exit_failed);
      },
      process::StopGuard::From::signal);
}

// Exits without joining threads, because a lane may be stuck in a turn that never ends.
void Host::force_stop(const std::string& late_step) const {
  spdlog::error(
      "forced shutdown ({}) while waiting for {}: unfinished records will be read again after the restart",
      stop_ == control::ControlLoop::End::signal ? "second signal" : "the grace period has expired",
      late_step);
  for (const auto& type : types_.all()) {
    for (const std::string& id : control::running_entities(*type))
      spdlog::error("entity {} of type {} is still in a turn", id, type->name);
  }
  process::await_log();
  std::_Exit(process::exit_failed);
}

// Stops threads and closes handles in reverse order of startup, after all work is finished and committed.
// Parts that are not listed here are destroyed with this object.
int Host::end_parts(std::chrono::milliseconds timeout) {
  guard_.emplace(timeout, [](const std::string& step) {
    spdlog::error(
        "forced shutdown: {} did not stop in time; all consumed records are processed and committed", step);
    process::await_log();
    std::_Exit(process::exit_failed);
  });
  signal_guard_.reset();
  enter(application::HostPhase::stopped);
  int code = exit_code_of_cluster();
  if (const std::string worker = workers_ ? workers_->unconfirmed() : ""; !worker.empty()) {
    spdlog::error("{} has not drained, so work that it has accepted may be lost", worker);
    code = process::exit_failed;
  }
  const auto end = [this](const char* name, auto& part) {
    guard_->enter(name);
    part.reset();
  };
  guard_->enter("an HTTP server");
  ports_.stop();
  parts_->features.stop([this](const char* what) { guard_->enter(what); });
  end("a rehearsal", rehearsals_);
  end("the sender of crash notices", crash_notifier_);
  end("the handler of requests from other members", other_members_);
  const std::string module = loading_->status().current();
  guard_->enter(module.empty() ? "the module thread"
                               : fmt::format("module {}, which is being loaded,", module));
  loading_.reset();
  end("a format that is opening a sink", writers_);
  end("the journal's log of revisions", revisions_);
  guard_->enter("a lane thread");
  lanes_->join();
  guard_->enter("a thread of a blocking type");
  for (const auto& type : types_.all()) {
    if (type->pool) type->pool->join();
  }
  end("the management API", parts_);
  end("a trial of renewed Kafka credentials", credentials_);
  end("the membership or transport thread", cluster_);
  guard_->enter("the Kafka producer");
  outputs_->end_producer();
  guard_->enter("the transactional producer");
  outputs_->end_transactions();
  end("the Kafka client of the sources, or a module that stores offsets,", sources_);
  end("the coordinator's log", sharding_);
  end("a strategy process", strategies_);
  end("the reader of the journal's catalog", journal_);
  guard_->enter("the claim on the journal");
  if (logs_) logs_->release_claim();
  guard_->enter("the monitor of the journal topics");
  if (logs_) logs_->stop();
  end("a lane", lanes_);
  end("the writer of the file journal-memory", memory_);
  end("the state store", stores_);
  end("the exporter of spans", traces_);
  guard_->enter("a loaded module");
  spdlog::info("stopped");
  return code;
}

// The shards are handed over to other members while the lanes still run. Their new homes may read ahead
// for a third of the time. After half of the time, the remaining shards are closed without a handover. The
// host leaves only when it has no shards, because the other members then open them immediately.
void Host::leave(steady_clock::time_point deadline) {
  using End = control::ControlLoop::End;
  if (!cluster_ || has_left()) return;
  spdlog::info("stopping: leaving the cluster");
  if (workers_) sharding_->delay_parting(true);
  has_joined() ? cluster_->begin_leave() : cluster_->leave();
  const auto what = [this] { return leave_blocker(); };
  bool is_draining = false;
  const auto is_over = [&] {
    if (workers_ && sharding_->view()->running() == 0 && !std::exchange(is_draining, true)) {
      const auto now = steady_clock::now();
      workers_->begin(now + (deadline - now) / 4);
    }
    if (is_draining && workers_->has_ended()) sharding_->delay_parting(false);
    return has_left();
  };
  const auto leaves_within_one_part_in = [&](int parts) {
    const auto now = steady_clock::now();
    wait_for(what, is_over, now + (deadline - now) / parts);
    if (stop_ == End::signal) force_stop(late_step_);
    return std::exchange(stop_, End::condition) == End::condition;
  };
  if (leaves_within_one_part_in(3)) return;
  sharding_->end_warm_ups();
  if (leaves_within_one_part_in(4)) return;  // a quarter of the remaining two thirds
  sharding_->close_all();
  wait_for(
      what, [this] { return sharding_->view()->running() == 0; }, deadline);
  if (stop_ != End::condition) force_stop(late_step_);
  if (leaves_within_one_part_in(2)) return;
  spdlog::warn(
      "stopping: the cluster did not confirm the leave in time, so it will mark this host unreachable");
}

std::string Host::leave_blocker() const {
  const auto view = sharding_->view();
  const std::size_t closing = view->count(sharding::Phase::closing);
  if (closing > 0) return fmt::format("{} shards to close", closing);
  if (view->running() > 0) return fmt::format("the coordinator to reassign {} shards", view->running());
  if (workers_ && !workers_->has_ended()) return workers_->unconfirmed() + " to drain";
  return "the cluster to confirm the leave";
}

int Host::exit_code_of_cluster() const {
  if (!has_left()) return process::exit_ok;
  const cluster::Stop ended = *cluster_->ended();
  if (ended.reason == cluster::StopReason::left) return process::exit_ok;
  spdlog::error("this host is not a member of the cluster: {}{}{}", cluster::name_of(ended.reason),
                ended.text.empty() ? "" : ": ", ended.text);
  return ended.reason == cluster::StopReason::join_refused ? process::exit_bad_config : process::exit_failed;
}

}  // namespace

int run(config::Loaded loaded, const ReadAgain& read_again, const MoveShards& move_shards) {
  process::raise_open_files_limit();
  process::create_private_files();
  for (const std::string& warning : loaded.warnings) spdlog::warn("{}", warning);
  for (const std::string& warning : process::permission_warnings(loaded.config)) spdlog::warn("{}", warning);
  Host host(std::move(loaded), read_again);
  if (const auto started = host.start(); !started) end_at_start(started.error());
  return host.wait(move_shards);
}

}  // namespace shoal::host
