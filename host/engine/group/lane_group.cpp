#include "host/engine/group/lane_group.hpp"

#include <fmt/core.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "host/engine/group/remote_receiver.hpp"
#include "host/engine/lane.hpp"
#include "host/engine/turns/turn_identity.hpp"
#include "host/kafka/group_assignment.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::engine {

namespace {

// For the in-flight records of a shard that this host closes by itself. Unfinished ones are read again.
constexpr std::chrono::seconds own_close_limit{5};

// Creates a blocking type's pool and its watchdog.
void make_pool(OpenType& opened, const TypePolicy& policy, std::uint32_t lanes) {
  const modules::EntityType& type = *opened.rollout->current()->old_type;
  opened.pool =
      std::make_shared<BlockingPool>(BlockingPool::Options{type.name, policy.blocking_threads, lanes});
  TurnWatchdog::Options options;
  for (std::uint32_t thread = 0; thread < opened.pool->threads(); ++thread)
    options.watches.push_back(&opened.pool->watch(thread));
  options.warn_after = policy.blocking_warning;
  options.names_of = [name = type.name, rollout = opened.rollout](TypeNumber) {
    const auto current = rollout->current();
    const modules::EntityType* newest = current->newest();
    return newest == nullptr ? TurnWatchdog::Names{name, "", ""}
                             : TurnWatchdog::Names{name, newest->module_id, current->versions_text()};
  };
  options.warn = [](const std::string& text) { spdlog::warn("{}", text); };
  options.issue = stuck_pool_issue;
  opened.watchdog = std::make_unique<TurnWatchdog>(std::move(options));
}

}  // namespace

LaneGroup::LaneGroup(std::vector<std::unique_ptr<Lane>> lanes, PolicyOf policy_of, ActiveLimits& limits)
    : lanes_(std::move(lanes)), policy_of_(std::move(policy_of)), limits_(limits), choice_(count()) {
  std::vector<Lane*> all;
  all.reserve(lanes_.size());
  for (const auto& lane : lanes_) all.push_back(lane.get());
  for (const auto& lane : lanes_) lane->connect(all);
  if (all.front()->options().hosts) receiver_ = std::make_unique<RemoteReceiver>(std::move(all), choice_);
}

LaneGroup::~LaneGroup() = default;

void LaneGroup::start() {
  for (const auto& lane : lanes_) lane->start();
}

void LaneGroup::drain() {
  {
    const std::lock_guard lock(mutex_);
    is_draining_ = true;
  }
  for (const auto& lane : lanes_) lane->announce_drain();
  for (const auto& lane : lanes_) lane->drain();
}

bool LaneGroup::ended() const {
  return std::all_of(lanes_.begin(), lanes_.end(), [](const auto& lane) { return lane->ended(); });
}

std::string LaneGroup::unended() const {
  std::string text;
  for (std::size_t index = 0; index < lanes_.size(); ++index) {
    const LaneStep step = lanes_[index]->step();
    if (step == LaneStep::ended) continue;
    text += fmt::format("{}lane {}: {}", text.empty() ? "" : ", ", index, text_of(step));
  }
  return text;
}

void LaneGroup::join() {
  for (const auto& lane : lanes_) lane->join();
}

void LaneGroup::wake() {
  for (const auto& lane : lanes_) lane->put(std::span<const kafka::DeliveryReport>{});
}

void LaneGroup::on_lane(LaneIndex index, Task task) { lane(index).put(std::move(task)); }

void LaneGroup::on_each_lane(const Task& task) {
  for (const auto& lane : lanes_) lane->put(task);
}

void LaneGroup::on_shard(const OpenType& type, ShardId shard, std::function<void(Error)> fail,
                         ShardTask work) {
  lane(type, shard)
      .put([number = type.number, shard, fail = std::move(fail), work = std::move(work)](Lane& self) {
        self.step() == LaneStep::runs ? work(self, self.find_shard(number, shard)) : fail(shutting_down());
      });
}

const WatermarkBoard& LaneGroup::watermarks() const { return lanes_.front()->watermarks(); }

Result<void> LaneGroup::admit_type(const modules::EntityType& type, std::uint32_t shard_count) const {
  if (!admit_) return success();
  return admit_(type.name, shard_count);
}

