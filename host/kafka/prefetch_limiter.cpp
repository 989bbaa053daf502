#include "host/kafka/prefetch_limiter.hpp"

#include <algorithm>
#include <utility>

#include "journal/kafka/fetch_queue.hpp"

namespace shoal::kafka {

namespace {

constexpr std::chrono::milliseconds limiter_interval{2};
// The pause between two resumptions while memory is available, which lets the first fetch arrive.
constexpr std::chrono::milliseconds resume_interval{10};
// A partition is resumed within about this time even if another one must then be suspended.
constexpr std::chrono::milliseconds rotation_time{2'000};

}  // namespace

void PrefetchLimiter::add(PartitionSlot slot, std::optional<Partition> join) {
  if (slot.value >= queues_.size()) queues_.resize(std::size_t{slot.value} + 1);
  queues_[slot.value] = {.read_at = taken_bytes_, .join = join};
  order_.push_back(slot);
}

void PrefetchLimiter::remove(PartitionSlot slot) {
  if (std::exchange(queues_[slot.value].is_wanted, false)) --wanted_count_;
  std::erase(order_, slot);
}

void PrefetchLimiter::taken(PartitionSlot slot, std::span<const shoal_record> records) {
  Queue& queue = queues_[slot.value];
  std::size_t bytes = 0;
  for (const shoal_record& record : records) bytes += record.key.size + record.value.size;
  if (!records.empty()) queue.record_bytes = record_bytes_ = bytes / records.size();
  taken_bytes_ += bytes;
  queue.read_at = taken_bytes_;
  if (queue.is_suspended && !std::exchange(queue.is_wanted, true)) ++wanted_count_;
}

std::size_t PrefetchLimiter::measure(const QueueLength& length_of) {
  std::size_t total_bytes = 0;
  for (const PartitionSlot slot : order_) {
    Queue& queue = queues_[slot.value];
    const std::size_t each =
        journal::kafka_record_overhead_bytes + (queue.record_bytes > 0 ? queue.record_bytes : record_bytes_);
    queue.bytes = queue.is_suspended ? 0 : length_of(slot) * each;
    if (queue.bytes == 0) queue.read_at = taken_bytes_;
    total_bytes += queue.bytes;
  }
  return total_bytes;
}

PrefetchLimiter::Decision PrefetchLimiter::check(TimePoint now, const QueueLength& length_of) {
  Decision decision;
  if (now - checked_at_ < limiter_interval) return decision;
  checked_at_ = now;
  std::size_t total_bytes = measure(length_of);
  const auto is_large = [this](PartitionSlot slot) {
    return queues_[slot.value].bytes > bytes_max_ / order_.size();
  };
  auto large_count = std::ranges::count_if(order_, is_large);
  for (const PartitionSlot slot : order_) {
    const Queue& queue = queues_[slot.value];
    // The last large queue stays, so that a batch that exceeds the whole budget is still consumed.
    const bool is_excess = total_bytes > bytes_max_ && large_count > 1 && is_large(slot) &&
                           (!queue.join || queue.join != resumed_join_);
    // A queued record keeps its whole response in memory, including the records of other partitions.
    const bool pins_responses = taken_bytes_ - queue.read_at > bytes_max_;
    if (!is_excess && !pins_responses) continue;
    if (is_large(slot)) --large_count;
    total_bytes -= queue.bytes;
    decision.suspend.push_back(slot);
  }
  for (const PartitionSlot slot : decision.suspend) toggle(slot);
  decision.resume = next_to_resume(now, total_bytes);
  if (decision.resume) {
    toggle(*decision.resume);
    resumed_at_ = now;
    resumed_join_ = queues_[decision.resume->value].join;
  }
  return decision;
}

std::optional<PartitionSlot> PrefetchLimiter::next_to_resume(TimePoint now, std::size_t total_bytes) const {
  const auto is_wanted = [this](PartitionSlot slot) { return queues_[slot.value].is_wanted; };
  if (!has_waiting()) return std::nullopt;
  const auto pause = total_bytes <= bytes_max_ / 2 ? resume_interval : rotation_time / wanted_count_;
  if (now - resumed_at_ < pause) return std::nullopt;
  return *std::ranges::find_if(order_, is_wanted);
}

void PrefetchLimiter::toggle(PartitionSlot slot) {
  Queue& queue = queues_[slot.value];
  queue.is_suspended = !queue.is_suspended;
  remove(slot);
  order_.push_back(slot);
}

}  // namespace shoal::kafka
