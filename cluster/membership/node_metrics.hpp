#pragma once
// NodeMetrics holds the load figures that each member publishes, for operators and for comparing members. The
// figures are piggybacked on other messages, within the same byte budget as gossip. The membership protocol
// does not depend on them.
//
// The freshest metrics are sent first, `tellings` times each. If metrics arrive faster than the budget
// allows, older metrics are dropped, because newer ones will soon replace them.

#include <cstddef>
#include <cstdint>
#include <vector>

#include "cluster/member.hpp"

namespace shoal::cluster {

struct NodeMetrics {
  Uid uid;
  std::uint32_t sequence = 0;        // increases while the process runs; the highest wins
  std::uint16_t cpu_permille = 0;    // CPU usage, relative to all CPUs that the member may use
  std::uint16_t lanes_permille = 0;  // how busy the member's lanes are
  std::uint32_t memory_mib = 0;      // resident memory
  std::uint32_t shards = 0;          // the number of shards that are open on the member
  std::uint64_t lag = 0;             // the member's Kafka consumer lag, in records

  friend bool operator==(const NodeMetrics&, const NodeMetrics&) = default;
};

// MetricsBoard holds the latest metrics of all members. It has one entry per member, and at most `fresh_max`
// entries wait to be gossiped.
class MetricsBoard {
 public:
  static constexpr std::size_t fresh_max = 64;
  static constexpr std::uint32_t tellings = 4;

  // Returns true if `told` is newer than the stored entry.
  bool merge(const NodeMetrics& told);
  void forget(Uid uid);

  // The result is sorted by uid.
  const std::vector<NodeMetrics>& all() const { return all_; }
  const NodeMetrics* find(Uid uid) const;

  // Returns up to `count_max` of the freshest entries, and counts one transmission for each.
  std::vector<NodeMetrics> tell(std::size_t count_max);

 private:
  struct Fresh {
    Uid uid;
    std::uint32_t told;
  };

  std::vector<NodeMetrics> all_;
  std::vector<Fresh> fresh_;  // the entries that wait to be gossiped, freshest last
};

}  // namespace shoal::cluster