void LaneGroup::close_shard(const OpenType& type, ShardId shard, std::chrono::milliseconds limit,
                            std::function<void(std::string handover)> done) {
  const ShardKey key(type.number, shard);
  const std::lock_guard lock(mutex_);
  SHOAL_ASSERT(away_.try_emplace(key).second);
  const LaneIndex index = type.placement->lane_of(shard);
  choice_.release(*type.placement, shard);
  // The log of a durable shard knows where its partitions have ended.
  const bool hands_over = is_allocated(type) && type.durability == Durability::none;
  lane(index).put([this, key, limit, hands_over, done = std::move(done)](Lane& self) {
    self.close_shard(key.first, key.second, limit, [this, key, hands_over, done](ClosedShard closed) {
      std::string handover;
      {
        const std::lock_guard lock_of_lane(mutex_);
        AwayShard& away = away_.at(key);
        away.has_closed = true;
        if (hands_over) handover = shard_sources_.depart(key.first, key.second, closed.sources);
        if (!is_in_cluster()) std::ranges::move(closed.sources, std::back_inserter(away.sources));
      }
      done(std::move(handover));
    });
  });
}

bool LaneGroup::open_shard(const OpenType& type, ShardId shard, const ShardOpening& opening) {
  const std::lock_guard lock(mutex_);
  if (!may_open_shards(type)) return false;
  const ShardKey key(type.number, shard);
  auto away = away_.extract(key);
  SHOAL_ASSERT(!away.empty() && away.mapped().has_closed);
  const LaneIndex index =
      choice_.take(*type.placement, shard,
                   opening.decision ? std::optional(stamp_of(opening.decision->number)) : std::nullopt);
  if (const auto* reader = readers_.find(key); reader != nullptr && reader->lane != index)
    stop_reader(type, shard);
  lane(index).put([key, decision = opening.decision, version = opening.state_version,
                   readers = readers_.stopped(key)](Lane& self) {
    self.open_shard(key.first, key.second, decision, version, readers);
  });
  if (readers_.find(key) != nullptr) readers_.remove(key);
  choice_.release_reader(*type.placement, shard);
  if (is_allocated(type)) away.mapped().sources = shard_sources_.arrive(type.number, shard, opening.handover);
  put_sources(index, std::move(away.mapped().sources));
  for (Task& task : away.mapped().tasks) lane(index).put(std::move(task));
  return true;
}

bool LaneGroup::read_ahead(const OpenType& type, ShardId shard) {
  const std::int64_t now_ns = lanes_.front()->options().clock.steady_ns();
  const ShardKey key(type.number, shard);
  const std::lock_guard lock(mutex_);
  if (!may_open_shards(type)) return false;
  if (readers_.find(key) != nullptr) return true;
  SHOAL_ASSERT(type.durability != Durability::none && away_.contains(key) && away_.at(key).has_closed);
  const LaneIndex index = choice_.take_reader(*type.placement, shard);
  auto status = std::make_shared<ReadAheadStatus>(now_ns);
  readers_.add(key, {index, status});
  lane(index).put([key, status = std::move(status), earlier = readers_.stopped(key)](Lane& self) mutable {
    self.read_ahead(key.first, key.second, std::move(status), std::move(earlier));
  });
  return true;
}

void LaneGroup::stop_reading_ahead(const OpenType& type, ShardId shard) {
  const std::lock_guard lock(mutex_);
  stop_reader(current(type), shard);
}

void LaneGroup::stop_reader(const OpenType& type, ShardId shard) {
  const ShardKey key(type.number, shard);
  const ReadAheadTable::Reader* reader = readers_.find(key);
  if (reader == nullptr) return;
  const LaneIndex index = reader->lane;
  readers_.remove(key);
  choice_.release_reader(*type.placement, shard);
  lane(index).put([key](Lane& self) { self.stop_reading_ahead(key.first, key.second); });
}

std::optional<ReadAheadProgress> LaneGroup::read_ahead_progress(const OpenType& type, ShardId shard) const {
  const std::int64_t now_ns = lanes_.front()->options().clock.steady_ns();
  const std::lock_guard lock(mutex_);
  const ReadAheadTable::Reader* reader = readers_.find(ShardKey(type.number, shard));
  return reader == nullptr ? std::nullopt : reader->status->progress(now_ns);
}

