#pragma once
// A MessageMeter counts and times the turns of one message of one entity type on one lane.
//
// The counts are exact. Reading the clock twice can cost as much as a turn, so durations are sampled: the
// first 64 turns of every 100 ms are all timed, and later ones at random gaps that grow to at most 255 turns.
// The turns of a gap enter the histogram when the gap ends, with the duration of the turn before them.

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "host/engine/counters/latency_histogram.hpp"

namespace shoal::engine {

class MessageMeter {
 public:
  struct Totals {
    std::uint64_t turns = 0;
    std::uint64_t failures = 0;
    LatencyHistogram::Totals durations;
  };

  // Whether the next turn has to be timed. `now_ns` is the steady time of its batch. [lane]
  bool is_due(std::int64_t now_ns) const { return turns() >= gap_end_ || now_ns >= window_end_ns_; }
  // [lane]
  void count_turn() { turns_.store(turns() + 1, std::memory_order_relaxed); }
  // Requires: the turn has been counted. [lane]
  void count_failure() { failures_.fetch_add(1, std::memory_order_release); }

  struct Sample {
    std::int64_t now_ns = 0;
    std::uint64_t duration_ns = 0;
    std::uint64_t random = 0;
  };
  // Adds the duration of the turn that was counted last. [lane]
  void add(const Sample& sample) {
    if (const std::uint64_t gap = turns() - 1 - timed_through_; gap > 0) durations_.add(last_ns_, gap);
    durations_.add(sample.duration_ns, 1);
    last_ns_ = sample.duration_ns;
    timed_through_ = turns();
    if (sample.now_ns >= window_end_ns_) {
      window_end_ns_ = sample.now_ns + window_ns;
      window_begin_ = turns();
    }
    gap_end_ = turns() + sample.random % (1 + std::min((turns() - window_begin_) / exact_turns, gap_max));
  }

  // Adds the counts to `totals`. [any-thread]
  void read(Totals& totals) const {
    totals.failures += failures_.load(std::memory_order_acquire);
    totals.turns += turns();
    durations_.read(totals.durations);
  }

 private:
  static constexpr std::int64_t window_ns = 100'000'000;
  static constexpr std::uint64_t exact_turns = 64;
  static constexpr std::uint64_t gap_max = 255;

  std::uint64_t turns() const { return turns_.load(std::memory_order_relaxed); }

  std::atomic<std::uint64_t> turns_{0};
  std::int64_t window_end_ns_ = 0;
  // These three are values of `turns_`.
  std::uint64_t gap_end_ = 0;
  std::uint64_t window_begin_ = 0;
  std::uint64_t timed_through_ = 0;
  std::uint64_t last_ns_ = 0;
  std::atomic<std::uint64_t> failures_{0};
  LatencyHistogram durations_;
};

// The meters of one type on one lane, by message name. They outlive module versions. [any-thread]
class MessageMeters {
 public:
  static constexpr std::size_t names_max = 128;

  // Names beyond `names_max` share the meter "(other)". The meter lives as long as this object.
  MessageMeter& find_or_add(std::string_view name) {
    const std::lock_guard lock(mutex_);
    return meters_[std::string(meters_.size() < names_max || meters_.contains(name) ? name : "(other)")];
  }

  // Adds the counts to `totals`.
  void read(std::map<std::string, MessageMeter::Totals>& totals) const {
    const std::lock_guard lock(mutex_);
    for (const auto& [name, meter] : meters_) meter.read(totals[name]);
  }

 private:
  mutable std::mutex mutex_;
  std::map<std::string, MessageMeter, std::less<>> meters_;
};

}  // namespace shoal::engine
