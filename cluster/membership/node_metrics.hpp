#pragma once
// NodeMetrics: the load figures that each member publishes, for operators and for comparing members. They are
// piggybacked on other messages, within the same byte budget. The membership protocol does not depend on
// them.
//
// The freshest metrics are sent first, `tellings` times each. If metrics arrive faster than the budget
// allows, older ones are dropped, because newer ones will soon replace them.

#include <cstddef>
#include <cstdint>
#include <vector>

#include "cluster/member.hpp"

namespace shoal::cluster {

struct NodeMetrics {
  Uid uid;
  std::uint32_t sequence = 0;        // increases during an incarnation; the highest wins
  std::uint16_t cpu_permille = 0;    // of all CPUs that it may use
  std::uint16_t lanes_permille = 0;  // of its lanes' time
  std::uint32_t memory_mib = 0;      // resident
  std::uint32_t shards = 0;          // open on that member
  std::uint64_t lag = 0;             // unprocessed records of its sources

  friend bool operator==(const NodeMetrics&, const NodeMetrics&) = default;
};

// MetricsBoard: the latest metrics of all members. Bounds: one entry per member, and `fresh_max` entries
// waiting to be gossiped.
class MetricsBoard {
 public:
  static constexpr std::size_t fresh_max = 64;
  static constexpr std::uint32_t tellings = 4;

  // Returns true if `told` is newer than the stored entry.
  bool merge(const NodeMetrics& told);
  void forget(Uid uid);

  // Ascending uids.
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
  std::vector<Fresh> fresh_;  // the freshest last
};

}  // namespace shoal::cluster