// Returns the object that has replaced `type`, if there is one.
const OpenType& LaneGroup::current(const OpenType& type) const {
  return **std::ranges::find(types_, type.number, &OpenType::number);
}

bool LaneGroup::may_open_shards(const OpenType& type) const {
  const auto reopening = reopenings_.find(type.number);
  return !withdrawn_.contains(type.number) && &current(type) == &type &&
         (reopening == reopenings_.end() || !reopening->second.is_allowed);
}

// Whether the type's shards have closed, and stay closed until it is restored or reopened.
bool LaneGroup::are_shards_closed(const OpenType& type) const {
  const auto reopening = reopenings_.find(type.number);
  const bool is_reopening =
      reopening != reopenings_.end() && (!is_allocated(type) || reopening->second.is_allowed);
  if (!is_reopening && !withdrawn_.contains(type.number)) return false;
  for (std::uint32_t shard = 0; shard < type.shard_count; ++shard) {
    const auto away = away_.find(ShardKey(type.number, ShardId{shard}));
    if (away == away_.end() || !away->second.has_closed) return false;
  }
  return true;
}

// Closes the open shards of a type that the cluster does not allocate.
void LaneGroup::close_own_shards(const OpenType& type) {
  for (std::uint32_t shard = 0; shard < type.shard_count && !is_allocated(type); ++shard) {
    std::unique_lock lock(mutex_);
    if (is_draining_ || away_.contains(ShardKey(type.number, ShardId{shard}))) continue;
    lock.unlock();
    close_shard(type, ShardId{shard}, own_close_limit, [](const std::string&) {});
  }
}

void LaneGroup::withdraw_type(const OpenType& type) {
  {
    const std::lock_guard lock(mutex_);
    if (reopenings_.erase(type.number) > 0) {
      on_each_lane([of = type.number](Lane& self) { self.cancel_reopen(of); });
    }
    if (!withdrawn_.insert(type.number).second) return;
    for (std::uint32_t shard = 0; shard < type.shard_count; ++shard) stop_reader(type, ShardId{shard});
  }
  close_own_shards(type);
  notify_of_type();
}

bool LaneGroup::is_withdrawn(const OpenType& type) const {
  const std::lock_guard lock(mutex_);
  return withdrawn_.contains(type.number);
}

bool LaneGroup::has_closed(const OpenType& type) const {
  const std::lock_guard lock(mutex_);
  return are_shards_closed(type);
}

void LaneGroup::restore_type(const OpenType& type) {
  {
    const std::lock_guard lock(mutex_);
    if (withdrawn_.erase(type.number) == 0) return;
  }
  for (std::uint32_t shard = 0; shard < type.shard_count && !is_allocated(type); ++shard)
    open_shard(type, ShardId{shard});
  notify_of_type();
}

void LaneGroup::want_reopen(const OpenType& type, std::uint64_t definition) {
  {
    const std::lock_guard lock(mutex_);
    const auto [found, is_new] = reopenings_.try_emplace(type.number);
    if (!is_new && found->second.definition == definition) return;
    found->second = {definition};
    for (std::uint32_t index = 0; index < count() && is_new && !is_allocated(type); ++index)
      lanes_[index]->put([of = type.number](Lane& self) { self.begin_reopen(of); });
  }
  close_own_shards(type);
  notify_of_type();
}

std::uint64_t LaneGroup::wanted_definition(const OpenType& type) const {
  const std::lock_guard lock(mutex_);
  const auto found = reopenings_.find(type.number);
  return found == reopenings_.end() ? current(type).definition : found->second.definition;
}

void LaneGroup::allow_reopen(const OpenType& type, std::uint64_t definition) {
  const std::lock_guard lock(mutex_);
  const auto found = reopenings_.find(type.number);
  if (found != reopenings_.end() && found->second.definition == definition) found->second.is_allowed = true;
}

bool LaneGroup::may_reopen(const OpenType& type) const {
  const std::lock_guard lock(mutex_);
  const auto found = reopenings_.find(type.number);
  return found != reopenings_.end() && found->second.is_allowed;
}

bool LaneGroup::has_paused_types() const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(types_, [this](const auto& type) {
    return !is_allocated(*type) && reopenings_.contains(type->number);
  });
}

