#include "host/kafka/prefetch_limiter.hpp"

#include <algorithm>
#include <utility>

#include "journal/kafka/fetch_queue.hpp"

namespace shoal::kafka {

namespace {

constexpr std::chrono::milliseconds limiter_interval{2};
// The pause between two resumptions while memory is available, and while it is reserved for a resumed
// partition's batch, which never arrives if its broker is down.
constexpr std::chrono::milliseconds resume_interval{10};
constexpr std::chrono::milliseconds batch_timeout{100};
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

std::size_t PrefetchLimiter::measure(const ReadBacklog& backlog_of) {
  std::size_t total_bytes = 0;
  for (const PartitionSlot slot : order_) {
    Queue& queue = queues_[slot.value];
    const std::size_t each = queue.record_bytes > 0 ? queue.record_bytes : record_bytes_;
    const Backlog backlog = queue.is_suspended ? Backlog{} : backlog_of(slot);
    queue.bytes = backlog.queued * journal::kafka_record_overhead_bytes +
                  backlog.payload_bytes.value_or(backlog.queued * each);
    queue.is_behind = backlog.is_behind;
    if (queue.bytes == 0) queue.read_at = taken_bytes_;
    total_bytes += queue.bytes;
  }
  return total_bytes;
}

PrefetchLimiter::Decision PrefetchLimiter::check(TimePoint now, const ReadBacklog& backlog_of) {
  Decision decision;
  if (now - checked_at_ < limiter_interval) return decision;
  checked_at_ = now;
  std::size_t total_bytes = measure(backlog_of);
  const auto is_large = [this](PartitionSlot slot) {
    return queues_[slot.value].bytes > bytes_max_ / order_.size();
  };
  auto large_count = std::ranges::count_if(order_, is_large);
  const bool is_overrun = total_bytes > bytes_max_ && large_count > 1;
  for (const PartitionSlot slot : order_) {
    const Queue& queue = queues_[slot.value];
    // The last large queue stays, so that a batch that exceeds the whole budget is still consumed.
    const bool is_excess = total_bytes > bytes_max_ && large_count > 1 && is_large(slot) &&
                           (!queue.join || queue.join != resumed_join_);
    // A queued record keeps its whole response in memory, including the records of other partitions.
    const bool pins_responses = taken_bytes_ - queue.read_at > bytes_max_;
    // Its next batch is probably as large, and such batches arrive faster than a busy lane can drop them.
    const bool is_next = is_overrun && queue.is_behind && !queue.takes_turns && !is_large(slot);
    if (!is_excess && !pins_responses && !is_next) continue;
    if (is_excess) batch_bytes_ = queue.bytes;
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
  const std::size_t awaited = std::ranges::count_if(order_, [this](PartitionSlot slot) {
    const Queue& queue = queues_[slot.value];
    return queue.takes_turns && !queue.is_suspended && queue.is_behind && queue.bytes == 0;
  });
  auto pause = total_bytes + awaited * batch_bytes_ <= bytes_max_ / 2 ? resume_interval : batch_timeout;
  if (total_bytes > bytes_max_ / 2) pause = rotation_time / wanted_count_;
  if (now - resumed_at_ < pause) return std::nullopt;
  return *std::ranges::find_if(order_, is_wanted);
}

void PrefetchLimiter::toggle(PartitionSlot slot) {
  Queue& queue = queues_[slot.value];
  queue.is_suspended = !queue.is_suspended;
  queue.takes_turns = true;
  remove(slot);
  order_.push_back(slot);
}

}  // namespace shoal::kafka
