#include "host/api/cluster.hpp"

namespace shoal::management {

void describe(Fields& fields, MemberLoad& load) {
  fields.name("MemberLoad", "The load that a member reports every five seconds.");
  fields.add("cpu_percent", load.cpu_percent, "Its use of the processors available to it.");
  fields.add("lanes_percent", load.lanes_percent, "The time its lanes were busy, including spinning.");
  fields.add("resident_memory_bytes", load.resident_memory_bytes, "Its resident memory.");
  fields.add("shards", load.shards, "Its open shards.");
  fields.add("lag", load.lag, "The unprocessed records of its sources.");
}

void describe(Fields& fields, ClusterMember& member) {
  fields.name("Member", "One incarnation of a host.");
  fields.add("address", member.address, "Its address.");
  fields.add("name", member.name, "Its name.").null_if_empty();
  fields.add("uid", member.uid, "The incarnation's 64-bit id, in decimal.").decimal_string();
  fields.add("status", member.status, "Its membership state.").one_of(member_statuses);
  fields.add("roles", member.roles, "Its roles.");
  fields.add("reachable", member.is_reachable, "False once the failure detector has marked it unreachable.");
  fields.add("observers", member.observers, "The addresses of the members that cannot reach it.");
}

void describe(Fields& fields, MemberWithLoad& member) {
  describe(fields, static_cast<ClusterMember&>(member));
  fields.name("MemberWithLoad", "A member and its load.");
  fields.add("release", member.release, "Its release of Shoal.");
  fields.add("zone", member.zone, "Its `node.zone`, if it has one.").null_if_empty();
  fields.add("load", member.load, "Null until the member has reported.");
}

void describe(Fields& fields, ClusterOverview& cluster) {
  fields.name("Cluster", "One host's view of its cluster.");
  fields.add("name", cluster.name, "The cluster's name.");
  fields.add("self", cluster.self, "This host.");
  fields.add("converged", cluster.is_converged,
             "All reachable members have this view, and no unreachable member blocks convergence.");
  fields.add("leader", cluster.leader, "The leader's address.").null_if_empty();
  fields.add("oldest", cluster.oldest, "The oldest member's address.").null_if_empty();
  fields.add("oldest_per_role", cluster.oldest_per_role, "The oldest member's address for each role.");
  fields.add("cluster_version", cluster.cluster_version, "The cluster version that is active on this host.");
  fields.add("members", cluster.members, "All members, sorted by address.");
}

void describe(Fields& fields, ClusterEvent& event) {
  fields.name("ClusterEvent", "A change of a member or of the leader.");
  fields.add("number", event.number, "A sequence number that increases while the host runs.");
  fields.add("time_ms", event.time_ms, "When it happened, in Unix time.");
  fields.add("type", event.type, "Akka's name for the event, such as `MemberUp` or `LeaderChanged`.");
  fields.add("member", event.member, "The member. Null for `LeaderChanged`.");
  fields.add("leader", event.leader, "The new leader's address, for `LeaderChanged`.").null_if_empty();
  fields.add("previous_status", event.previous_status, "Set for `MemberRemoved`.").null_if_empty();
}

void describe(Fields& fields, ClusterEventPage& page) {
  fields.name("ClusterEvents", "A page of membership events.");
  fields.add("events", page.events, "The events, oldest first.");
  add_page_position(fields, page);
}

void describe(Fields& fields, DowningDecision& decision) {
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

void describe(Fields& fields, MemberExplanation& explanation) {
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

void describe(Fields& fields, MemberPath& path) {
  fields.add("node", path.node,
             "A member's name or `HOST:PORT`, optionally prefixed with `shoal://CLUSTER@`.");
}

}  // namespace shoal::management
