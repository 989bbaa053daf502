#pragma once
// NodeLoad computes the load that a host reports to the other members, from two consecutive samples. A lane
// is one worker thread. [control]

#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "cluster/membership/node_metrics.hpp"

namespace shoal::node {

struct LaneLoad {
  double cpu_seconds = 0;   // the lane's CPU time since it started
  double turn_seconds = 0;  // how long the lane's current handler has run; the handler may be blocked
};

struct LoadSample {
  std::chrono::steady_clock::time_point at;
  double cpu_seconds = 0;  // the CPU time of the process since it started
  std::uint32_t processors = 1;
  std::vector<LaneLoad> lanes;
  std::uint64_t resident_bytes = 0;
  std::uint32_t shards = 0;
  // The host's Kafka consumer lag, in records.
  std::uint64_t lag = 0;
};

class NodeLoad {
 public:
  // The time between two reports. Reports are cheap, because they are piggybacked on membership messages.
  static constexpr std::chrono::seconds interval{5};

  bool is_due(std::chrono::steady_clock::time_point now) const {
    return !last_ || now - last_->at >= interval;
  }
  // Returns the load since the previous sample. The first call reports no CPU load.
  cluster::NodeMetrics measure(LoadSample sample);

 private:
  std::optional<LoadSample> last_;
};

}  // namespace shoal::node
