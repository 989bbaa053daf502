#include "host/sharding/sharding_thread.hpp"

#include <pthread.h>
#include <spdlog/spdlog.h>

#include <chrono>
#include <utility>

#include "host/config/strategy_consistency.hpp"
#include "host/config/type_settings.hpp"
#include "host/node/cluster_options.hpp"
#include "host/process/clock.hpp"
#include "host/sharding/conversion.hpp"
#include "host/sharding/request_queue.hpp"
#include "host/sharding/shard_reconciler.hpp"

namespace shoal::host_sharding {

namespace {

using transport::Channel;

static_assert(engine::HostLink::bytes_max <= transport::Limits{}.message_bytes_max);
static_assert(config::default_strategy == sharding::least_shards_name &&
              config::strategy_bytes_max == sharding::choice_bytes_max &&
              config::strategies_bytes_max == sharding::choices_bytes_max);

class TransportLink final : public engine::HostLink {
 public:
  TransportLink(std::shared_ptr<transport::Link> link, cluster::Uid to) : link_(std::move(link)), to_(to) {}

  bool is_open() const override { return link_->is_connected() || link_->waiting_bytes(Channel::user) == 0; }
  bool send(std::string_view bytes) override {
    transport::Batch batch(Channel::user);
    batch.add(bytes);
    return link_->send(batch, to_).has_value();
  }

