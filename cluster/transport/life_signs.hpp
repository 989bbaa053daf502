#pragma once
// LifeSigns notes which nodes have recently sent traffic on any channel, for the failure detector.
//
// A node is noted at most once per interval, so most frames cost only a comparison. There is one timestamp
// per node.

#include <cstdint>
#include <mutex>
#include <unordered_map>
#include <vector>

#include "cluster/member.hpp"

namespace shoal::transport {

struct LifeSign {
  cluster::Uid uid;
  std::int64_t at_ms = 0;  // on the steady clock
};

class LifeSigns {
 public:
  static constexpr std::int64_t interval_ms = 100;

  // [transport]
  void note(cluster::Uid uid, std::int64_t now_ms) {
    const std::lock_guard lock(mutex_);
    last_ms_[uid] = now_ms;
  }
  void take(std::vector<LifeSign>& signs) {
    const std::lock_guard lock(mutex_);
    for (const auto& [uid, at_ms] : last_ms_) signs.push_back({uid, at_ms});
    last_ms_.clear();
  }

 private:
  std::mutex mutex_;
  std::unordered_map<cluster::Uid, std::int64_t> last_ms_;
};

}  // namespace shoal::transport
