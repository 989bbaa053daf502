#pragma once
// This file declares the HTTP endpoints for cluster membership. A member's address has the form HOST:PORT.

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "host/management/api/parameters.hpp"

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

inline void describe(Fields& fields, MemberLoad& load) {
  fields.name("MemberLoad", "The load that a member reports every five seconds.");
  fields.add("cpu_percent", load.cpu_percent, "Its use of the processors available to it.");
  fields.add("lanes_percent", load.lanes_percent, "The time its lanes were busy, including spinning.");
  fields.add("resident_memory_bytes", load.resident_memory_bytes, "Its resident memory.");
  fields.add("shards", load.shards, "Its open shards.");
  fields.add("lag", load.lag, "The unprocessed records of its sources.");
}

struct ClusterMember {
  std::string address;
  std::string name;
  std::uint64_t uid = 0;
  std::string status;
  std::vector<std::string> roles;
  bool is_reachable = true;
  std::vector<std::string> observers;
  std::optional<MemberLoad> load{};  // appears in the JSON only for a MemberWithLoad
};

inline void describe(Fields& fields, ClusterMember& member) {
  fields.name("Member", "One incarnation of a host.");
  fields.add("address", member.address, "Its address.");
  fields.add("name", member.name, "Its name.").null_if_empty();
  fields.add("uid", member.uid, "The incarnation's 64-bit id, in decimal.").decimal_string();
  fields.add("status", member.status, "Its membership state.").one_of(member_statuses);
  fields.add("roles", member.roles, "Its roles.");
  fields.add("reachable", member.is_reachable, "False once the failure detector has marked it unreachable.");
  fields.add("observers", member.observers, "The addresses of the members that cannot reach it.");
}

struct MemberWithLoad : ClusterMember {};

inline void describe(Fields& fields, MemberWithLoad& member) {
  describe(fields, static_cast<ClusterMember&>(member));
  fields.name("MemberWithLoad", "A member and its load.");
  fields.add("load", member.load, "Null until the member has reported.");
}

struct ClusterOverview {
  std::string name;
  ClusterMember self;
  bool is_converged = false;
  std::string leader;
  std::string oldest;
  std::map<std::string, std::string> oldest_per_role;
  std::vector<MemberWithLoad> members{};
};

inline void describe(Fields& fields, ClusterOverview& cluster) {
  fields.name("Cluster", "One host's view of its cluster.");
  fields.add("name", cluster.name, "The cluster's name.");
  fields.add("self", cluster.self, "This host.");
  fields.add("converged", cluster.is_converged,
             "All reachable members have this view, and no unreachable member blocks convergence.");
  fields.add("leader", cluster.leader, "The leader's address.").null_if_empty();
  fields.add("oldest", cluster.oldest, "The oldest member's address.").null_if_empty();
  fields.add("oldest_per_role", cluster.oldest_per_role, "The oldest member's address for each role.");
  fields.add("members", cluster.members, "All members, sorted by address.");
}

struct ClusterEvent {
  std::uint64_t number = 0;
  std::int64_t time_ms = 0;
  std::string type;
  std::optional<ClusterMember> member;
  std::string previous_status;
  std::string leader{};
};

inline void describe(Fields& fields, ClusterEvent& event) {
  fields.name("ClusterEvent", "A change of a member or of the leader.");
  fields.add("number", event.number, "A sequence number that increases while the host runs.");
  fields.add("time_ms", event.time_ms, "When it happened, in Unix time.");
  fields.add("type", event.type, "Akka's name for the event, such as `MemberUp` or `LeaderChanged`.");
  fields.add("member", event.member, "The member. Null for `LeaderChanged`.");
  fields.add("leader", event.leader, "The new leader's address, for `LeaderChanged`.").null_if_empty();
  fields.add("previous_status", event.previous_status, "Set for `MemberRemoved`.").null_if_empty();
}

struct ClusterEventPage {
  std::vector<ClusterEvent> events;
  std::uint64_t last = 0;
  std::uint64_t missed = 0;
};

inline void describe(Fields& fields, ClusterEventPage& page) {
  fields.name("ClusterEvents", "A page of membership events.");
  fields.add("events", page.events, "The events, oldest first.");
  add_page_position(fields, page);
}

struct DowningDecision {
  std::int64_t time_ms = 0;
  std::string strategy;
  bool was_unstable = false;
  std::string verdict;
  std::vector<ClusterMember> members;
  std::vector<std::string> downed;
  std::vector<std::string> indirectly_connected;
};

inline void describe(Fields& fields, DowningDecision& decision) {
  fields.name("Decision", "A decision of the split-brain resolver, with its inputs.");
  fields.add("time_ms", decision.time_ms, "When it was made, in Unix time.");
  fields.add("strategy", decision.strategy, "The downing strategy.");
  fields.add("unstable", decision.was_unstable, "Reachability kept changing, so all members were downed.");
  fields.add("verdict", decision.verdict, "Which side was downed.")
      .one_of({"down-unreachable", "down-reachable", "down-all"});
  fields.add("downed", decision.downed, "The addresses of the downed members.");
  fields.add("indirectly_connected", decision.indirectly_connected,
             "The members that were reachable only through others.");
  fields.add("members", decision.members, "The members at that time.");
}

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

inline void describe(Fields& fields, MemberExplanation& explanation) {
  fields.name("Explanation", "Everything this host knows about a member.");
  fields.add("node", explanation.node, "The member as the request named it.");
  fields.add("member", explanation.member, "Null if it is no longer a member.");
  fields.add("watched", explanation.is_watched, "This host probes it.");
  fields.add("phi", explanation.phi, "The suspicion level of the phi accrual failure detector.");
  fields.add("quarantined", explanation.is_quarantined,
             "It is permanently unreachable, and must be downed and restarted.");
  fields.add("refutations", explanation.refutations, "How many suspicions it has refuted.");
  fields.add("events", explanation.events, "Its events, oldest first.");
  fields.add("decisions", explanation.decisions, "The downing decisions that involved it.");
}

struct MemberPath {
  std::string node;
};

inline void describe(Fields& fields, MemberPath& path) {
  fields.add("node", path.node,
             "A member's name or `HOST:PORT`, optionally prefixed with `shoal://CLUSTER@`.");
}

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
