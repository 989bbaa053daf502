#include "host/features/inspection/lane/index_run.hpp"

#include <algorithm>
#include <utility>

namespace shoal::engine {

namespace {

constexpr std::int64_t index_slice_ns = 200'000;
// How much longer than a slice the pause after it is.
constexpr std::int64_t index_pause_factor = 15;
constexpr std::int64_t urgent_index_pause_factor = 3;

}  // namespace

ShardIndex* IndexRun::find(Shard& shard, const TypePolicy& policy) {
  if (!shard.is_durable() || shard.journal()->changed_ids() == nullptr || shard.is_closing()) return nullptr;
  ShardIndex& index = indexes_[{shard.type_number(), shard.id()}];
  return index.follow(shard, policy) ? &index : nullptr;
}

std::optional<std::string> IndexRun::stale_ids(Shard& shard) {
  const ShardIndex* index = find(shard, ctx_.shards.find(shard.type_number())->plan.policy);
  return index == nullptr ? std::nullopt : index->stale_ids(shard);
}

std::uint64_t IndexRun::count_abandoned(TypeNumber type) const {
  std::uint64_t abandoned = 0;
  for (auto at = indexes_.lower_bound({type, ShardId{0}}); at != indexes_.end() && at->first.first == type;
       ++at)
    abandoned += at->second.is_abandoned() ? 1U : 0U;
  return abandoned;
}

// Each tick starts with another shard, because it may end before the last shard's turn.
void IndexRun::tick() {
  due_.clear();
  is_building_ = is_behind_ = false;
  std::uint64_t log_bytes = 0;
  for (const LaneType& type : ctx_.shards.types()) {
    if (type.plan.counters) type.plan.counters->abandoned_indexes = count_abandoned(type.name->number);
    if (type.plan.policy.indexes.empty()) continue;
    type.for_each_awake([&](Shard& shard) {
      const ShardIndex* index = find(shard, type.plan.policy);
      if (index == nullptr || !index->has_work(shard)) return;
      ctx_.shards.use(shard);
      due_.emplace_back(shard.type_number(), shard.id());
      log_bytes += shard.journal()->log().total_bytes();
      is_building_ = is_building_ || index->is_building();
      is_behind_ = is_behind_ || index->is_behind(shard);
    });
  }
  is_quiet_ = std::exchange(log_bytes_, log_bytes) >= log_bytes;
  if (due_.empty()) return;
  const auto first = static_cast<std::ptrdiff_t>(ctx_.ticks.count % due_.size());
  std::rotate(due_.begin(), due_.begin() + first, due_.end());
}

bool IndexRun::run_slice(LaneLoad load) {
  if (ctx_.is_draining()) due_.clear();
  const std::int64_t begin_ns = ctx_.steady_ns();
  if (begin_ns < resume_ns_ && (load == LaneLoad::busy || !(is_quiet_ || is_building_))) return false;
  ctx_.begin_turns(begin_ns);
  ctx_.turn.begin();  // if the module crashes, no record is blamed
  bool worked = false;
  std::int64_t now_ns = begin_ns;
  for (std::size_t left = due_.size(); left > 0 && now_ns < begin_ns + index_slice_ns;
       now_ns = ctx_.steady_ns()) {
    const ShardKey key = due_.front();
    Shard* shard = ctx_.shards.find(key.first, key.second);
    const TypePolicy& policy = ctx_.shards.find(key.first)->plan.policy;
    ShardIndex* index = shard == nullptr || shard->is_suspended() ? nullptr : find(*shard, policy);
    const ScanStep step = index == nullptr ? ScanStep::ended : index->step(ctx_, *shard, policy);
    worked = worked || step == ScanStep::worked;
    if (step == ScanStep::worked) continue;
    due_.pop_front();
    if (step == ScanStep::waits) due_.push_back(key);
    --left;
  }
  const std::int64_t factor = is_building_ || is_behind_ ? urgent_index_pause_factor : index_pause_factor;
  resume_ns_ = now_ns + (worked ? factor * std::min(now_ns - begin_ns, 50 * index_slice_ns) : ns_per_ms);
  return worked;
}

}  // namespace shoal::engine
