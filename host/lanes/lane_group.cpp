#include "host/lanes/lane_group.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <iterator>
#include <utility>

#include "shoal/base/assert.hpp"

namespace shoal::lanes {

namespace {

// The threads of a type whose turns may block, and who watches them.
void make_pool(OpenType& opened, const TypePolicy& policy, std::uint32_t lanes) {
  const modules::EntityType& type = *opened.type;
  opened.pool =
      std::make_shared<BlockingPool>(BlockingPool::Options{type.name, policy.blocking_threads, lanes});
  TurnWatchdog::Options options;
  for (std::uint32_t thread = 0; thread < opened.pool->threads(); ++thread)
    options.watches.push_back(&opened.pool->watch(thread));
  options.warn_after = policy.blocking_warning;
  options.names_of = [names = TurnWatchdog::Names{type.name, type.generation->id(),
                                                  type.generation->version()}](TypeNumber) { return names; };
  options.warn = [](const std::string& text) { spdlog::warn("{}", text); };
  options.text = blocking_text_of;
  opened.watchdog = std::make_unique<TurnWatchdog>(std::move(options));
}

}  // namespace

LaneGroup::LaneGroup(std::vector<std::unique_ptr<Lane>> lanes, PolicyOf policy_of, ActiveLimits& limits)
    : lanes_(std::move(lanes)), policy_of_(std::move(policy_of)), limits_(limits), shards_(lanes_.size()) {
  std::vector<Lane*> all;
  all.reserve(lanes_.size());
  for (const auto& lane : lanes_) all.push_back(lane.get());
  for (const auto& lane : lanes_) lane->connect(all);
}

void LaneGroup::start() {
  for (const auto& lane : lanes_) lane->start();
}

void LaneGroup::drain() {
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
    text += (text.empty() ? "lane " : ", lane ") + std::to_string(index) + ": " + std::string(text_of(step));
  }
  return text;
}

void LaneGroup::join() {
  for (const auto& lane : lanes_) lane->join();
}

Result<void> LaneGroup::admit_type(const modules::EntityType& type, std::uint32_t shard_count) const {
  if (!admit_durable_ || policy_of_(type).durability == Durability::none) return success();
  return admit_durable_(type.name, shard_count);
}

// The lane with the fewest shards of the type; of those, the one with the fewest of all.
LaneIndex LaneGroup::choose_lane(const std::vector<std::uint32_t>& of_type) {
  std::uint32_t best = 0;
  for (std::uint32_t lane = 1; lane < count(); ++lane) {
    if (std::pair(of_type[lane], shards_[lane]) < std::pair(of_type[best], shards_[best])) best = lane;
  }
  ++shards_[best];
  return LaneIndex{best};
}

void LaneGroup::choose_lanes(Placement& placement) {
  const std::lock_guard lock(mutex_);
  std::vector<std::uint32_t> of_type(lanes_.size());
  for (std::uint32_t shard = 0; shard < placement.shard_count(); ++shard) {
    const LaneIndex lane = choose_lane(of_type);
    ++of_type[lane.value];
    placement.set_lane(ShardId{shard}, lane);
  }
}

void LaneGroup::close_shard(const OpenType& type, ShardId shard, std::chrono::milliseconds limit,
                            std::function<void()> done) {
  const ShardKey key(type.number, shard);
  const std::lock_guard lock(mutex_);
  SHOAL_ASSERT(away_.try_emplace(key).second);
  const LaneIndex index = type.placement->lane_of(shard);
  --shards_[index.value];
  lane(index).put([this, key, limit, done = std::move(done)](Lane& self) {
    self.close_shard(key.first, key.second, limit, [this, key, done](ClosedShard closed) {
      {
        const std::lock_guard lock_of_lane(mutex_);
        AwayShard& away = away_.at(key);
        away.has_closed = true;
        std::ranges::move(closed.sources, std::back_inserter(away.sources));
      }
      done();
    });
  });
}

