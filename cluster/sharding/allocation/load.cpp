#include "cluster/sharding/allocation/load.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "cluster/sharding/protocol/member_list.hpp"
#include "cluster/sharding/protocol/region.hpp"

namespace shoal::sharding {

namespace {

constexpr std::int64_t reading_interval_ms = work_window_ms / 10;

}  // namespace

Loads LoadMeter::measure(const Measures& measures, const Region& region, std::int64_t now_ms) {
  Loads loads{measures.memory_bytes, measures.memory_bytes_max};
  std::map<ShardKey, Readings> before = std::exchange(shards_, {});
  for (const Measures::Shard& shard : measures.shards) {
    const auto here = region.entries().find(shard.key);
    if (here == region.entries().end() || here->second.shard.phase != Phase::open) continue;
    const Decision decision = here->second.shard.decision;
    auto& [known, readings] = shards_[shard.key] = std::move(before[shard.key]);
    if (std::exchange(known, decision) != decision ||
        (!readings.empty() && shard.work_ns < readings.back().work_ns))
      readings.clear();
    if (readings.empty() || now_ms - readings.back().at_ms >= reading_interval_ms)
      readings.push_back({now_ms, shard.work_ns});
    while (readings.size() > 1 && now_ms - readings[1].at_ms >= work_window_ms)
      readings.erase(readings.begin());
    const auto measured_ms = static_cast<std::uint64_t>(now_ms - readings.front().at_ms);
    if (measured_ms == 0) continue;
    const std::uint64_t work_us = std::min<std::uint64_t>(
        (shard.work_ns - readings.front().work_ns) / measured_ms, std::numeric_limits<std::uint32_t>::max());
    loads.shards.push_back({shard.key, decision, static_cast<std::uint32_t>(work_us),
                            static_cast<std::uint32_t>(std::min<std::uint64_t>(measured_ms, work_window_ms)),
                            shard.memory_bytes, shard.log_bytes});
  }
  return loads;
}

void LoadBoard::take(Uid from, const Loads& loads) {
  members_[from] = {loads.memory_bytes, loads.memory_bytes_max};
  if (shards_.size() > shards_max * 2) shards_.clear();
  for (const ShardLoad& load : loads.shards) {
    Entry& entry = shards_.try_emplace(load.key, Entry{load.decision, {}, std::nullopt}).first->second;
    if (load.decision < entry.decision) continue;
    if (std::exchange(entry.decision, load.decision) != load.decision)
      entry.earlier_work_us = entry.load.work_us;
    const auto window_ms = static_cast<std::uint64_t>(work_window_ms);
    const std::uint64_t own_ms = std::min<std::uint64_t>(load.measured_ms, window_ms);
    const std::uint64_t sum =
        load.work_us * own_ms + entry.earlier_work_us.value_or(load.work_us) * (window_ms - own_ms);
    entry.load = {static_cast<std::uint32_t>(sum / window_ms), load.memory_bytes, load.log_bytes};
  }
}

void LoadBoard::forget_gone(const MemberList& member_list) {
  std::erase_if(members_,
                [&](const auto& each) { return member_list.presence(each.first) == Presence::gone; });
}

const LoadBoard::Member* LoadBoard::find(Uid member) const {
  const auto found = members_.find(member);
  return found == members_.end() ? nullptr : &found->second;
}

std::vector<LoadBoard::Shard> LoadBoard::of(TypeNumber type, std::uint32_t shards) const {
  const auto first = shards_.lower_bound({type, ShardId{0}});
  const auto last = shards_.lower_bound({type, ShardId{shards}});
  std::uint64_t count = 0;
  std::uint64_t work_us = 0;
  Shard sum;
  for (auto known = first; known != last; ++known) {
    const Entry& entry = known->second;
    ++count;
    work_us += entry.load.work_us;
    sum.memory_bytes += entry.load.memory_bytes;
    sum.log_bytes += entry.load.log_bytes;
  }
  count = std::max<std::uint64_t>(count, 1);
  std::vector<Shard> loads(
      shards, {static_cast<std::uint32_t>(work_us / count), sum.memory_bytes / count, sum.log_bytes / count});
  for (auto known = first; known != last; ++known) loads[known->first.shard.value] = known->second.load;
  return loads;
}

}  // namespace shoal::sharding