void LaneGroup::drop_shards_and_sources(const OpenType& type) {
  for (std::uint32_t shard = 0; shard < type.shard_count; ++shard) {
    stop_reader(type, ShardId{shard});
    const auto away = away_.extract(ShardKey(type.number, ShardId{shard}));
    if (type.durability != Durability::none) continue;  // its log has the offsets
    for (const SourcePlan& ended : away.mapped().sources) stopped_partitions_.add(ended);
  }
  shard_sources_.forget(type.number);
  group_sources_.erase(type.number);
}

std::shared_ptr<const OpenType> LaneGroup::reopen_type(const OpenType& type, TypeLayout layout,
                                                       const TypePolicy& policy) {
  std::unique_lock lock(mutex_);
  if (is_draining_ || !are_shards_closed(type)) return nullptr;
  const bool keeps_placement =
      layout.partitioner == type.partitioner && layout.placement->partitions_like(*type.placement);
  if (keeps_placement) layout.placement = type.placement;
  const std::shared_ptr<OpenType> opened = make_type(type.rollout, std::move(layout), policy);
  opened->counters = type.counters;
  if (keeps_placement) opened->loads = type.loads;
  drop_shards_and_sources(type);
  std::erase_if(former_placements_, [this](const std::shared_ptr<Placement>& former) {
    const bool is_unused = former.use_count() == 1;
    if (is_unused) choice_.forget(*former);
    return is_unused;
  });
  if (!keeps_placement) former_placements_.push_back(type.placement);
  put_type(*opened, policy, [this](Lane& self, TypePlan plan) {
    if (self.step() != LaneStep::runs) return;
    LaneSources::Readers readers = self.vacate_type(plan.type->number);
    self.open_type(std::move(plan));
    const std::lock_guard lock_of_lane(mutex_);
    std::ranges::move(readers, std::back_inserter(dropped_readers_));
  });
  withdrawn_.erase(type.number);
  reopenings_.erase(type.number);
  const auto former = std::exchange(*std::ranges::find(types_, type.number, &OpenType::number), opened);
  lock.unlock();
  if (former->pool) former->pool->join();  // so that no lane has to
  notify_of_type();
  return opened;
}

void LaneGroup::close_dropped_readers() {
  std::vector<std::unique_ptr<SourceReader>> dropped;  // destroyed after the mutex is released
  const std::lock_guard lock(mutex_);
  dropped.swap(dropped_readers_);
}

void LaneGroup::notify_of_type() {
  std::unique_lock lock(mutex_);
  const std::function<void()> type_opened = type_opened_;
  lock.unlock();
  if (type_opened) type_opened();
}

void LaneGroup::submit(const OpenType& type, ShardId shard, Task task) {
  const std::lock_guard lock(mutex_);
  if (&current(type) != &type) return;
  const auto away = away_.find(ShardKey(type.number, shard));
  if (away == away_.end()) return lane(type, shard).put(std::move(task));
  if (!is_in_cluster()) away->second.tasks.push_back(std::move(task));
}

void LaneGroup::give_start(const OpenType& type, Partition partition, FoundStart found) {
  submit(type, type.placement->shard_of(partition),
         [found = std::move(found)](Lane& self) { self.begin_partition(found); });
}

// The mutex is held so that a lane gets its commands in the order in which they were decided.
// The plans are opened by one task, so that a join never runs without some of its partitions.
void LaneGroup::put_sources(LaneIndex index, std::vector<SourcePlan> plans) {
  if (plans.empty()) return;
  for (SourcePlan& plan : plans) {
    plan.is_held = held_sources_.contains(plan.source);
    plan.is_paused = paused_sources_.contains(plan.name);
  }
  lane(index).put([this, plans = std::move(plans)](Lane& self) {
    for (const SourcePlan& plan : plans) {
      if (const auto opened = self.open_source(plan); !opened) source_failed_(plan, opened.error());
    }
  });
}

