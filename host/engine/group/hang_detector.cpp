#include "host/engine/group/hang_detector.hpp"

#include <algorithm>
#include <fstream>
#include <string>
#include <utility>

namespace shoal::engine {

HangDetector::HangDetector(Options options)
    : options_(std::move(options)),
      interval_(std::min<Clock::duration>(options_.timeout / 10, std::chrono::seconds(1))),
      stalls_(options_.watches.size()) {}

// Only the lane that got stuck first is blamed, because the others may be waiting for a lock that it holds.
void HangDetector::check(Clock::time_point now, std::int64_t unix_ms) {
  if (options_.timeout.count() == 0 || now < quiet_until_) return;
  // Among lanes that were first seen together, a loop is more suspicious than a wait.
  const auto rank = [](const Stall& stall) { return std::pair(stall.since, stall.has_slept); };
  std::uint32_t first = 0;
  for (std::uint32_t lane = 0; lane < stalls_.size(); ++lane) {
    Stall& stall = stalls_[lane];
    const std::uint64_t progress = options_.watches[lane]->progress();
    if (stall.hang.progress != progress) stall = {{progress, unix_ms}, now};
    sample(LaneIndex{lane}, stall, now);
    if (rank(stall) < rank(stalls_[first])) first = lane;
  }
  Stall& stall = stalls_[first];
  if (stall.charged < options_.timeout) return;
  options_.on_hang(*options_.watches[first], stall.hang);
  stall = {stall.hang, now};
  quiet_until_ = now + interval_;
}

// The CPU time is capped too, because the clocks of a virtual machine may jump after a freeze.
void HangDetector::sample(LaneIndex lane, Stall& stall, Clock::time_point now) const {
  if (now - stall.sampled < interval_) return;
  const Usage usage = options_.usage_of(lane);
  const Seconds used = usage.cpu - stall.cpu.value_or(usage.cpu);
  // A slow disk is not the module's fault.
  if (options_.watches[lane.value]->store_since_ns() == 0)
    stall.charged += usage.is_sleeping ? interval_ : std::min<Seconds>(used, interval_);
  stall.has_slept = stall.has_slept || usage.is_sleeping;
  stall.cpu = usage.cpu;
  stall.sampled = now;
}

bool is_thread_sleeping(int thread_id) {
  std::string line;
  std::getline(std::ifstream("/proc/self/task/" + std::to_string(thread_id) + "/stat"), line);
  const std::size_t name_end = line.rfind(')');
  return name_end == std::string::npos || line.substr(name_end).starts_with(") S");
}

}  // namespace shoal::engine
