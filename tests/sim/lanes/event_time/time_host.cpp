#include "tests/sim/lanes/event_time/time_host.hpp"

#include <algorithm>

#include "host/engine/partitions/partition_time.hpp"
#include "host/features/lane_parts.hpp"

namespace shoal::sim::event_time {

using std::chrono::milliseconds;

TimeHost::TimeHost(TimeRun& run, hosts::SharedJournal& journal, MachineStates* store, std::uint64_t uid,
                   TimeBugs::Publish publish)
    : run_(run),
      uid_(uid),
      bugs_(run, std::move(publish)),
      logs_(journal, run.chance),
      store_(store),
      budget_(store != nullptr
                  ? budget_of_ten_rows()
                  : std::make_shared<engine::RowBudget>(run.plan.has_tight_memory ? 8'000 : 1'000'000)),
      sources_(run.plan.topics.size()) {
  std::vector<std::unique_ptr<engine::Lane>> lanes;
  const std::uint32_t count = run.chance.once_in(4) ? 2 : 1;
  for (LaneIndex index{0}; index.value < count; ++index.value) lanes.push_back(make_lane(index, count));
  group_.emplace(std::move(lanes), engine::PolicyOf{}, limits_);
  group_->on_source_failed([this](const engine::SourcePlan&, const Error& why) { run_.breach(why.message); });
  const auto shard_of = [](shoal_bytes id, std::uint32_t shards) {
    return static_cast<std::uint32_t>(id.data[0] - '0') % shards;
  };
  for (std::size_t stage = 0; stage < stages.size(); ++stage) {
    const engine::TypeLayout layout{std::make_shared<engine::Placement>(stages[stage].shard_count, shard_of)};
    types_.push_back(
        group_->open_type({code_.emplace_back(run, bugs_, stage).make()}, layout, policy_of(stage)));
  }
  for (Source& source : sources_) source.count_due_ms = run.now_ms + draw_ms(run.chance, 200);
}

TimeHost::~TimeHost() {
  logs_.die();
  for (LaneIndex index{0}; index.value < group_->count(); ++index.value) {
    senders_[index.value].die();
    for (const auto& type : types_) {
      group_->lane(index).for_each_shard(
          type->number, [](engine::Shard& shard) { shard.throw_away([](const engine::Input&) {}); });
    }
  }
}

std::unique_ptr<engine::Lane> TimeHost::make_lane(LaneIndex index, std::uint32_t count) {
  engine::Lane::Options options;
  options.index = index;
  options.lane_count = count;
  options.sinks = {"out"};
  options.sinks.add_dead_letters("letters");
  options.outputs = {{"out", {}}, {"letters", {}}};
  for (std::size_t stage = 0; stage < stages.size(); ++stage)
    options.dead_letter_routes.defaults[type_of(stage)] = 1;
  options.producer = &senders_.emplace_back(MemorySender::Options{
      &run_.topics, &run_.chance, false, [this, index](auto reports) { group_->lane(index).put(reports); }});
  options.make_reader = [this](const engine::SourcePlan&) -> Result<std::unique_ptr<kafka::PartitionReader>> {
    return std::unique_ptr<kafka::PartitionReader>(std::make_unique<MemoryReader>(run_.topics, run_.chance));
  };
  options.on_issue = std::bind_front(&TimeHost::on_issue, this);
  options.random_seed = run_.chance.below(UINT32_MAX);
  options.host_number = uid_;
  options.hosts = numbers_;
  options.lease = milliseconds(50);
  options.handover_timeout = milliseconds(200);
  options.tell_times = {200 * engine::ns_per_ms, 800 * engine::ns_per_ms};
  options.checkpoint_bytes = run_.plan.checkpoint_bytes;
  options.clock.context = this;
  options.clock.wall =
      options.clock.steady = [](void* host) { return static_cast<TimeHost*>(host)->read_clock_ns(); };
  options.clock.wait = [](void*, milliseconds) {};
  if (store_ != nullptr) shrink_memory(options);
  auto lane = engine::make_lane(std::move(options));
  auto log = bugs_.wrap(logs_.open(hosts::HostLogs::For::lane));
  if (store_ != nullptr) {
    log = std::make_unique<ResumeWatch>(std::move(log), *store_, run_.resumes);
    lane->use_store(store_->connect());
  }
  lane->use_log(std::move(log));
  return lane;
}

engine::TypePolicy TimeHost::policy_of(std::size_t stage) const {
  const TimePlan& plan = run_.plan;
  engine::TypePolicy policy;
  policy.durability = engine::Durability::state;
  policy.is_timed = true;
  constexpr std::int64_t latency_ns = 50 * engine::ns_per_ms;
  if (plan.has_kafka_log) policy.intervals = {latency_ns, latency_ns, latency_ns};
  if (stage > 0) policy.upstream = {type_of(stage - 1)};
  if (stage + 1 < stages.size()) policy.downstream = {type_of(stage + 1)};
  policy.pipeline = {type_of(0), type_of(1), type_of(2)};
  policy.source_count = static_cast<std::uint32_t>(std::ranges::count(plan.topics, stage, &Topic::stage));
  policy.may_forward = plan.forwards && policy.source_count > 0 && !run_.has(TimeBug::own_partitions_only);
  if (policy.may_forward && run_.has(TimeBug::follows_sibling_outputs))
    policy.upstream.push_back(type_of(stage));
  policy.joins_by_timestamp = plan.orders_by_timestamp;
  policy.orders_topics_apart = plan.time.kind == config::RecordTime::message && !plan.has_standbys;
  policy.failure.backoff_min_ms = 100;
  policy.failure.backoff_max_ms = 400;
  if (plan.evicts) policy.passivate_after = milliseconds(100);
  policy.row_budget = budget_;
  return policy;
}

void TimeHost::follow(std::shared_ptr<const engine::Homes> homes) {
  homes_ = std::move(homes);
  group_->follow(homes_);
  is_reconciled_ = false;
}

void TimeHost::receive(std::uint64_t from, std::string_view section) {
  if (const auto received = group_->receive(from, section); !received) run_.breach(received.error().message);
}

void TimeHost::step() {
  if (run_.now_ms < paused_until_ms) return;
  group_->set_paused_sources(run_.paused_sources);
  if (!std::exchange(is_reconciled_, true)) {
    for (const auto& type : types_) {
      for (ShardId shard{0}; shard.value < type->shard_count; ++shard.value) reconcile(*type, shard);
    }
  }
  for (engine::SourceIndex index{0}; index.value < sources_.size(); ++index.value) count_partitions(index);
  if (run_.now_ms >= probe_due_ms_) {
    probe_due_ms_ = run_.now_ms + draw_ms(run_.chance, 300);
    probe_ends();
    note_situations();
  }
  for (LaneIndex index{0}; index.value < group_->count(); ++index.value) {
    bugs_.begin_round(group_->lane(index));
    group_->lane(index).run_once();
    for (std::uint64_t left = run_.chance.below(8); left > 0; --left) senders_[index.value].go_on();
    for (std::uint64_t left = run_.chance.below(6); left > 0; --left) {
      if (run_.now_ms < logs_paused_until_ms || !logs_.work(index.value)) break;
    }
    for (int left = 3; store_ != nullptr && left > 0 && store_->work(); --left) continue;
  }
}

void TimeHost::reconcile(const engine::OpenType& type, ShardId shard) {
  const engine::ShardKey key(type.number, shard);
  const engine::ShardHome& home = homes_->types.at(type.number)[shard.value];
  if (const auto stay = stays_.find(key); stay != stays_.end()) {
    if (stay->second.decision == home.decision || std::exchange(stay->second.is_closing, true)) return;
    group_->close_shard(type, shard, milliseconds(draw_ms(run_.chance, 100)),
                        [this, key](const std::string&) {
                          stays_.erase(key);
                          is_reconciled_ = false;
                        });
  } else if (home.host == uid_) {
    if (group_->read_ahead_progress(type, shard)) run_.situations.insert("standby");
    stays_[key] = {home.decision};
    SHOAL_ASSERT(group_->open_shard(type, shard, {journal::Decision{1, home.decision}, ""}));
  } else if (run_.plan.has_standbys) {
    group_->read_ahead(type, shard);
  }
}

void TimeHost::on_issue(const engine::PartitionEvent& event) {
  using Kind = engine::PartitionEvent::Kind;
  if (event.kind == Kind::stopped || event.kind == Kind::blocked) run_.breach(event.reason);
  if (event.kind == Kind::count_wanted) {
    std::int64_t& due_ms = sources_[event.source.value].count_due_ms;
    due_ms = std::min(due_ms, run_.now_ms + draw_ms(run_.chance, 20));
  }
  if (event.kind != Kind::start_wanted) return;
  const Offset start{run_.topics.partition(event.topic, event.partition.value).committed};
  group_->give_start(*types_[run_.plan.topics[event.source.value].stage], event.partition,
                     {event.source, event.assignment_id, start});
}

void TimeHost::count_partitions(engine::SourceIndex index) {
  const TimePlan& plan = run_.plan;
  Source& source = sources_[index.value];
  if (run_.now_ms < source.count_due_ms || plan.is_broker_down(run_.now_ms)) return;
  source.count_due_ms = run_.now_ms + 4'000;
  const Topic& topic = plan.topics[index.value];
  const std::uint32_t count = run_.now_ms < plan.growth_ms ? topic.partition_count : topic.grown_count;
  engine::SourcePlan added;
  added.source = index;
  added.name = added.group = topic.name;
  added.type = type_of(topic.stage);
  added.message = modules::message_number("add");
  added.time = plan.time;
  added.preparation.reads_time = plan.time.kind == config::RecordTime::message;
  if (plan.forwards) added.misplaced = config::MisplacedRecords::forward;
  added.commit_interval = milliseconds(200);
  added.ahead_records_max = plan.ahead_records_max;
  added.waiting_bytes_max = plan.waiting_bytes_max;
  while (source.partitions->size() < count) {
    const Partition number{static_cast<std::int32_t>(source.partitions->size())};
    auto more = std::make_shared<std::vector<engine::PartitionPlan>>(*source.partitions);
    added.partitions.push_back({topic.name, number, Offset{0}, engine::OutputIndex{1},
                                std::make_shared<engine::PartitionCounters>()});
    more->push_back(added.partitions.back());
    source.partitions = std::move(more);
  }
  const engine::SourceOutline outline{
      .source = index,
      .type = added.type,
      .name = topic.name,
      .partition_counts = {{topic.name, count}},
      .partitions = source.partitions,
      .misplaced = added.misplaced,
      .time = plan.time,
      .counted_ns = run_.has(TimeBug::ignores_growth) ? INT64_MAX : read_clock_ns()};
  for (LaneIndex lane{0}; lane.value < group_->count(); ++lane.value)
    group_->lane(lane).put([outline](engine::Lane& self) { self.outline_source(outline); });
  if (!added.partitions.empty()) group_->open_source(*types_[topic.stage], added);
}

void TimeHost::probe_ends() {
  const bool fails = run_.plan.is_broker_down(run_.now_ms) && !run_.has(TimeBug::idle_during_outage);
  for (std::size_t index = 0; index < sources_.size(); ++index) {
    std::int32_t number = 0;
    for (const engine::PartitionPlan& plan : *sources_[index].partitions) {
      const auto& counters = plan.counters;
      const auto end = std::ssize(run_.topics.partition(run_.plan.topics[index].name, number++).records);
      counters->probed_end = fails ? engine::unanswered_offset : end;
      counters->probed_uncommitted_end = fails ? engine::unknown_offset : end;
      if (!fails) counters->probed_ms = run_.now_ms;
    }
  }
}

void TimeHost::note_situations() {
  if (store_ == nullptr && budget_->is_full()) run_.situations.insert("full memory");
  for (LaneIndex index{0}; index.value < group_->count(); ++index.value) {
    for (const engine::LanePartition* partition : partitions_of(group_->lane(index), run_.plan)) {
      if (partition->admitted_until_ms() == INT64_MIN) run_.situations.insert("alignment");
      if (partition->counters().gated_timestamp >= 0) run_.situations.insert("gate");
      if (partition->counters().is_idle) run_.situations.insert("idleness");
    }
  }
}

engine::Shard* TimeHost::find_open(const engine::ShardKey& key, std::uint64_t decision) {
  for (LaneIndex index{0}; index.value < group_->count(); ++index.value) {
    engine::Shard* shard = group_->lane(index).find_shard(key.first, key.second);
    if (shard != nullptr && shard->is_open() && shard->decision() == decision) return shard;
  }
  return nullptr;
}

std::string TimeHost::text() {
  std::string text;
  for (const engine::ShardTimeStatus& status : board().statuses()) {
    const auto& [epoch, partitions_ms, input_ms, output_ms] = status.watermarks;
    text += fmt::format("\nhost {}, {} shard {}: partitions {}, input {}, output {}, hold {} {}", uid_,
                        (*std::ranges::find(types_, status.type, &engine::OpenType::number))->name,
                        status.shard.value, partitions_ms, input_ms, output_ms,
                        static_cast<int>(status.hold.kind), status.hold.entity);
  }
  for (LaneIndex index{0}; index.value < group_->count(); ++index.value) {
    for (const engine::LanePartition* one : partitions_of(group_->lane(index), run_.plan)) {
      text += fmt::format(
          "\nhost {}, {} partition {} at {}: watermark {} of {}, admits {}, gates {}, forwards {}, join {}, "
          "stash {}",
          uid_, one->plan().topic, one->plan().partition.value, one->position().value, one->watermark_ms(),
          one->time()->watermark().newest_ms(), one->admitted_until_ms(),
          one->counters().gated_timestamp.load(), one->counters().forwards_pending.load(),
          static_cast<int>(one->join()), one->has_stashed());
    }
  }
  return text;
}

}  // namespace shoal::sim::event_time