void LaneGroup::open_source(const OpenType& type, SourcePlan plan) {
  SourcePlan empty = plan;
  empty.partitions.clear();
  const std::lock_guard lock(mutex_);
  if (&current(type) != &type) return;
  stopped_partitions_.resume(plan);
  if (plan.assignment) group_sources_.try_emplace(type.number, empty);
  std::vector<SourcePlan> of_lanes(lanes_.size(), empty);
  for (const PartitionPlan& partition : plan.partitions) {
    const ShardId shard = type.placement->shard_of(partition.partition);
    const auto away = away_.find(ShardKey(type.number, shard));
    if (is_in_cluster()) {
      SourcePlan own = empty;
      own.partitions.push_back(partition);
      own = shard_sources_.add(type.number, shard, std::move(own));
      if (away == away_.end()) put_sources(type.placement->lane_of(shard), {std::move(own)});
      continue;
    }
    SourcePlan& taker = away == away_.end() ? of_lanes[type.placement->lane_of(shard).value]
                                            : away->second.sources.emplace_back(empty);
    taker.partitions.push_back(partition);
  }
  for (std::uint32_t index = 0; index < count(); ++index) {
    if (!of_lanes[index].partitions.empty()) put_sources(LaneIndex{index}, {std::move(of_lanes[index])});
  }
}

LaneGroup::GroupShards LaneGroup::group_shards(const OpenType& type) const {
  const std::lock_guard lock(mutex_);
  const auto source = group_sources_.find(type.number);
  if (source == group_sources_.end() || &current(type) != &type) return {};
  GroupShards found{source->second.group, {}};
  for (const auto& [topic, partition] : source->second.assignment->assigned())
    found.shards.push_back(type.placement->shard_of(partition));
  return found;
}

void LaneGroup::hold_source(SourceIndex source) {
  const std::lock_guard lock(mutex_);
  held_sources_.insert(source);
  on_each_lane([source](Lane& self) { self.with_source(source, &SourceReader::hold); });
}

void LaneGroup::resume_sources(const std::vector<SourceIndex>& sources) {
  const std::lock_guard lock(mutex_);
  for (const SourceIndex source : sources) held_sources_.erase(source);
  for (const auto& lane : lanes_) {
    lane->put([sources](Lane& self) {
      for (const SourceIndex source : sources) self.with_source(source, &SourceReader::resume);
    });
  }
}

void LaneGroup::set_paused_sources(const std::set<std::string>& entries) {
  const std::lock_guard lock(mutex_);
  if (entries == pauses_.entries) return;
  pauses_.entries = entries;
  follow_pauses();
}

void LaneGroup::set_source_streams(PausedSources::Streams streams) {
  const std::lock_guard lock(mutex_);
  pauses_.follow(std::move(streams));
  follow_pauses();
}

PausedSources LaneGroup::pauses() const {
  const std::lock_guard lock(mutex_);
  return pauses_;
}

void LaneGroup::follow_pauses() {
  const std::set<std::string> names = pauses_.names();
  if (names == paused_sources_) return;
  for (const std::string& name : names) {
    if (!paused_sources_.contains(name))
      spdlog::info("source {}: paused until 'shoal source resume {}'", name, name);
  }
  for (const std::string& name : std::exchange(paused_sources_, names)) {
    if (!names.contains(name)) spdlog::info("source {}: resumed", name);
  }
  on_each_lane([names](Lane& self) { self.core().sources.set_paused(names); });
}

std::set<std::string> LaneGroup::paused_sources() const {
  const std::lock_guard lock(mutex_);
  return paused_sources_;
}

void LaneGroup::expect_type(const std::string& name) {
  const std::lock_guard lock(mutex_);
  if (!expected_types_.insert(name).second) return;
  on_each_lane([name](Lane& self) { self.expect_type(name); });
}

void LaneGroup::make_known(const Catalogue::Entry& type) {
  on_each_lane([type](Lane& self) { self.make_known(type); });
  if (receiver_) receiver_->make_known(type);
}

std::shared_ptr<OpenType> LaneGroup::make_type(std::shared_ptr<TypeRollout> rollout, TypeLayout layout,
                                               const TypePolicy& policy) const {
  const std::shared_ptr<const modules::EntityType> type = rollout->current()->old_type;
  auto opened = std::make_shared<OpenType>();
  opened->name = type->name;
  opened->number = type->number;
  opened->shard_count = layout.placement->shard_count();
  opened->placement = std::move(layout.placement);
  opened->partitioner = std::move(layout.partitioner);
  opened->durability = policy.durability;
  opened->definition = policy.definition;
  opened->is_local = policy.is_local;
  opened->needs_ready_module = policy.needs_ready_module();
  opened->is_shed = policy.is_shed;
  opened->requests = policy.requests;
  opened->row_budget = policy.row_budget;
  opened->rollout = std::move(rollout);
  opened->active_max = limits_.of(type->name);
  opened->loads = std::make_shared<ShardLoads>(opened->shard_count);
  if (type->behaviour.may_block()) make_pool(*opened, policy, count());
  return opened;
}