void LaneGroup::open_shard(const OpenType& type, ShardId shard) {
  const std::lock_guard lock(mutex_);
  auto away = away_.extract(ShardKey(type.number, shard));
  SHOAL_ASSERT(!away.empty() && away.mapped().has_closed);
  std::vector<std::uint32_t> of_type(lanes_.size());
  for (std::uint32_t other = 0; other < type.shard_count; ++other) {
    const bool is_here = other != shard.value && !away_.contains(ShardKey(type.number, ShardId{other}));
    if (is_here) ++of_type[type.placement->lane_of(ShardId{other}).value];
  }
  const LaneIndex index = choose_lane(of_type);
  type.placement->set_lane(shard, index);
  lane(index).put([type = type.number, shard](Lane& self) { self.open_shard(type, shard); });
  for (SourcePlan& plan : away.mapped().sources) put_source(index, std::move(plan));
  for (Task& task : away.mapped().orders) lane(index).put(std::move(task));
}

void LaneGroup::order(const OpenType& type, ShardId shard, Task task) {
  const std::lock_guard lock(mutex_);
  const auto away = away_.find(ShardKey(type.number, shard));
  if (away == away_.end()) return lane(type, shard).put(std::move(task));
  away->second.orders.push_back(std::move(task));
}

// Requires: mutex_ is held, so that a lane gets its orders in the order in which they were decided.
void LaneGroup::put_source(LaneIndex index, SourcePlan plan) {
  plan.is_held = held_sources_.contains(plan.source);
  lane(index).put([this, plan = std::move(plan)](Lane& self) {
    if (const auto opened = self.open_source(plan); !opened) source_failed_(plan, opened.error());
  });
}

void LaneGroup::open_source(const OpenType& type, const SourcePlan& plan) {
  SourcePlan empty = plan;
  empty.partitions.clear();
  const std::lock_guard lock(mutex_);
  std::vector<SourcePlan> of_lanes(lanes_.size(), empty);
  for (const PartitionPlan& partition : plan.partitions) {
    const ShardId shard = type.placement->shard_of(partition.partition);
    const auto away = away_.find(ShardKey(type.number, shard));
    SourcePlan& taker = away == away_.end() ? of_lanes[type.placement->lane_of(shard).value]
                                            : away->second.sources.emplace_back(empty);
    taker.partitions.push_back(partition);
  }
  for (std::uint32_t index = 0; index < count(); ++index) {
    if (!of_lanes[index].partitions.empty()) put_source(LaneIndex{index}, std::move(of_lanes[index]));
  }
}

void LaneGroup::hold_source(SourceIndex source) {
  const std::lock_guard lock(mutex_);
  held_sources_.insert(source);
  for (const auto& lane : lanes_)
    lane->put([source](Lane& self) { self.with_source(source, &SourceReader::hold); });
}

void LaneGroup::resume_source(SourceIndex source) {
  const std::lock_guard lock(mutex_);
  held_sources_.erase(source);
  for (const auto& lane : lanes_)
    lane->put([source](Lane& self) { self.with_source(source, &SourceReader::resume); });
}

void LaneGroup::make_known(const Catalogue::Entry& type) {
  for (const auto& lane : lanes_) lane->put([type](Lane& self) { self.make_known(type); });
}

std::shared_ptr<const OpenType> LaneGroup::open_type(const std::shared_ptr<const modules::EntityType>& type,
                                                     const std::shared_ptr<Placement>& placement) {
  const TypePolicy policy = policy_of_(*type);
  choose_lanes(*placement);
  auto opened = std::make_shared<OpenType>();
  opened->known = TypePlan{placement, type, policy}.catalogue_entry();
  opened->number = type->number;
  opened->shard_count = placement->shard_count();
  opened->placement = placement;
  opened->type = type;
  opened->active_max = limits_.of(type->name);
  if (type->behaviour.may_block()) make_pool(*opened, policy, count());
  for (const auto& lane : lanes_) {
    opened->counters.push_back(std::make_shared<TypeCounters>());
    TypePlan plan{placement, type, policy, opened->counters.back(), opened->active_max, opened->pool};
    opening_.fetch_add(1, std::memory_order_relaxed);
    lane->put([this, plan = std::move(plan)](Lane& self) {
      self.open_type(plan);
      opening_.fetch_sub(1, std::memory_order_release);
    });
  }
  return opened;
}

bool LaneGroup::put(const Placement& placement, Message& message) {
  auto parcel = std::make_unique<Parcel>();
  add(*parcel, message);
  if (lane(placement.lane_of(message.shard)).put(parcel)) return true;
  if (!parcel->callbacks.empty()) message.on_reply = std::move(parcel->callbacks.front());
  return false;
}

}  // namespace shoal::lanes
