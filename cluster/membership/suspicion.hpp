#pragma once
// suspicion_ms computes how long a suspected member has to refute the suspicion, after Dadgar, Phillips and
// Currey, "Lifeguard: Local Health Awareness for More Accurate Failure Detection".
//
//   t_min = suspicion_factor · max(1, log10(members)) · probe_interval_ms
//   t_max = suspicion_max_factor · t_min
//   t(c)  = max(t_min, t_max - (t_max - t_min) · log(c + 1) / log(k + 1))     in ms
//
// c is the number of observers (nodes that suspect the member) beyond the first, and k is the value of c at
// which the timeout is shortest. The timeout is longest for a single observer, because that observer may well
// have a bad connection itself.

#include <cstdint>

namespace shoal::cluster {

struct SuspicionConfig {
  double suspicion_factor = 2;
  double suspicion_max_factor = 6;
  std::uint32_t confirmations = 3;  // k in the formula above
};

std::int64_t suspicion_ms(const SuspicionConfig& config, std::int64_t probe_interval_ms, std::size_t members,
                          std::size_t observers);

}  // namespace shoal::cluster
