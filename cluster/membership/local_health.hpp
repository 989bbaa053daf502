#pragma once
// LocalHealth: Lifeguard's estimate of whether this node itself is the slow one. The score worsens when a
// probe fails without evidence against its target, or when this node is suspected. It improves with each
// answered probe. The configured probe timeouts are multiplied by `factor()`.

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
