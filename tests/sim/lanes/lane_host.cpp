#include "tests/sim/lanes/lane_host.hpp"

#include <algorithm>
#include <utility>

#include "host/features/lane_parts.hpp"
#include "host/features/repair/lane/edit_run.hpp"
#include "shoal/base/bytes.hpp"
#include "tests/sim/lanes/sleeping_shards.hpp"

namespace shoal::sim {

namespace {

constexpr std::int64_t ms = 1'000'000;
constexpr std::int64_t wall_begin_ns = 1'700'000'000'000 * ms;
constexpr engine::StalledBytes tiny_stalled_bytes{.refused = 1, .uncommitted = 1};
constexpr const char* lost_log = "the log does not know it";

std::uint32_t partition_of_id(shoal_bytes key, std::uint32_t) { return shard_of_id(to_view(key)); }

}  // namespace

LaneWorld::Host::Host(LaneWorld& world, std::uint32_t number, std::size_t directory)
    : world_(world),
      number_(number),
      directory_(directory),
      started_ns_(world.now_ns_),
      slower_(static_cast<std::int64_t>(world.chance_.below(5))),
      disk_(world.disk_->process(number)),
      sender_({&world.topics_, &world.chance_, world.plan_.bug == LaneBug::marks_emits_early,
               [this](std::span<const kafka::DeliveryReport> reports) {
                 if (lane_) lane_->put(reports);
               }}),
      lane_fiber_([this] { run_lane_fiber(); }),
      log_fiber_([this] { run_log_fiber(); }) {}

// A host that was killed still has its entities without a log, and those that it has read ahead.
LaneWorld::Host::~Host() {
  if (lane_ == nullptr) return;
  for (const auto& type : world_.types_)
    lane_->for_each_shard(type->number,
                          [](engine::Shard& shard) { shard.throw_away([](const engine::Input&) {}); });
}

std::int64_t LaneWorld::Host::steady_ns() const {
  const std::int64_t passed_ns = world_.now_ns_ - started_ns_ - stood_still_ns_;
  return 3'600'000 * ms + passed_ns / 64 * (64 - slower_) + racing_ns_;
}

std::int64_t LaneWorld::Host::read_steady(void* context) {
  Host& host = *static_cast<Host*>(context);
  if (host.world_.plan_.has_tiny_bounds && host.is_in_lane_) host.watch_bounds();
  host.maybe_stop_lane();
  if (host.is_dead_) host.racing_ns_ += 1'000 * ms;
  const std::int64_t read_ns = host.steady_ns();
  host.maybe_stop_lane();
  return read_ns;
}

// The lane reads the clock before each batch of turns, so no turn runs in a gap between stalls that this
// misses.
void LaneWorld::Host::watch_bounds() {
  for (std::uint32_t type = 0; type < lane_types.size(); ++type) {
    for (std::uint32_t number = 0; number < lane_shards; ++number) {
      const engine::Shard* shard = lane_->find_shard(world_.types_[type]->number, ShardId{number});
      const bool is_stalled =
          shard != nullptr && shard->is_open() &&
          (shard->journal()->emits().refused().bytes() >= tiny_stalled_bytes.refused ||
           shard->journal()->transactions().stalled_bytes() >= tiny_stalled_bytes.uncommitted);
      if (!is_stalled) {
        stalls_.erase({type, number});
      } else if (stalls_.try_emplace({type, number}, world_.stalls_ + 1).second) {
        ++world_.stalls_;
      }
    }
  }
  if (world_.pipelines_) return;  // some of their turns are meant to fail, and their oracle knows which
  for (const auto reason : {engine::DeadLetterReason::overloaded, engine::DeadLetterReason::turn_failed}) {
    const auto index = static_cast<std::size_t>(reason);
    const engine::LaneCounters& counters = lane_->counters();
    if (counters.message_dead_letters_by_reason[index] + counters.record_dead_letters_by_reason[index] > 0)
      world_.oracle_.breach("valid input has become a dead letter: " + std::string(name_of(reason)));
  }
}

std::int64_t LaneWorld::Host::read_wall(void* context) {
  const Host& host = *static_cast<Host*>(context);
  return wall_begin_ns + host.world_.now_ns_ - host.stood_still_ns_ +
         host.suspended_ns_seen_by(Witness::wall_clock);
}

std::int64_t LaneWorld::Host::read_boot(void* context) {
  const Host& host = *static_cast<Host*>(context);
  return host.steady_ns() + host.suspended_ns_seen_by(Witness::boot_clock);
}

// Only one clock of each host sees its suspensions, so that a lease needs both.
std::int64_t LaneWorld::Host::suspended_ns_seen_by(Witness clock) const {
  const Witness witness = number_ % 2 == 0 ? Witness::boot_clock : Witness::wall_clock;
  return clock == witness && world_.plan_.bug != LaneBug::leases_by_steady_clock ? stood_still_ns_ : 0;
}

void LaneWorld::Host::wait(void* context, std::chrono::milliseconds) {
  Host& host = *static_cast<Host*>(context);
  if (host.is_in_lane_ && !host.is_dead_) host.lane_fiber_.stop();
}

void LaneWorld::Host::maybe_stop_lane() {
  if (!is_in_lane_ || is_dead_ || !world_.chance_.once_in(8)) return;
  if (world_.is_quiet_ || !world_.chance_.once_in(world_.plan_.stops_a_pause * world_.plan_.calm))
    return lane_fiber_.stop();
  pause(Pause::lane, world_.now_ns_ + world_.draw_pause_ns());
  lane_fiber_.stop();
}

void LaneWorld::Host::maybe_stand_still() {
  if (!is_in_lane_ || is_dead_ || world_.is_quiet_ || !world_.chance_.once_in(8)) return;
  const std::int64_t lease_ns = world_.plan_.lease_ms * 1'000'000;
  const std::uint64_t more_ns = world_.chance_.below(3 * static_cast<std::uint64_t>(lease_ns));
  pause(Pause::lane, world_.now_ns_ + lease_ns + static_cast<std::int64_t>(more_ns));
  lane_fiber_.stop();
}

void LaneWorld::Host::pause(Pause what, std::int64_t until_ns) {
  world_.trace(number_, "pauses for " + std::to_string((until_ns - world_.now_ns_) / 1000) + " us, " +
                            std::to_string(static_cast<int>(what)));
  if (what != Pause::log) lane_paused_until_ns_ = until_ns;
  if (what != Pause::lane) log_paused_until_ns_ = until_ns;
  if (what == Pause::clock_too) stood_still_ns_ += until_ns - world_.now_ns_;
}

void LaneWorld::Host::run_lane_fiber() {
  is_in_lane_ = true;
  bool goes_on = true;
  while (goes_on && !is_dead_) {
    goes_on = lane_->run_once();
    if (const std::string why = sleeper_with_work(*lane_); !why.empty()) world_.oracle_.breach(why);
  }
  if (goes_on) lane_->run_once();  // which tells it that it has lost everything
  is_in_lane_ = false;
  has_lane_ended_ = true;
}

void LaneWorld::Host::run_log_fiber() {
  try {
    if (open_log()) {
      make_lane();
      journal::FileLaneLog& log = log_->file();
      while (!is_dead_ && !has_lane_ended_) {
        if (!log.work()) log.idle();
        if (world_.plan_.has_store && world_.chance_.once_in(2)) world_.stores_[directory_]->work();
        log_fiber_.stop();
      }
    }
  } catch (const Killed&) {
    world_.note(number_);
  }
  has_log_ended_ = true;
}

bool LaneWorld::Host::open_log() {
  journal::FileLaneLogOptions options;
  options.log.owner = journal::OwnerId{world_.ids_()};
  options.log.data.segment_bytes = world_.plan_.segment_bytes;
  options.log.data.spare_segments_max = 1;
  options.log.data.random = [this] { return world_.ids_(); };
  options.log.memory = &world_.memory_;
  options.record_bytes_max = world_.plan_.record_bytes;
  options.chunk_bytes = 512;
  options.gather_bytes = 512;
  options.scan_step_bytes = 4 * 1024;
  options.ahead = std::launch::deferred;
  options.wake = [] {};
  auto log = journal::FileLaneLog::open(*disk_, std::move(options));
  if (!log) {
    world_.trace(number_, "cannot open its log: " + log.error().message);
    if (world_.is_disk_sound_) world_.oracle_.breach("a log cannot be opened: " + log.error().message);
    return false;
  }
  SpoiledLog::Options spoiled{world_.plan_.bug,
                              &world_.void_records_,
                              &world_.read_ahead_,
                              world_.plan_.has_fragments ? &world_.fragmented_ : nullptr,
                              &world_.topics_,
                              world_.plan_.has_store ? world_.stores_[directory_].get() : nullptr,
                              [this] { maybe_stop_lane(); },
                              [this] { maybe_stand_still(); },
                              {}};
  if (world_.plan_.trace != nullptr)
    spoiled.trace = [this](const std::string& what) { world_.trace(number_, what); };
  opened_ = std::make_unique<SpoiledLog>(std::move(log).value(), std::move(spoiled));
  return true;
}

void LaneWorld::Host::make_lane() {
  engine::Lane::Options options;
  options.sinks = {"out"};
  options.outputs = {{"out", {}}, {"dead-letters", {}}};
  options.producer = &sender_;
  if (world_.plan_.is_exactly_once) {
    // With sound brokers, the marks alone must suffice.
    const bool may_read_outputs = world_.plan_.loses_markers || number_ % 2 == 0;
    transactions_.emplace(MemoryTransactionClient::Options{
        &world_.transactions_, &world_.chance_, std::to_string(number_), world_.plan_.bug,
        [this](const std::string& what) { world_.trace(number_, what); }, may_read_outputs});
    options.transactions = &transactions_->port();
    options.uncommitted_bytes_max = 4'000;
  }
  options.make_reader = [this](const engine::SourcePlan& source) { return make_reader(source.type); };
  options.random_seed = world_.ids_();
  options.host_number = world_.ids_();
  let_shards_sleep(options, options.host_number);
  options.on_issue = [this](const engine::PartitionEvent& issue) {
    world_.trace(number_, "trouble with " + issue.topic + ": " + issue.reason);
    if (issue.reason == lost_log && world_.is_disk_sound_)
      world_.oracle_.breach(issue.topic + ": records have finished that no log knows of");
  };
  const LanePlan& plan = world_.plan_;
  const bool has_longer = plan.longer_lease_ms > 0 && number_ % 2 == 0;
  options.lease = std::chrono::milliseconds(has_longer ? plan.longer_lease_ms : plan.lease_ms);
  options.checkpoint_bytes = world_.plan_.checkpoint_bytes;
  if (plan.has_pipelines || plan.has_junk || plan.has_skips)
    options.dead_letter_routes = pipelines::routes_to(1);
  if (plan.has_tiny_bounds && plan.bug != LaneBug::ignores_stalled_outputs)
    options.stalled_bytes = tiny_stalled_bytes;
  if (plan.has_tiny_bounds) options.held_bytes_max = 2'000;
  if (plan.cuts_replays) options.replay_slice = {};
  if (is_standby_) options.store_backlog_bytes_max = 16 * 1024;  // so that a reader writes often
  if (plan.is_large) shrink_memory(options);
  if (plan.is_large) row_budget_ = budget_of_ten_rows();
  options.clock = {read_steady, read_wall, wait, this, read_boot};
  lane_ = engine::make_lane(std::move(options));
  log_ = opened_.get();
  if (plan.has_store) {
    MachineStates& store = *world_.stores_[directory_];
    lane_->use_log(std::make_unique<ResumeWatch>(std::move(opened_), store, world_.resumes_));
    lane_->use_store(store.connect());
  } else {
    lane_->use_log(std::move(opened_));
  }
  lane_->connect({lane_.get()});
  open_types();
  if (is_draining_) lane_->drain();
}

std::unique_ptr<kafka::PartitionReader> LaneWorld::Host::make_reader(engine::TypeNumber type) {
  MemoryReader::IgnoresRewind ignores_rewind;
  if (world_.plan_.bug == LaneBug::drops_held_records) {
    ignores_rewind = [this, type](Partition partition) {
      return lane_->find_shard(type, ShardId{static_cast<std::uint32_t>(partition.value)})
          ->breaker()
          .is_open();
    };
  }
  return std::make_unique<MemoryReader>(world_.topics_, world_.chance_, std::move(ignores_rewind));
}

void LaneWorld::Host::open_types() {
  for (std::uint32_t type = 0; type < world_.types_.size(); ++type) {
    engine::TypePlan plan;
    plan.placement = std::make_shared<engine::Placement>(lane_shards, partition_of_id);
    plan.type = world_.replacements_ ? world_.replacements_->rollout_of(type).old_type : world_.types_[type];
    plan.rollout = rollouts_.emplace_back(std::make_shared<engine::TypeRollout>(1));
    const bool is_durable = type < lane_types.size();
    if (is_durable)
      plan.policy.durability = type == 0 ? engine::Durability::events : engine::Durability::state;
    plan.policy.is_exactly_once = is_durable && world_.plan_.is_exactly_once;
    if (world_.plan_.has_retried_turns) plan.policy.failure = {.backoff_min_ms = 2, .backoff_max_ms = 20};
    plan.policy.requests.window_ms = pipelines::unlimited_ms;
    plan.policy.breaker = {.rejections_max = world_.plan_.rejections_max, .probe_interval_ms = 100};
    plan.policy.row_budget = row_budget_;
    plan.counters = world_.type_counters_;
    if (const std::int64_t idle_ms = world_.plan_.passivate_after_ms; idle_ms > 0)
      plan.policy.passivate_after = std::chrono::milliseconds(idle_ms);
    if (world_.plan_.active_max > 0)
      plan.active_max = std::make_shared<const std::atomic<std::uint32_t>>(world_.plan_.active_max);
    lane_->put([plan, is_standby = is_standby_, is_durable](engine::Lane& lane) {
      // A lane opens only the shards that are placed on it.
      for (std::uint32_t shard = 0; shard < lane_shards && is_standby; ++shard)
        plan.placement->set_lane(ShardId{shard}, LaneIndex{1});
      lane.open_type(plan);
      for (std::uint32_t shard = 0; shard < lane_shards && is_standby; ++shard) {
        plan.placement->set_lane(ShardId{shard}, LaneIndex{0});
        if (is_durable)
          lane.read_ahead(plan.type->number, ShardId{shard}, std::make_shared<engine::ReadAheadStatus>(0));
      }
    });
    if (world_.replacements_) roll_out(type);
    if (!is_standby_) open_source(type);
  }
}

void LaneWorld::Host::take_shards() {
  world_.trace(number_, "takes the shards that it has read ahead");
  for (std::uint32_t type = 0; type < world_.types_.size(); ++type) {
    lane_->put([number = world_.types_[type]->number](engine::Lane& lane) {
      for (std::uint32_t shard = 0; shard < lane_shards; ++shard) lane.open_shard(number, ShardId{shard});
    });
    open_source(type);
  }
}

void LaneWorld::Host::open_source(std::uint32_t type) {
  const bool is_durable = type < lane_types.size();
  engine::SourcePlan source;
  source.source = engine::SourceIndex{type};
  source.name = topic_of(type);
  source.group = "group";
  source.type = world_.types_[type]->number;
  source.message = modules::message_number("do");
  source.commit_interval = std::chrono::milliseconds(30);
  const auto letters = world_.plan_.has_dead_letters ? std::optional<engine::OutputIndex>(1) : std::nullopt;
  for (std::uint32_t shard = 0; shard < lane_shards; ++shard) {
    const auto number = static_cast<std::int32_t>(shard);
    const Offset committed{world_.topics_.partition(topic_of(type), number).committed};
    source.partitions.push_back({topic_of(type), Partition{number}, committed, letters,
                                 std::make_shared<engine::PartitionCounters>()});
    if (is_durable && committed > Offset{0}) source.partitions.back().lost_reason = lost_log;
  }
  lane_->put([source](engine::Lane& lane) { SHOAL_ASSERT(lane.open_source(source).has_value()); });
}

void LaneWorld::Host::roll_out() {
  for (std::uint32_t type = 0; type < rollouts_.size(); ++type) roll_out(type);
}

void LaneWorld::Host::roll_out(std::uint32_t type) {
  const auto rollout = std::make_shared<const modules::Rollout>(world_.replacements_->rollout_of(type));
  rollouts_[type]->set(rollout, nullptr);
  lane_->put([rollout, number = rollouts_[type]->number()](engine::Lane& lane) {
    lane.roll_out(rollout->old_type->number, rollout, number);
  });
}

void LaneWorld::Host::close_or_open(std::uint32_t type, std::uint32_t shard) {
  const std::string name = topic_of(type) + "/" + std::to_string(shard);
  const std::pair key(type, shard);
  const auto away = away_.find(key);
  if (away == away_.end()) {
    world_.trace(number_, "closes " + name);
    away_[key].reset();
    const std::chrono::milliseconds limit(world_.chance_.below(40));
    return lane_->put([=, this](engine::Lane& lane) {
      lane.close_shard(world_.types_[type]->number, ShardId{shard}, limit,
                       [=, this](engine::ClosedShard closed) {
                         world_.trace(number_, "has closed " + name);
                         away_[key] = std::move(closed);
                       });
    });
  }
  if (!away->second) return;
  world_.trace(number_, "opens " + name);
  lane_->put([=, this, sources = std::move(away->second->sources)](engine::Lane& lane) {
    lane.open_shard(world_.types_[type]->number, ShardId{shard});
    for (const engine::SourcePlan& source : sources) SHOAL_ASSERT(lane.open_source(source).has_value());
  });
  away_.erase(away);
}

bool LaneWorld::Host::has_shard_away(std::uint32_t type, std::uint32_t shard) const {
  return away_.contains({type, shard});
}

bool LaneWorld::Host::has_no_shard() const {
  return away_.size() == world_.types_.size() * lane_shards &&
         std::all_of(away_.begin(), away_.end(), [](const auto& entry) { return entry.second.has_value(); });
}

bool LaneWorld::Host::is_any_journal(const std::function<bool(const engine::ShardJournal&)>& is_so) const {
  bool is_any = false;
  for (std::uint32_t type = 0; type < world_.types_.size(); ++type) {
    lane_->for_each_shard(world_.types_[type]->number, [&](engine::Shard& shard) {
      is_any = is_any || (shard.is_durable() && is_so(*shard.journal()));
    });
  }
  return is_any;
}

bool LaneWorld::Host::in_checkpoint() const {
  return is_any_journal(
      [](const engine::ShardJournal& journal) { return journal.checkpoint().is_under_way(); });
}

bool LaneWorld::Host::is_blocked() const {
  bool is_any = false;
  for (const auto& type : world_.types_)
    lane_->for_each_shard(type->number, [&](engine::Shard& shard) {
      is_any = is_any || shard.blockers<engine::Work::message>().has_any(engine::backlog_limits);
    });
  return is_any;
}

bool LaneWorld::Host::has_refused() const {
  return is_any_journal(
      [](const engine::ShardJournal& journal) { return !journal.emits().refused().all().empty(); });
}

void LaneWorld::Host::run_transactions() {
  using Faults = MemoryTransactionClient::Faults;
  if (!has_lane() || (is_lane_paused() && is_log_paused())) return;
  transactions_->go_on(world_.now_ns_, world_.is_quiet_ ? Faults::off : Faults::on);
}

bool LaneWorld::Host::awaits_transaction() const {
  return is_any_journal([](const engine::ShardJournal& journal) {
    return journal.transactions().is_on() && journal.emits().awaits_reports();
  });
}

void LaneWorld::Host::drain() {
  world_.trace(number_, "drains");
  is_draining_ = true;
  if (lane_) lane_->drain();
}

void LaneWorld::Host::kill() {
  if (has_ended() || is_dead_) return;
  world_.trace(number_, "is killed");
  is_dead_ = true;
  if (world_.pipelines_) world_.pipelines_->oracle().host_crashed();
  sender_.die();
  if (transactions_) transactions_->die();
  if (log_ != nullptr) log_->die();
  world_.disk_->kill(number_);
  if (has_log()) log_fiber_.resume();
  if (has_lane()) lane_fiber_.resume();
}

bool LaneWorld::Host::ask(std::uint32_t type, const std::string& id, const std::string& commands,
                          engine::OnReply on_reply) {
  engine::Message message;
  message.type = world_.types_[type]->number;
  message.shard = ShardId{shard_of_id(id)};
  message.id = id;
  message.message = modules::message_number("do");
  message.body = commands;
  const std::int64_t timeout_ms = !world_.is_quiet_ && world_.chance_.once_in(12) ? 3 : 20'000;
  const std::pair key(type, shard_of_id(id));
  const auto stall_now = [this, key] { return stalls_.contains(key) ? stalls_.at(key) : 0; };
  message.on_reply = [this, stall_now, stall = stall_now(),
                      on_reply = std::move(on_reply)](Result<engine::Reply> reply) {
    if (reply && !is_dead_ && stall != 0 && stall == stall_now())
      world_.oracle_.breach("stalled: an ask has run while its shard's outputs were at their limit");
    on_reply(std::move(reply));
  };
  return put(message, timeout_ms);
}

void LaneWorld::Host::erase(std::uint32_t type, const std::string& id, engine::OnErased done) {
  lane_->put([number = world_.types_[type]->number, id, done = std::move(done)](engine::Lane& lane) {
    engine::erase_entity(lane.core().ctx, lane.core().outflow,
                         lane.find_shard(number, ShardId{shard_of_id(id)}), id, done);
  });
}

bool LaneWorld::Host::put(engine::Message& message, std::int64_t timeout_ms) {
  message.deadline = engine::Clock::time_point(std::chrono::nanoseconds(steady_ns() + timeout_ms * ms));
  auto message_batch = std::make_unique<engine::MessageBatch>();
  engine::add(*message_batch, message);
  return lane_->put(message_batch);
}

}  // namespace shoal::sim