// Assigns the type's shards, and has each lane call `open`. A reopened shard stays on its lane, where its
// messages are waiting.
void LaneGroup::put_type(const OpenType& type, const TypePolicy& policy,
                         const std::function<void(Lane&, TypePlan)>& open) {
  for (std::uint32_t shard = 0; shard < type.shard_count; ++shard) {
    if (is_allocated(type)) {
      away_[ShardKey(type.number, ShardId{shard})].has_closed = true;
    } else {
      choice_.take_again(*type.placement, ShardId{shard});
    }
  }
  for (std::uint32_t index = 0; index < count(); ++index) {
    TypePlan plan{type.placement,  type.rollout->current()->old_type,
                  policy,          type.counters[index],
                  type.active_max, type.pool,
                  type.loads,      type.rollout};
    opening_.fetch_add(1, std::memory_order_relaxed);
    lanes_[index]->put([this, open, plan = std::move(plan)](Lane& self) {
      open(self, plan);
      opening_.fetch_sub(1, std::memory_order_release);
    });
  }
  if (receiver_) receiver_->make_known(type.known());
}

std::shared_ptr<const OpenType> LaneGroup::open_type(modules::Rollout rollout, TypeLayout layout,
                                                     const TypePolicy& policy) {
  const auto first = std::make_shared<const modules::Rollout>(std::move(rollout));
  auto shared = std::make_shared<TypeRollout>(count());
  shared->set(first, known_type_of(*first, nullptr));
  const std::shared_ptr<OpenType> opened = make_type(std::move(shared), std::move(layout), policy);
  while (opened->counters.size() < count()) opened->counters.push_back(std::make_shared<TypeCounters>());
  std::unique_lock lock(mutex_);
  put_type(*opened, policy, [first](Lane& self, TypePlan plan) {
    self.open_type(std::move(plan));
    self.roll_out(first->old_type->number, first, 1);
  });
  types_.push_back(opened);
  lock.unlock();
  notify_of_type();
  return opened;
}

std::shared_ptr<const OpenType> LaneGroup::open_type(modules::Rollout rollout,
                                                     const std::shared_ptr<Placement>& placement,
                                                     std::string partitioner) {
  const TypePolicy policy = policy_of_(*rollout.old_type).value();
  return open_type(std::move(rollout), TypeLayout{placement, std::move(partitioner)}, policy);
}

void LaneGroup::follow_additions(const OpenType& type, const TypePolicy& policy) {
  on_each_lane([of = type.number, policy](Lane& self) { self.follow_additions(of, policy); });
}

// Senders learn of new messages only when every lane has its command, and no lane runs the new generation
// before the others have it. So no message arrives at a lane that does not know it.
void LaneGroup::roll_out(const OpenType& type, modules::Rollout rollout) {
  const std::uint64_t number = type.rollout->number() + 1;
  const auto put_all = [&](const modules::Rollout& given, std::uint64_t as_number) {
    const auto shared = std::make_shared<const modules::Rollout>(given);
    on_each_lane([of = type.number, shared, as_number](Lane& self) { self.roll_out(of, shared, as_number); });
  };
  if (rollout.new_type && rollout.new_type != type.rollout->current()->new_type &&
      rollout.stage == modules::Rollout::Stage::switching) {
    modules::Rollout loaded = rollout;
    loaded.stage = modules::Rollout::Stage::loaded;
    put_all(loaded, 0);
  }
  put_all(rollout, number);
  auto known = rollout.old_type ? known_type_of(rollout, type.rollout->known().get()) : type.rollout->known();
  type.rollout->set(std::make_shared<const modules::Rollout>(std::move(rollout)), std::move(known));
  if (receiver_) receiver_->make_known(type.known());
  notify_of_type();
}

