#pragma once
// This file declares the HTTP endpoints for cluster membership. A member's address has the form HOST:PORT.

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/api/parameters.hpp"

namespace shoal::management {

inline constexpr std::array<std::string_view, 7> member_statuses{"Joining", "WeaklyUp", "Up",     "Leaving",
                                                                 "Exiting", "Down",     "Removed"};

struct MemberLoad {
  double cpu_percent = 0;
  double lanes_percent = 0;
  std::uint64_t resident_memory_bytes = 0;
  std::uint32_t shards = 0;
  std::uint64_t lag = 0;
};

void describe(Fields& fields, MemberLoad& load);

struct ClusterMember {
  std::string address;
  std::string name;
  std::uint64_t uid = 0;
  std::string status;
  std::vector<std::string> roles;
  bool is_reachable = true;
  std::vector<std::string> observers;
  std::optional<MemberLoad> load{};  // appears in the JSON only for a MemberWithLoad
  std::string release{};             // likewise
  std::string zone{};                // likewise
};

void describe(Fields& fields, ClusterMember& member);

struct MemberWithLoad : ClusterMember {};

void describe(Fields& fields, MemberWithLoad& member);

struct ClusterOverview {
  std::string name;
  ClusterMember self;
  bool is_converged = false;
  std::string leader;
  std::string oldest;
  std::map<std::string, std::string> oldest_per_role;
  std::vector<MemberWithLoad> members{};
  std::uint32_t cluster_version = 0;
};

void describe(Fields& fields, ClusterOverview& cluster);

struct ClusterEvent {
  std::uint64_t number = 0;
  std::int64_t time_ms = 0;
  std::string type;
  std::optional<ClusterMember> member;
  std::string previous_status;
  std::string leader{};
};

void describe(Fields& fields, ClusterEvent& event);

struct ClusterEventPage {
  std::vector<ClusterEvent> events;
  std::uint64_t last = 0;
  std::uint64_t missed = 0;
};

void describe(Fields& fields, ClusterEventPage& page);

struct DowningDecision {
  std::int64_t time_ms = 0;
  std::string strategy;
  bool was_unstable = false;
  std::string verdict;
  std::vector<ClusterMember> members;
  std::vector<std::string> downed;
  std::vector<std::string> indirectly_connected;
};

void describe(Fields& fields, DowningDecision& decision);

struct MemberExplanation {
  std::string node;
  std::optional<ClusterMember> member;
  double phi = 0;
  bool is_watched = false;
  bool is_quarantined = false;
  std::uint32_t refutations = 0;
  std::vector<ClusterEvent> events;
  std::vector<DowningDecision> decisions;
};

void describe(Fields& fields, MemberExplanation& explanation);

struct MemberPath {
  std::string node;
};

void describe(Fields& fields, MemberPath& path);

namespace endpoints {

inline constexpr Endpoint<Nothing, ClusterOverview> show_cluster{{
    .method = Method::get,
    .path = "/v1/cluster",
    .id = "cluster",
    .summary = "Show this host's view of the cluster",
    .access = Access::read,
    .right = Right::monitor,
    .errors = {404, 503},
}};

inline constexpr Endpoint<PageQuery, ClusterEventPage> list_cluster_events{{
    .method = Method::get,
    .path = "/v1/cluster/events",
    .id = "listClusterEvents",
    .summary = "List recent membership events",
    .access = Access::read,
    .right = Right::monitor,
    .errors = {404, 503},
}};

inline constexpr Endpoint<MemberPath, MemberExplanation> explain_member{{
    .method = Method::get,
    .path = "/v1/cluster/explain/{node...}",
    .id = "explainMember",
    .summary = "Explain a member's state: observers, events and downing decisions",
    .access = Access::read,
    .right = Right::monitor,
    .errors = {500, 503, 504},
}};

}  // namespace endpoints
}  // namespace shoal::management
