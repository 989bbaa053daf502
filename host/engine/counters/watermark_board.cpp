#include "host/engine/counters/watermark_board.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace shoal::engine {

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
    std::vector<std::int64_t>& awaited = awaited_ms_[report.type];
    awaited.resize(shards.size(), awaits_no_advance);
    has_changed |= std::exchange(awaited[report.shard.value], report.awaited_ms) != report.awaited_ms;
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

std::vector<std::int64_t> WatermarkBoard::awaited_ms(std::span<const TypeNumber> types) const {
  std::vector<std::int64_t> all;
  std::unique_lock lock(mutex_);
  for (const auto& [type, shards] : awaited_ms_) {
    if (std::ranges::count(types, type) > 0)
      std::ranges::remove_copy(shards, std::back_inserter(all), awaits_no_advance);
  }
  lock.unlock();
  std::ranges::sort(all);
  return all;
}

void WatermarkBoard::post(std::span<const WatermarkReport> reports) {
  const std::lock_guard lock(mutex_);
  for (const WatermarkReport& report : reports) posted_[{report.type, report.shard}] = report;
}

std::vector<WatermarkReport> WatermarkBoard::take_posted(std::int64_t next_due_ns) {
  const std::lock_guard lock(mutex_);
  std::vector<WatermarkReport> reports;
  for (const auto& [shard, report] : std::exchange(posted_, {})) reports.push_back(report);
  if (!reports.empty()) send_due_ns_ = next_due_ns;
  return reports;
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

}  // namespace shoal::engine
