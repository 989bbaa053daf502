#pragma once
// IdleWatch measures for how long producers have written nothing to a Kafka partition although they could
// have. That takes an unbroken series of probes that find the same end. After a broker outage the series
// restarts, so that producers have time to send what they have buffered.
//
// The class reads no clock, and is not thread-safe.

#include <algorithm>
#include <cstdint>
#include <utility>

#include "shoal/base/ids.hpp"

namespace shoal::engine {

class IdleWatch {
 public:
  struct Probe {
    std::int64_t sent_ms = 0;  // Unix time
    Offset end{-1};            // includes open transactions; negative if the probe has failed
  };

  // Returns whether the partition was idle at the time of the probe, which may be passed repeatedly.
  bool is_idle_at(const Probe& probe, std::int64_t idle_after_ms) {
    const bool is_unbroken = probe.sent_ms - last_.sent_ms <= std::max(idle_after_ms / 2, usual_gap_ms_max);
    if (probe.end < Offset{0} || probe.end != last_.end || !is_unbroken) since_ms_ = probe.sent_ms;
    last_ = probe;
    return probe.sent_ms > since_ms_ && probe.sent_ms - since_ms_ >= idle_after_ms;
  }

 private:
  static constexpr std::int64_t usual_gap_ms_max = 5'000;  // probes are about a second apart

  Probe last_;
  std::int64_t since_ms_ = 0;
};

// LeadWatch says how far an idle partition may follow the newest watermark of its type's other input. It uses
// only a value from before the probe that has found the partition idle. When the others resume after a
// silence of `idle_after_ms`, it waits that long once more, because the partition's producer may be about to
// resume too.
class LeadWatch {
 public:
  // Call it for each probe; a probe may be passed repeatedly. The result is -1 at first.
  std::int64_t follow(std::int64_t probed_ms, std::int64_t lead_ms, std::int64_t idle_after_ms) {
    if (std::exchange(probed_ms_, probed_ms) == probed_ms) return confirmed_ms_;
    if (probed_ms - resumed_ms_ >= idle_after_ms) confirmed_ms_ = seen_ms_;
    if (lead_ms <= seen_ms_) return confirmed_ms_;
    if (probed_ms - std::exchange(advanced_ms_, probed_ms) >= idle_after_ms) resumed_ms_ = probed_ms;
    seen_ms_ = lead_ms;
    return confirmed_ms_;
  }

 private:
  // These are watermarks.
  std::int64_t seen_ms_ = -1;
  std::int64_t confirmed_ms_ = -1;
  // These are the times of probes.
  std::int64_t probed_ms_ = 0;
  std::int64_t advanced_ms_ = 0;
  std::int64_t resumed_ms_ = 0;
};

}  // namespace shoal::engine
