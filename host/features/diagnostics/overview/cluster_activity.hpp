#pragma once
// ClusterActivity merges the members' reports, and derives from them the overview that each viewer asks for.
// It does no I/O, and is immutable.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "host/api/activity_api.hpp"
#include "host/api/cluster_api.hpp"
#include "host/features/diagnostics/overview/gathering.hpp"

namespace shoal::management {

// What the gathering host knows without asking.
struct ClusterLayout {
  std::int64_t time_ms = 0;
  std::string host{};
  std::shared_ptr<const ClusterView> view{};  // null unless this host has joined a cluster
  std::vector<TypeHomes> homes{};
  std::uint32_t cluster_version = 1;
};

class ClusterActivity {
 public:
  // Further issues are omitted, so that the overview stays small when everything is wrong.
  static constexpr std::size_t issues_bytes_max = 4'096;
  // The cells of a larger cluster have no names, for the same reason.
  static constexpr std::size_t named_cells_max = 256;

  // Each reply holds an encoded HostReport.
  ClusterActivity(const ClusterLayout& layout, const MemberReplies& replies);

  Overview overview(const OverviewQuery& query) const;

 private:
  Overview merged_;                                 // without cells, levels and shards
  std::vector<std::vector<ShardActivity>> shards_;  // for each of `merged_.hosts`
};

// Adds up the members' encoded histories. Only periods that all members have had time to finish are included.
TotalsHistory merge_histories(const MemberReplies& replies, std::int64_t now_ms);

}  // namespace shoal::management
