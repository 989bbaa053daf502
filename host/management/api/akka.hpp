#pragma once
// This file declares the HTTP endpoints that are compatible with Akka Management and Pekko Management. These
// endpoints write a member as shoal://CLUSTER@HOST:PORT.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "host/management/api/cluster.hpp"

namespace shoal::management {

struct AkkaMember {
  std::string node;
  std::uint64_t uid = 0;
  std::string status;
  std::vector<std::string> roles;
};

inline void describe(Fields& fields, AkkaMember& member) {
  fields.name("AkkaMember", "A member in Akka Management's format.");
  fields.add("node", member.node, "Its address, as `shoal://CLUSTER@HOST:PORT`.");
  fields.add("nodeUid", member.uid, "The incarnation's id.").decimal_string();
  fields.add("status", member.status, "Its membership state.").one_of(member_statuses);
  fields.add("roles", member.roles, "Its roles.");
}

struct AkkaMembers {
  struct Unreachable {
    std::string node;
    std::vector<std::string> observed_by;
  };
  std::string self;
  std::vector<AkkaMember> members;
  std::vector<Unreachable> unreachable;
  std::string leader;
  std::string oldest;
  std::map<std::string, std::string> oldest_per_role;
};

inline void describe(Fields& fields, AkkaMembers::Unreachable& member) {
  fields.add("node", member.node, "The unreachable member.");
  fields.add("observedBy", member.observed_by, "The members that cannot reach it.");
}

inline void describe(Fields& fields, AkkaMembers& cluster) {
  fields.name("AkkaMembers", "The members in Akka Management's format.");
  fields.add("selfNode", cluster.self, "This host.");
  fields.add("members", cluster.members, "All members.");
  fields.add("unreachable", cluster.unreachable, "The unreachable members.");
  fields.add("leader", cluster.leader, "The leader.").optional();
  fields.add("oldest", cluster.oldest, "The oldest member.").optional();
  fields.add("oldestPerRole", cluster.oldest_per_role, "The oldest member of each role.");
}

struct AkkaMessage {
  std::string message;
};

inline void describe(Fields& fields, AkkaMessage& reply) {
  fields.name("AkkaMessage", "The acknowledgement of a membership operation.");
  fields.add("message", reply.message, "The operation that has started.");
}

struct JoinCluster {
  std::string address;
};

inline void describe(Fields& fields, JoinCluster& request) {
  fields.add("address", request.address, "The `HOST:PORT` of a member of the cluster.");
}

struct ChangeMember : MemberPath {
  std::string operation;
};

inline void describe(Fields& fields, ChangeMember& request) {
  describe(fields, static_cast<MemberPath&>(request));
  fields.add("operation", request.operation, "Either leave or down, case-insensitive.");
}

struct EventFilter {
  std::vector<std::string> types;
};

inline void describe(Fields& fields, EventFilter& filter) {
  fields.add("type", filter.types, "Send only events of this type or group. May be repeated.")
      .one_of({"ClusterDomainEvent", "MemberEvent", "MemberJoined", "MemberWeaklyUp", "MemberUp",
               "MemberLeft", "MemberExited", "MemberDowned", "MemberRemoved", "ReachabilityEvent",
               "UnreachableMember", "ReachableMember", "LeaderChanged"})
      .optional();
}

struct AkkaShardTypes {
  std::vector<std::string> types;
};

inline void describe(Fields& fields, AkkaShardTypes& reply) {
  fields.add("entityTypeKeys", reply.types, "The names of the entity types.");
}

struct AkkaShards {
  struct Shard {
    std::uint32_t number = 0;
    std::uint64_t entities = 0;
  };
  std::vector<Shard> shards;
};

inline void describe(Fields& fields, AkkaShards::Shard& shard) {
  fields.add("shardId", shard.number, "The shard's number.").decimal_string();
  fields.add("numEntities", shard.entities, "Its active entities.");
}

inline void describe(Fields& fields, AkkaShards& reply) {
  fields.add("regions", reply.shards, "The shards that are open on this host.");
}

namespace endpoints {

inline constexpr Endpoint<Nothing, AkkaMembers> list_members{{
    .method = Method::get,
    .path = "/cluster/members",
    .id = "listMembers",
    .summary = "List the members",
    .access = Access::read,
    .right = Right::monitor,
    .errors = {404, 503},
}};

inline constexpr Endpoint<JoinCluster, AkkaMessage> join_cluster{{
    .method = Method::post,
    .path = "/cluster/members",
    .id = "join",
    .summary = "Join the cluster of another host",
    .access = Access::change,
    .right = Right::admin,
    .errors = {404, 409, 500, 503, 504},
}};

inline constexpr Endpoint<MemberPath, AkkaMember> show_member{{
    .method = Method::get,
    .path = "/cluster/members/{node...}",
    .id = "getMember",
    .summary = "Show one member",
    .access = Access::read,
    .right = Right::monitor,
    .errors = {503},
}};

inline constexpr Endpoint<ChangeMember, AkkaMessage> change_member{{
    .method = Method::put,
    .path = "/cluster/members/{node...}",
    .id = "changeMember",
    .summary = "Tell a member to leave, or mark it as down",
    .access = Access::change,
    .right = Right::admin,
    .errors = {500, 503, 504},
    .accepts_form = true,
}};

inline constexpr Endpoint<MemberPath, AkkaMessage> leave_cluster{{
    .method = Method::del,
    .path = "/cluster/members/{node...}",
    .id = "leave",
    .summary = "Tell a member to leave",
    .access = Access::change,
    .right = Right::admin,
    .errors = {500, 503, 504},
}};

inline constexpr Endpoint<EventFilter, std::string> stream_cluster_events{{
    .method = Method::get,
    .path = "/cluster/domain-events",
    .id = "domainEvents",
    .summary = "Stream the current membership as events, then every change",
    .access = Access::read,
    .right = Right::monitor,
    .responses = {{{200, "Server-Sent Events. The stream ends if the client falls too far behind."}}},
    .errors = {404, 503},
    .content_type = "text/event-stream",
}};

inline constexpr Endpoint<Nothing, AkkaShardTypes> list_sharded_types{{
    .method = Method::get,
    .path = "/cluster/shards",
    .id = "akkaShardTypes",
    .summary = "List the entity types",
    .access = Access::read,
    .right = Right::monitor,
    .errors = {503},
}};

inline constexpr Endpoint<TypePath, AkkaShards> list_open_shards{{
    .method = Method::get,
    .path = "/cluster/shards/{type}",
    .id = "akkaShards",
    .summary = "List this host's open shards of a type",
    .access = Access::read,
    .right = Right::monitor,
    .errors = {503, 504},
}};

}  // namespace endpoints
}  // namespace shoal::management
