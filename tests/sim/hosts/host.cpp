#include "tests/sim/hosts/host.hpp"

#include <algorithm>

#include "host/engine/messages/hosts.hpp"
#include "host/features/lane_parts.hpp"
#include "shoal/base/assert.hpp"
#include "tests/sim/lanes/sleeping_shards.hpp"

namespace shoal::sim::hosts {

namespace {

using std::chrono::milliseconds;

// A lane that sleeps has found nothing to do in its round before.
constexpr std::uint32_t idle_rounds_to_sleep = 2;

}  // namespace

void SharedState::trace(std::size_t node, const std::string& what) const {
  if (plan.trace != nullptr) *plan.trace << world.now_ms() << " node-" << node << " " << what << "\n";
}

// The oracle sees a record at once, so it sees the turns of all hosts in their order. The report comes later.
class Host::Sink final : public kafka::RecordSender {
 public:
  explicit Sink(Host& host) : host_(host) {}

  kafka::SendResult send(LaneIndex, std::uint64_t tag, kafka::SinkTopic, shoal_bytes key, shoal_bytes value,
                         std::span<const shoal_header> headers, std::int64_t) override {
    const SunkRecord record = sunk_record_of(key, value, headers);
    SharedState& around = host_.around_;
    if (around.plan.trace != nullptr)
      around.trace(host_.node_, std::string(to_view(key)) + " emits " + record.value.substr(0, 2'000));
    around.world.trace(std::hash<std::string>{}(record.value));
    reports.push_back({tag, true, false, static_cast<std::uint32_t>(key.size + value.size), ""});
    if (around.workers.emitted(host_.uid_, to_view(key), record)) return {};
    if (around.replicas.emitted(host_.uid_, to_view(key), record)) return {};
    if (around.pipelines != nullptr) {
      around.pipelines->oracle().sunk(record);
    } else {
      around.oracle.emitted(host_.uid_, to_view(key), record);
    }
    return {};
  }

  std::vector<kafka::DeliveryReport> reports;

 private:
  Host& host_;
};

Host::Host(SharedState& around, std::size_t node)
    : around_(around),
      node_(node),
      uid_(around.world.membership(node).self().uid),
      logs_(around.journal, around.chance),
      lanes_(around.plan.lanes.empty() ? 1 + around.chance.below(3) : around.plan.lanes[node]) {
  const auto hosts = std::make_shared<engine::Hosts>(uid_.value);
  if (around.plan.has_replicas) make_replicas();
  std::vector<std::unique_ptr<engine::Lane>> made;
  for (std::uint32_t index = 0; index < lanes_.size(); ++index) made.push_back(make_lane(index, hosts));
  const auto policy_with_budget = [&plan = around.plan, budget = budget_of_ten_rows()](const auto& type) {
    engine::TypePolicy policy = policy_of(plan, type);
    if (plan.is_large) policy.row_budget = budget;
    return policy;
  };
  group_.emplace(std::move(made), policy_with_budget, limits_);
  group_->on_source_failed([this](const engine::SourcePlan& plan, const Error& why) {
    around_.oracle.breach("source " + plan.name + ": " + why.message);
  });
  make_reconciler();
  for (std::uint32_t type = 0; type < around.plan.type_count(); ++type) open_type(type);
  for (std::size_t type = 0; type < worker_types_of(around.plan).size(); ++type)
    open_worker_type(around.plan.type_count() + type);
}

Host::~Host() {
  for (std::uint32_t lane = 0; lane < lanes_.size(); ++lane) {
    for (const auto& type : types_) {
      group_->lane(LaneIndex{lane}).for_each_shard(type->number, [](engine::Shard& shard) {
        shard.throw_away([](const engine::Input&) {});
      });
    }
  }
}

// Each look at the clock takes a microsecond.
std::int64_t Host::steady_ns() {
  return steady_ns_ = std::max(steady_ns_ + 1'000, now_ms() * engine::ns_per_ms);
}

std::unique_ptr<engine::Lane> Host::make_lane(std::uint32_t index,
                                              const std::shared_ptr<engine::Hosts>& hosts) {
  LaneState& state = lanes_[index];
  state.host = this;
  state.sink = std::make_unique<Sink>(*this);
  engine::Lane::Options options;
  options.index = LaneIndex{index};
  options.lane_count = static_cast<std::uint32_t>(lanes_.size());
  options.sinks = {"out"};
  options.outputs = {{"out", {}}, {"dead-letters", {}}};
  if (around_.pipelines != nullptr) options.dead_letter_routes = pipelines::routes_to(1);
  options.producer = state.sink.get();
  options.make_reader = [this](const engine::SourcePlan&) -> Result<std::unique_ptr<kafka::PartitionReader>> {
    return around_.topics.make_reader();
  };
  options.random_seed = around_.chance.below(UINT32_MAX);
  options.host_number = uid_.value;
  let_shards_sleep(options, options.random_seed);
  options.tell_hold = milliseconds(tell_hold_ms);
  options.on_issue = [this](const engine::PartitionEvent& issue) { on_lane_event(issue); };
  options.lease = milliseconds(500);
  options.checkpoint_bytes = 20'000;
  options.clock.context = &state;
  options.clock.steady = [](void* lane) { return static_cast<LaneState*>(lane)->host->steady_ns(); };
  options.clock.wall = [](void* lane) {
    return static_cast<LaneState*>(lane)->host->around_.world.now_ms() * engine::ns_per_ms;
  };
  options.clock.wait = [](void* context, milliseconds timeout) {
    LaneState& lane = *static_cast<LaneState*>(context);
    lane.due_ms = lane.host->now_ms() + timeout.count();
    ++lane.idle_rounds;
  };
  options.hosts = hosts;
  options.replicas = replicas_ ? &*replicas_ : nullptr;
  options.on_shard = [this, index](const engine::ShardEvent& event) { on_lane_event(index, event); };
  options.handover_timeout = milliseconds(around_.plan.handover_ms);
  if (store_ != nullptr) shrink_memory(options);
  auto lane = engine::make_lane(std::move(options));
  auto log = logs_.open(HostLogs::For::lane);
  if (store_ != nullptr) {
    log = std::make_unique<ResumeWatch>(std::move(log), *store_, around_.resumes);
    lane->use_store(store_->connect());
  }
  if (log) lane->use_log(std::move(log));
  return lane;
}

void Host::make_replicas() {
  engine::Replica replica{type_names[2], {}, replica_bytes_max};
  for (const char* reader : {type_names[0], type_names[1], mirror_type.name})
    replica.readers.push_back(modules::NamedType{reader}.number);
  replica.is_complete = around_.plan.bug == HostsBug::turn_before_replica;
  replicas_.emplace(engine::Replicas{replica}, [this] { wake_lanes(); });
  around_.replicas.host_started(uid_);
}

void Host::make_reconciler() {
  host_sharding::ShardReconciler::Options options;
  options.self = uid_;
  options.config.lanes = static_cast<std::uint32_t>(lanes_.size());
  options.config.has_journal = around_.plan.log != LogKind::none;
  options.config.quiet_ms = 300;
  options.config.handover_timeout_ms = around_.plan.handover_ms;
  if (!around_.plan.warms_up) options.config.warm_up_ms = 0;
  options.lanes = &*group_;
  options.log = logs_.open(HostLogs::For::coordinator);
  options.send = [this](const cluster::Profile& to, std::string_view bytes) {
    around_.world.send(node_, to.uid, std::make_shared<const std::string>(bytes));
  };
  options.link_to = [this](const cluster::Profile& to) { return around_.link(uid_, to.uid); };
  options.wake = [this] { is_reconciler_due_ = true; };
  reconciler_.emplace(std::move(options));
  host_sharding::ShardReconciler::Application application;
  for (const char* type : {type_names[1], type_names[2]})
    application.types[type].standbys = around_.plan.standbys;
  const Result<void> followed = reconciler_->follow(std::move(application));
  SHOAL_ASSERT(followed.has_value());
}

void Host::open_type(std::uint32_t type) {
  const auto partition_of = [](shoal_bytes key, std::uint32_t) { return shard_of(to_view(key)); };
  const std::string name = type_names[type];
  const Replacements* replacements = around_.replacements;
  types_.push_back(group_->open_type(replacements != nullptr ? replacements->rollout_of(type)
                                                             : modules::Rollout{types_of(around_.plan)[type]},
                                     std::make_shared<engine::Placement>(shard_count, partition_of),
                                     "digit"));
  engine::SourcePlan source;
  source.source = engine::SourceIndex{type};
  source.name = source.group = name;
  source.type = types_.back()->number;
  source.message = modules::message_number("do");
  source.commit_interval = milliseconds(200);
  const bool grows = around_.plan.workload == Workload::growth && type > 0;
  if (grows) source.misplaced = config::MisplacedRecords::forward;
  const std::int32_t partition_count = grows ? grown_partition_count : std::int32_t{shard_count};
  for (std::int32_t partition = 0; partition < partition_count; ++partition) {
    source.partitions.push_back(
        {name, Partition{partition}, Offset{0}, std::nullopt, std::make_shared<engine::PartitionCounters>()});
  }
  const engine::SourceOutline outline{
      .source = source.source,
      .type = source.type,
      .name = name,
      .partition_counts = {{name, static_cast<std::uint32_t>(partition_count)}},
      .partitions = std::make_shared<std::vector<engine::PartitionPlan>>(source.partitions),
      .expects_misplaced = true,
      .misplaced = source.misplaced};
  for (LaneIndex lane{0}; grows && lane.value < group_->count(); ++lane.value)
    group_->lane(lane).put([outline](engine::Lane& self) { self.outline_source(outline); });
  group_->open_source(*types_.back(), source);
}

void Host::open_worker_type(std::size_t type) {
  const Replacements* replacements = around_.replacements;
  const std::string partitioner(detail::worker_partitioner);
  types_.push_back(group_->open_type(replacements != nullptr ? replacements->rollout_of(type)
                                                             : modules::Rollout{types_of(around_.plan)[type]},
                                     engine::Placement::of(worker_count, partitioner).value(), partitioner));
}

void Host::on_lane_event(std::uint32_t lane, const engine::ShardEvent& event) {
  const engine::Shard& shard = *group_->lane(LaneIndex{lane}).find_shard(event.type, event.shard);
  const std::string name = shard.type().name + "/" + std::to_string(event.shard.value);
  if (event.kind == engine::ShardEvent::Kind::opened) {
    around_.trace(node_, "has opened " + name + " on lane " + std::to_string(lane));
    around_.oracle.opened(uid_, name);
    std::uint32_t& last_lane = last_lanes_.try_emplace({event.type, event.shard}, lane).first->second;
    if (std::exchange(last_lane, lane) != lane) ++around_.lane_changes;
    if (!shard.is_open()) around_.oracle.breach(name + " is reported open before its log is read");
    const bool has_moved =
        !around_.opened_shards.emplace(event.type, event.shard).second && !shard.is_local();
    if (around_.plan.bug == HostsBug::worker_not_restarted && has_moved && shard.worker() != nullptr)
      shard.worker()->retire();
  } else if (event.kind == engine::ShardEvent::Kind::taken) {
    around_.trace(node_, "has lost " + name);
  }
  reconciler_->on_shard_event(event);
}

// The group's offset of this moment, as the controller of the sources finds it.
void Host::on_lane_event(const engine::PartitionEvent& issue) {
  if (issue.kind == engine::PartitionEvent::Kind::stopped ||
      issue.kind == engine::PartitionEvent::Kind::blocked)
    around_.oracle.breach(issue.topic + ": " + issue.reason);
  if (issue.kind != engine::PartitionEvent::Kind::start_wanted) return;
  const Offset start{around_.topics.committed(issue.topic, issue.partition)};
  const char* lost_reason = start > Offset{0} ? "records have finished that no log knows of" : "";
  group_->give_start(*types_[issue.source.value], issue.partition,
                     {issue.source, issue.assignment_id, start, lost_reason});
}

void Host::receive_sharding(Uid from, const std::string& bytes) {
  for_reconciler_.emplace_back(from, bytes);
  is_reconciler_due_ = true;
}

void Host::receive_user(Uid from, const std::string& bytes) {
  if (around_.pipelines == nullptr) around_.oracle.arrived({from, uid_}, bytes);
  if (const auto taken = group_->receive(from.value, bytes); !taken)
    around_.oracle.breach("a frame is dropped: " + taken.error().message);
  wake_lanes();
}

bool Host::put(const std::string& entity, std::string commands, std::int64_t timeout_ms,
               engine::OnReply on_reply) {
  const std::size_t slash = entity.find('/');
  const auto& type = types_[static_cast<std::size_t>(std::ranges::find(type_names, entity.substr(0, slash)) -
                                                     type_names.begin())];
  engine::Message message;
  message.type = type->number;
  message.shard = ShardId{shard_of(entity)};
  message.id = entity.substr(slash + 1);
  message.message = modules::message_number("do");
  message.body = std::move(commands);
  message.on_reply = std::move(on_reply);
  return put(message, timeout_ms);
}

bool Host::put(engine::Message& message, std::int64_t timeout_ms) {
  const auto& type = *std::ranges::find(types_, message.type, &engine::OpenType::number);
  message.deadline = engine::Clock::time_point(milliseconds(now_ms() + timeout_ms));
  if (around_.plan.bug == HostsBug::doubt_called_refusal) {
    message.on_reply = [on_reply = std::move(message.on_reply)](const Result<engine::Reply>& reply) {
      const bool is_in_doubt = !reply && reply.error().code == ErrorCode::unreachable;
      on_reply(is_in_doubt ? error(ErrorCode::unavailable, reply.error().message) : reply);
    };
  }
  wake_lanes();
  around_.world.plan_wake(node_);
  return group_->put(*type->placement, message);
}

void Host::stall(Part part, std::int64_t length_ms) {
  around_.trace(node_, "stalls part " + std::to_string(static_cast<int>(part)) + " for " +
                           std::to_string(length_ms) + " ms");
  stalled_until_ms_[static_cast<std::size_t>(part)] = now_ms() + length_ms;
}

void Host::burden_first_lane() {
  for (std::size_t type = 0; type < types_.size(); ++type) {
    for (std::uint32_t shard = 0; shard < types_[type]->shard_count; ++shard) {
      if (has_on_lane(0, type, shard)) (*types_[type]->loads)[shard].work_ns += 10'000 * engine::ns_per_ms;
    }
  }
  group_->weigh(1'000);
}

void Host::request(sharding::Request request) {
  ++last_request_.value;
  reconciler_->request(last_request_, std::move(request));
  is_reconciler_due_ = true;
  around_.world.plan_wake(node_);
}

void Host::roll_out() {
  for (std::size_t type = 0; type < types_.size(); ++type)
    group_->roll_out(*types_[type], around_.replacements->rollout_of(type));
  is_reconciler_due_ = true;
  wake_lanes();
  around_.world.plan_wake(node_);
}

void Host::drain() {
  group_->drain();
  for (int round = 0; round < 1'000 && !group_->ended(); ++round) {
    steady_ns_ += 20 * engine::ns_per_ms;
    for (std::uint32_t index = 0; index < lanes_.size(); ++index) {
      engine::Lane& lane = group_->lane(LaneIndex{index});
      lane.put(std::exchange(lanes_[index].sink->reports, {}));
      if (!lane.ended()) lane.run_once();
    }
    if (store_ != nullptr) store_->work();
  }
  if (!group_->ended()) around_.oracle.breach("a host that has left does not end: " + group_->unended());
}

std::int64_t Host::stalled_until_ms(std::uint32_t lane) const {
  return std::max(stalled_until_ms(Part::lanes), lane == 0 ? stalled_until_ms(Part::first_lane) : 0);
}

void Host::wake_lanes() {
  for (LaneState& lane : lanes_) lane.idle_rounds = 0;
}

void Host::step(std::span<const cluster::MemberEvent> events) {
  step_reconciler(events);
  const std::uint64_t first = around_.chance.below(lanes_.size());
  for (std::size_t turn = 0; turn < lanes_.size(); ++turn)
    step_lane(static_cast<std::uint32_t>((first + turn) % lanes_.size()));
}

void Host::step_reconciler(std::span<const cluster::MemberEvent> events) {
  const cluster::Membership& membership = around_.world.membership(node_);
  events_.insert(events_.end(), events.begin(), events.end());
  if (now_ms() >= stalled_until_ms(Part::coordinator_log) && logs_.work(lanes_.size()))
    is_reconciler_due_ = true;
  if (now_ms() < stalled_until_ms(Part::reconciler)) return;
  const std::pair view{membership.table().content(), membership.agreement().is_acknowledged()};
  if (std::exchange(view_, view) != view || !events_.empty()) {
    reconciler_->follow({membership.table(), events_, view.second, membership.would_survive(),
                         membership.stable_after_ms(), membership.removal_margin_ms()},
                        now_ms());
    events_.clear();
    is_reconciler_due_ = true;
  }
  if (!std::exchange(is_reconciler_due_, false) && now_ms() < reconciler_->wakeup_ms()) return;
  for (const auto& [from, bytes] : std::exchange(for_reconciler_, {})) {
    if (const auto taken = reconciler_->receive(from, bytes, now_ms()); !taken)
      around_.oracle.breach(taken.error().message);
  }
  make_up_work();
  reconciler_->step({now_ms(), static_cast<std::uint64_t>(around_.world.now_ms())});
  if (now_ms() >= stalled_until_ms(Part::coordinator_log) && logs_.work(lanes_.size()))
    is_reconciler_due_ = true;
  wake_lanes();
}

// Turns take no time here. Shards get uneven work all the same, so that they come back to other lanes.
void Host::make_up_work() {
  const auto elapsed_ms = static_cast<std::uint64_t>(now_ms() - std::exchange(worked_until_ms_, now_ms()));
  std::uint64_t mixed = around_.plan.seed + node_;
  for (const auto& type : types_) {
    for (engine::ShardLoad& load : *type->loads) {
      mixed = (mixed * 31 + 17) % 101;
      load.work_ns += elapsed_ms * mixed * 1'000;
    }
  }
}

// A lane that has worked may have sent something to the others.
void Host::step_lane(std::uint32_t index) {
  LaneState& state = lanes_[index];
  if (now_ms() >= state.due_ms && state.idle_rounds >= idle_rounds_to_sleep) state.idle_rounds = 0;
  if (state.idle_rounds >= idle_rounds_to_sleep || around_.chance.once_in(4)) return;
  engine::Lane& lane = group_->lane(LaneIndex{index});
  bool has_worked = false;
  if (now_ms() >= stalled_until_ms(index)) {
    const std::uint32_t idle_rounds = state.idle_rounds;
    lane.run_once();
    if (const std::string why = sleeper_with_work(lane); !why.empty()) around_.oracle.breach(why);
    has_worked = state.idle_rounds == idle_rounds;
  }
  if (around_.plan.workload == Workload::floods) {
    for (const auto& type : types_)
      lane.for_each_shard(type->number, [this](engine::Shard& shard) {
        around_.was_blocked |= shard.blockers<engine::Work::message>().has_any(engine::backlog_limits);
      });
  }
  if (now_ms() >= stalled_until_ms(Part::lane_logs) && logs_.work(index)) has_worked = true;
  if (store_ != nullptr && store_->work()) has_worked = true;
  if (logs_.has_overtaken()) around_.oracle.breach("ordered commits: one has overtaken another of its shard");
  if (!state.sink->reports.empty()) {
    if (around_.chance.once_in(2)) lane.put(std::exchange(state.sink->reports, {}));
    has_worked = true;
  }
  if (has_worked) wake_lanes();
}

// What stands still is looked at now and then.
std::int64_t Host::wakeup_ms() const {
  std::int64_t due_ms =
      std::max(is_reconciler_due_ ? 0 : reconciler_->wakeup_ms(), stalled_until_ms(Part::reconciler));
  for (std::uint32_t index = 0; index < lanes_.size(); ++index) {
    const LaneState& lane = lanes_[index];
    const std::int64_t wanted_ms = lane.idle_rounds < idle_rounds_to_sleep ? 0 : lane.due_ms;
    due_ms = std::min(due_ms, std::max(wanted_ms, std::min(stalled_until_ms(index), now_ms() + 20)));
  }
  return due_ms;
}

std::uint64_t Host::sum(const std::function<std::uint64_t(const engine::LaneCounters&)>& of_lane) const {
  std::uint64_t all = 0;
  for (std::uint32_t lane = 0; lane < lanes_.size(); ++lane)
    all += of_lane(group_->lane(LaneIndex{lane}).counters());
  return all;
}

std::string Host::stalled_tells() const {
  std::string all;
  for (std::uint32_t lane = 0; lane < lanes_.size(); ++lane)
    all += group_->lane(LaneIndex{lane}).counters().stalled_tells.text();
  return all;
}

bool Host::retains() const {
  return std::ranges::any_of(
      types_, [](const auto& type) { return type->sum(&engine::TypeCounters::retained_bytes) > 0; });
}

const engine::ChangeFeed* Host::find_feed(ShardId id) const {
  for (std::uint32_t lane = 0; lane < lanes_.size(); ++lane) {
    const engine::Shard* shard = group_->lane(LaneIndex{lane}).find_shard(types_[2]->number, id);
    if (shard != nullptr && shard->is_open()) return shard->journal()->feed();
  }
  return nullptr;
}

bool Host::has(std::size_t type, std::uint32_t shard) const {
  for (std::uint32_t lane = 0; lane < lanes_.size(); ++lane) {
    if (has_on_lane(lane, type, shard)) return true;
  }
  return false;
}

bool Host::has_on_lane(std::uint32_t lane, std::size_t type, std::uint32_t shard) const {
  return group_->lane(LaneIndex{lane}).find_shard(types_[type]->number, ShardId{shard}) != nullptr;
}

}  // namespace shoal::sim::hosts