Suspension LaneGroup::suspension_of(const OpenType& type) const {
  const CrashBoard* board = lanes_.front()->options().crashes;
  if (board == nullptr || board->version() == 0) return Suspension::none;
  const auto crashes = board->list();
  const auto rollout = type.rollout->current();
  Suspension widest = Suspension::none;
  for (const auto& version : {rollout->old_type, rollout->new_type}) {
    if (version)
      widest = std::max(widest, crashes->suspension(type.number, module_file_of(*version), board->member()));
  }
  return widest;
}

bool LaneGroup::is_preparing(const OpenType& type) const {
  if (awaits_sinks_) return true;
  const auto rollout = type.rollout->current();
  const bool awaits_fallback = rollout->fallback && !rollout->fallback->is_ready();
  if (type.needs_ready_module && (!rollout->is_ready() || awaits_fallback)) return true;
  const ReplicaBoard* board = lanes_.front()->options().replicas;
  return board != nullptr && !are_complete_for(*board->snapshot(), type.number);
}

void LaneGroup::hold_workers() {
  on_each_lane([](Lane& self) { self.hold_workers(); });
}

void LaneGroup::release_workers() {
  on_each_lane([](Lane& self) { self.release_workers(); });
}

std::vector<std::shared_ptr<const OpenType>> LaneGroup::types() const {
  const std::lock_guard lock(mutex_);
  return types_;
}

std::shared_ptr<const OpenType> LaneGroup::find_type(const std::string& name) const {
  const std::lock_guard lock(mutex_);
  const auto found = std::ranges::find(types_, name, &OpenType::name);
  return found == types_.end() ? nullptr : *found;
}

void LaneGroup::on_type_opened(std::function<void()> opened) {
  const std::lock_guard lock(mutex_);
  type_opened_ = std::move(opened);
}

// A shard has its lane before any lane sends to it.
void LaneGroup::follow(const std::shared_ptr<const Homes>& homes) {
  const LaneOptions& options = lanes_.front()->options();
  std::vector<std::uint64_t> members;
  members.reserve(homes->members.size());
  for (const Homes::Member& member : homes->members) members.push_back(member.uid);
  options.hosts->keep(members);
  for (const std::uint64_t member : members) options.hosts->add(member);
  for (const auto& type : types()) {
    const auto found = homes->types.find(type->number);
    // A type that has opened just now may differ from the cluster's. The next homes leave it out.
    if (type->is_local || found == homes->types.end() || found->second.size() != type->shard_count) continue;
    for (std::uint32_t shard = 0; shard < type->shard_count; ++shard) {
      const ShardHome& home = found->second[shard];
      choice_.follow(
          *type->placement, ShardId{shard},
          home.host == options.host_number ? std::optional(stamp_of(home.decision)) : std::nullopt);
    }
  }
  on_each_lane([homes](Lane& self) { self.follow(homes); });
}

void LaneGroup::set_lease(Clock::time_point until, std::chrono::system_clock::time_point until_wall) {
  for (const auto& lane : lanes_) lane->set_lease(until, until_wall);
}

void LaneGroup::weigh(std::int64_t elapsed_ms) {
  for (const auto& type : types()) choice_.weigh(*type->placement, *type->loads, elapsed_ms);
}

Result<void> LaneGroup::receive(std::uint64_t from, std::string_view bytes) {
  auto received = receiver_->receive(from, bytes);
  if (!received) bad_frames_.fetch_add(1, std::memory_order_relaxed);
  return received;
}

bool LaneGroup::has_parted() const {
  return std::ranges::all_of(lanes_,
                             [](const auto& lane) { return lane->counters().remote.has_parted.load(); });
}

bool LaneGroup::put(const Placement& placement, Message& message) {
  auto message_batch = std::make_unique<MessageBatch>();
  add(*message_batch, message);
  // In a cluster, the same lane always routes for a shard, to preserve the order.
  const LaneIndex first =
      is_in_cluster() ? LaneIndex{message.shard.value % count()} : placement.lane_of(message.shard);
  if (lane(first).put(message_batch)) return true;
  if (!message_batch->callbacks.empty()) message.on_reply = std::move(message_batch->callbacks.front());
  return false;
}

}  // namespace shoal::engine
