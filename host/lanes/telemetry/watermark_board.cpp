#include "host/lanes/telemetry/watermark_board.hpp"

#include <algorithm>
#include <utility>

namespace shoal::lanes {

namespace {

constexpr std::int64_t report_flag_lifetime_ns = 2 * watermark_repeat_ns;

Watermarks newest_of(const Watermarks& one, const Watermarks& other) {
  if (one.epoch != other.epoch) return one.epoch > other.epoch ? one : other;
  return {one.epoch, std::max(one.partitions_ms, other.partitions_ms), std::max(one.input_ms, other.input_ms),
          std::max(one.output_ms, other.output_ms)};
}

}  // namespace

bool WatermarkBoard::merge(std::span<const WatermarkReport> reports, std::int64_t now_ns) {
  const std::lock_guard lock(mutex_);
  bool has_changed = false;
  for (const WatermarkReport& report : reports) {
    if (report.is_memory_full) memory_full_until_ns_ = now_ns + report_flag_lifetime_ns;
    if (report.has_stash) stash_until_ns_[report.type] = now_ns + report_flag_lifetime_ns;
    std::vector<Watermarks>& shards = table_[report.type];
    if (shards.size() <= report.shard.value) shards.resize(std::size_t{report.shard.value} + 1);
    Watermarks& known = shards[report.shard.value];
    const Watermarks newest = newest_of(known, report.watermarks);
    has_changed |= std::exchange(known, newest) != newest;
  }
  if (has_changed) version_.fetch_add(1, std::memory_order_release);
  return has_changed;
}

WatermarkBoard::Table WatermarkBoard::table() const {
  const std::lock_guard lock(mutex_);
  return table_;
}

bool WatermarkBoard::has_stash(std::span<const TypeNumber> types, std::int64_t now_ns) const {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(stash_until_ns_, [&](const auto& until) {
    return now_ns < until.second && std::ranges::count(types, until.first) > 0;
  });
}

void WatermarkBoard::show(LaneIndex lane, std::vector<ShardTimeStatus> statuses) {
  const std::lock_guard lock(mutex_);
  statuses_[lane] = std::move(statuses);
}

std::vector<ShardTimeStatus> WatermarkBoard::statuses() const {
  const std::lock_guard lock(mutex_);
  std::vector<ShardTimeStatus> all;
  for (const auto& [lane, statuses] : statuses_) all.insert(all.end(), statuses.begin(), statuses.end());
  return all;
}

}  // namespace shoal::lanes
