#include "host/api/akka.hpp"

namespace shoal::management {

void describe(Fields& fields, AkkaMember& member) {
  fields.name("AkkaMember", "A member in Akka Management's format.");
  fields.add("node", member.node, "Its address, as `shoal://CLUSTER@HOST:PORT`.");
  fields.add("nodeUid", member.uid, "The incarnation's id.").decimal_string();
  fields.add("status", member.status, "Its membership state.").one_of(member_statuses);
  fields.add("roles", member.roles, "Its roles.");
}

void describe(Fields& fields, AkkaMembers::Unreachable& member) {
  fields.add("node", member.node, "The unreachable member.");
  fields.add("observedBy", member.observed_by, "The members that cannot reach it.");
}

void describe(Fields& fields, AkkaMembers& cluster) {
  fields.name("AkkaMembers", "The members in Akka Management's format.");
  fields.add("selfNode", cluster.self, "This host.");
  fields.add("members", cluster.members, "All members.");
  fields.add("unreachable", cluster.unreachable, "The unreachable members.");
  fields.add("leader", cluster.leader, "The leader.").optional();
  fields.add("oldest", cluster.oldest, "The oldest member.").optional();
  fields.add("oldestPerRole", cluster.oldest_per_role, "The oldest member of each role.");
}

void describe(Fields& fields, AkkaMessage& reply) {
  fields.name("AkkaMessage", "The acknowledgement of a membership operation.");
  fields.add("message", reply.message, "The operation that has started.");
}

void describe(Fields& fields, JoinCluster& request) {
  fields.add("address", request.address, "The `HOST:PORT` of a member of the cluster.");
}

void describe(Fields& fields, ChangeMember& request) {
  describe(fields, static_cast<MemberPath&>(request));
  fields.add("operation", request.operation, "Either leave or down, case-insensitive.");
}

void describe(Fields& fields, EventFilter& filter) {
  fields.add("type", filter.types, "Send only events of this type or group. May be repeated.")
      .one_of({"ClusterDomainEvent", "MemberEvent", "MemberJoined", "MemberWeaklyUp", "MemberUp",
               "MemberLeft", "MemberExited", "MemberDowned", "MemberRemoved", "ReachabilityEvent",
               "UnreachableMember", "ReachableMember", "LeaderChanged"})
      .optional();
}

void describe(Fields& fields, AkkaShardTypes& reply) {
  fields.add("entityTypeKeys", reply.types, "The names of the entity types.");
}

void describe(Fields& fields, AkkaShards::Shard& shard) {
  fields.add("shardId", shard.number, "The shard's number.").decimal_string();
  fields.add("numEntities", shard.entities, "Its active entities.");
}

void describe(Fields& fields, AkkaShards& reply) {
  fields.add("regions", reply.shards, "The shards that are open on this host.");
}

}  // namespace shoal::management
