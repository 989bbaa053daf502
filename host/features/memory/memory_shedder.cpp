#include "host/features/memory/memory_shedder.hpp"

#include <fmt/core.h>
#include <algorithm>
#include <utility>

#include "host/process/free_memory.hpp"

namespace shoal::control {

namespace {

// Entities keep this share of the limit, because passivating them all would hardly help.
constexpr std::uint64_t entity_floor_percent = 3;

}  // namespace

MemoryShedder::MemoryShedder(Options options)
    : options_(std::move(options)), pressure_(options_.pressure), lanes_(options_.lane_count) {
  if (options_.pressure.limit_bytes == 0) options_.pressure.shed_percent = 0;
  if (options_.pressure.shed_percent > 0) status_.limit_bytes = options_.pressure.limit_bytes;
}

void MemoryShedder::poll(Clock::time_point now) {
  if (options_.pressure.shed_percent == 0) return;
  if (now >= check_due_) measure(now);
  for (std::uint32_t index = 0; index < lanes_.size(); ++index) {
    LaneState& lane = lanes_[index];
    if (!lane.unsent || lane.reply->is_outstanding.exchange(true)) continue;
    options_.shed(index, *std::exchange(lane.unsent, std::nullopt),
                  std::bind_front(&Reply::receive, lane.reply));
  }
}

void MemoryShedder::measure(Clock::time_point now) {
  check_due_ = std::max(check_due_ + options_.interval, now + options_.interval / 2);
  const std::uint64_t process_bytes = options_.used_bytes();
  const bool was_high = pressure_.is_high();
  const bool was_above = pressure_.is_above_threshold();
  const auto factor = pressure_.update(process_bytes, now - std::exchange(measured_at_, now));
  if (pressure_.is_above_threshold() != was_above)
    process::set_freed_pages(was_above ? process::FreedPages::kept : process::FreedPages::released);
  report(process_bytes, was_high);
  if (!factor && !was_high) return;
  const std::uint64_t floor_bytes =
      options_.pressure.limit_bytes / 100 * entity_floor_percent / lanes_.size();
  for (LaneState& lane : lanes_) {
    const double earlier = lane.unsent ? lane.unsent->factor.value_or(1) : 1;
    lane.unsent = {factor ? std::optional(earlier * *factor) : std::nullopt, floor_bytes};
  }
}

// The allocator would keep the evicted entities' memory for this thread, where other threads can't use it.
void MemoryShedder::Reply::receive(const engine::ShedCandidates& candidates) {
  entities_max = std::max(entities_max, candidates.entities);
  if (candidates.entities < entities_max - entities_max / 16) {
    entities_max = candidates.entities;
    process::release_free_memory();
  }
  has_no_candidates = candidates.entities == 0;
  reusable_bytes = candidates.reusable_bytes;
  is_outstanding = false;
}

// Updates the status, and logs any change in pressure.
void MemoryShedder::report(std::uint64_t process_bytes, bool was_high) {
  const bool is_high = pressure_.is_high();
  std::uint64_t reusable_bytes = 0;
  bool has_no_candidates = was_high && pressure_.is_above_threshold();
  for (const LaneState& lane : lanes_) {
    if (was_high) reusable_bytes += lane.reply->reusable_bytes;
    has_no_candidates = has_no_candidates && lane.reply->has_no_candidates;
  }
  {
    const std::lock_guard lock(mutex_);
    status_.used_bytes = process_bytes - std::min(reusable_bytes, process_bytes);
    status_.reusable_bytes = reusable_bytes;
    status_.is_shedding = is_high;
  }
  if (is_high != was_high) {
    warned_of_no_candidates_ = false;
    options_.inform(fmt::format("memory: {} of {} MiB are in use: {} the number of active entities",
                                process_bytes >> 20U, options_.pressure.limit_bytes >> 20U,
                                is_high ? "limiting" : "no longer limiting"));
  }
  if (has_no_candidates && !std::exchange(warned_of_no_candidates_, true))
    options_.warn("memory: no entity can be passivated: give the host more memory");
}

management::MemoryStatus MemoryShedder::status() const {
  const std::lock_guard lock(mutex_);
  return status_;
}

}  // namespace shoal::control
