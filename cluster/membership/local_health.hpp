#pragma once
// LocalHealth estimates whether this node itself is slow, rather than the members that it probes, as in the
// Lifeguard extension of SWIM. The score worsens when a probe fails without evidence against the probed
// member, or when this node is suspected. The score improves with each answered probe. The configured probe
// timeouts are multiplied by `factor()`.

#include <algorithm>
#include <cstdint>

namespace shoal::cluster {

class LocalHealth {
 public:
  explicit LocalHealth(std::uint32_t worst) : worst_(worst) {}

  void worsen(std::uint32_t steps) { score_ = std::min(worst_, score_ + steps); }
  void recover() { score_ -= score_ > 0 ? 1 : 0; }

  // Ranges from 1 (healthy) to 1 + worst.
  std::int64_t factor() const { return 1 + std::int64_t{score_}; }

 private:
  std::uint32_t worst_;
  std::uint32_t score_ = 0;
};

}  // namespace shoal::cluster