 private:
  const std::shared_ptr<transport::Link> link_;
  const cluster::Uid to_;
};

sharding::Config sharding_config(const config::Config& config, const std::string& address) {
  sharding::Config made;
  made.lanes = config.node.lanes;
  made.has_journal = cluster_has_journal(config);
  if (made.has_journal) {
    made.coordinator_role = node::journal_role;
    made.identity = {config.cluster.name, config.cluster.renamed_from, config.node.name, address,
                     needs_journal(config)};
  }
  made.members_min = config.cluster.members_min;
  made.moves_max = config.sharding.moves_max;
  made.quiet_ms = config.sharding.quiet_ms;
  made.handover_timeout_ms = config.sharding.handover_timeout_ms;
  made.plan_interval_ms = config.sharding.plan_interval_ms;
  made.plan_timeout_ms = config.sharding.plan_timeout_ms;
  made.cooldown_ms = config.sharding.cooldown_ms;
  made.warm_up_ms = config.sharding.warm_up_ms;
  return made;
}

ShardReconciler::Application application_of(const config::Config& config) {
  ShardReconciler::Application made{config.revision};
  for (const auto& [type, strategy] : config.strategies) {
    sharding::Choice choice{strategy.name};
    for (const auto& [key, value] : strategy.settings) choice.settings.push_back({key, value});
    made.choices.push_back({to_sharding(journal::type_number(log_name_of(config, type))), std::move(choice)});
  }
  for (const config::EntityType& type : config.types) {
    // A gateway lacks the journal's role, which keeps it from getting shards that have a log.
    const bool is_barred = type.durability != config::Durability::none && !needs_journal(config);
    made.types[type.name] = {is_barred ? node::journal_role : type.role,
                             static_cast<std::uint8_t>(type.standbys)};
    if (type.durability != config::Durability::none) made.durable_types.push_back(type.name);
    // The table keeps the partitioner under the former name, until the renamed type is offered.
    if (!type.renamed_from.empty()) made.durable_types.push_back(type.renamed_from);
  }
  return made;
}

}  // namespace

ShardingThread::ShardingThread() : requests_(std::make_unique<RequestQueue>(waker())) {
  auto first = std::make_shared<ShardingView>();
  first->issues.push_back(
      {sharding::HealthIssue::Kind::not_joined, "this host has not joined its cluster yet"});
  view_ = std::move(first);
}

ShardingThread::~ShardingThread() { stop(); }

std::function<void()> ShardingThread::waker() const {
  return [alarm = alarm_] { alarm->ring(); };
}

void ShardingThread::follow(node::Members members) {
  {
    const std::lock_guard lock(mutex_);
    if (members_)
      members.events.insert(members.events.begin(), members_->events.begin(), members_->events.end());
    members_ = std::move(members);
  }
  alarm_->ring();
}

void ShardingThread::on_shard_event(const engine::ShardEvent& event) { reconciler_->on_shard_event(event); }

void ShardingThread::start(Options options) {
  node_ = options.node;
  transport::Transport& transport = node_->transport();
  ShardReconciler::Options made;
  made.self = node_->uid();
  made.config = sharding_config(*options.config, node_->address());
  made.lanes = options.lanes;
  made.log = std::move(options.log.log);
  made.observer = std::move(options.log.observer);
  made.on_ruling = [this](cluster::Ruling ruling) { node_->obey(std::move(ruling)); };
  made.strategies = options.strategies;
  // A message is dropped if the send queue is full. The next heartbeat reveals what is missing.
  made.send = [&transport](const cluster::Profile& to, std::string_view bytes) {
    static_cast<void>(transport.send(to.address, Channel::sharding, bytes, to.uid));
  };
  made.link_to = [&transport](const cluster::Profile& to) {
    auto link = transport.link(to.address);
    return link ? std::make_shared<TransportLink>(std::move(link), to.uid) : nullptr;
  };
  made.wake = waker();
  made.memory_bytes_max = options.memory_bytes_max;
  made.resident_bytes = options.resident_bytes;
  made.journal_silence_ms = std::move(options.journal_silence_ms);
  made.source_silence_ms = std::move(options.source_silence_ms);
  reconciler_ = std::make_unique<ShardReconciler>(std::move(made));
  {
    const std::lock_guard lock(mutex_);
    if (!config_) config_ = std::make_unique<const config::Config>(*options.config);
  }

  node_->listen(Channel::sharding, waker());
  node_->listen(Channel::user, [this, &transport] {
    sections_.take_all(transport, [this](const transport::Received& received, std::string_view bytes) {
      return reconciler_->receive_section(received.from->uid, bytes);
    });
  });
  thread_ = std::thread([this] { run(); });
}

void ShardingThread::follow(const config::Config& config) {
  auto copy = std::make_unique<const config::Config>(config);
  {
    const std::lock_guard lock(mutex_);
    config_.swap(copy);
  }
  alarm_->ring();
}

void ShardingThread::set_settled_revision(std::uint64_t revision) {
  {
    const std::lock_guard lock(mutex_);
    if (std::exchange(settled_revision_, revision) == revision) return;
  }
  alarm_->ring();
}

void ShardingThread::end_warm_ups() {
  ends_warm_ups_ = true;
  alarm_->ring();
}

void ShardingThread::delay_parting(bool is_delayed) {
  is_parting_delayed_ = is_delayed;
  alarm_->ring();
}

void ShardingThread::close_all() {
  closes_all_ = true;
  alarm_->ring();
}

void ShardingThread::stop() {
  is_stopping_ = true;
  alarm_->ring();
  if (thread_.joinable()) thread_.join();
  requests_->close();
}

std::shared_ptr<const ShardingView> ShardingThread::view() const {
  const std::lock_guard lock(mutex_);
  return view_;
}

void ShardingThread::run() {
  pthread_setname_np(pthread_self(), "sharding");
  bool has_let_go = false;
  while (!is_stopping_) {
    const std::int64_t now_ms = process::steady_ms();
    take_members(now_ms);
    take_application();
    take_messages(now_ms);
    for (auto& [id, request] : requests_->take()) reconciler_->request(id, std::move(request));
    if (ends_warm_ups_) reconciler_->end_warm_ups();
    if (closes_all_) reconciler_->close_all();
    reconciler_->delay_parting(is_parting_delayed_);
    reconciler_->step({now_ms, static_cast<std::uint64_t>(process::unix_ms())});
    {
      const std::lock_guard lock(mutex_);
      view_ = reconciler_->view();
    }
    requests_->answer(reconciler_->take_replies());
    if (reconciler_->may_leave() && !std::exchange(has_let_go, true)) node_->leave();
    alarm_->wait(reconciler_->wakeup_ms() - process::steady_ms());
  }
}

void ShardingThread::take_members(std::int64_t now_ms) {
  std::unique_lock lock(mutex_);
  const std::optional<node::Members> members = std::exchange(members_, std::nullopt);
  lock.unlock();
  if (!members) return;
  reconciler_->follow({members->table, members->events, members->is_acknowledged, members->would_survive,
                       members->stable_after_ms, members->removal_margin_ms, members->downs_by_journal,
                       members->may_form_cluster},
                      now_ms);
}

void ShardingThread::take_application() {
  std::unique_lock lock(mutex_);
  const std::unique_ptr<const config::Config> config = std::move(config_);
  reconciler_->set_settled_revision(settled_revision_);
  lock.unlock();
  if (!config) return;
  if (const Result<void> followed = reconciler_->follow(application_of(*config)); !followed)
    spdlog::error("sharding: ignoring the strategies of revision {}: {}", config->revision,
                  followed.error().message);
}

void ShardingThread::take_messages(std::int64_t now_ms) {
  messages_.take_all(node_->transport(), [&](const transport::Received& received, std::string_view bytes) {
    return reconciler_->receive(received.from->uid, bytes, now_ms);
  });
}

}  // namespace shoal::host_sharding
