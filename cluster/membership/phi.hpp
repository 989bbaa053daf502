#pragma once
// Phi measures how unusual a member's current silence is, after Hayashibara et al., "The phi accrual failure
// detector": phi = -log10(P(a pause at least this long)), assuming normally distributed pauses. A value of 1
// means one chance in ten, and 8 means one chance in a hundred million. The value is only reported to
// operators; no decision depends on it.
//
// Mean and variance are exponential moving averages over roughly the last `1 / weight` pauses.

#include <cstdint>

namespace shoal::cluster {

class Phi {
 public:
  void arrived(std::int64_t now_ms);
  // Returns 0 until two arrivals are known.
  double value(std::int64_t now_ms) const;

 private:
  static constexpr double weight = 0.1;
  static constexpr double deviation_min_ms = 100;  // allows for the jitter of a busy network

  std::int64_t last_ms_ = 0;
  std::uint32_t arrivals_ = 0;
  double mean_ms_ = 0;
  double variance_ = 0;
};

}  // namespace shoal::cluster
