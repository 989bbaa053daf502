#include "host/kafka/fetch_pacer.hpp"

#include <algorithm>

#include "journal/kafka/fetch_queue.hpp"

namespace shoal::kafka {

namespace {

using namespace std::chrono_literals;

constexpr auto idle_wait = 500ms;
constexpr auto backlog_wait = 10ms;
constexpr auto hurry_time = 1s;

}  // namespace

void FetchPacer::assigned(TimePoint now) { hurries_until_ = now + hurry_time; }

// A queue is full at a quarter of its memory. If half of that is taken within one wait, it could run empty.
void FetchPacer::taken(PartitionSlot slot, std::size_t bytes, TimePoint now) {
  const auto period = std::max(latency_, backlog_wait);
  if (now - period_began_ >= period) {
    period_began_ = now;
    std::ranges::fill(period_bytes_, 0);
  }
  if (slot.value >= period_bytes_.size()) period_bytes_.resize(slot.value + 1);
  period_bytes_[slot.value] += bytes;
  if (period_bytes_[slot.value] >= queue_bytes_ / 8) hurries_until_ = now + hurry_time;
  const auto beat = std::max(beat_, period);
  if (period_bytes_[slot.value] * beat >= queue_bytes_ / 8 * period) heavy_until_ = now + hurry_time;
  if (last_taken_ && now - *last_taken_ < 2 * beat) flows_until_ = now + 2 * beat;
  last_taken_ = now;
}

// The minimum must be one that a single partition can satisfy.
FetchWait FetchPacer::wait(TimePoint now) const {
  const bool hurries = now < hurries_until_;
  if (!hurries && now >= flows_until_) return {idle_wait};
  if (latency_ == 0ms) return {backlog_wait};
  const auto steady_wait = now < heavy_until_ ? latency_ : beat_;
  return {hurries ? std::min(latency_, backlog_wait) : steady_wait,
          journal::partition_fetch_bytes(queue_bytes_, journal::FetchedRecords::any) / 2};
}

}  // namespace shoal::kafka
