#pragma once
// This file declares the HTTP endpoints that are compatible with Akka Management and Pekko Management. These
// endpoints write a member as shoal://CLUSTER@HOST:PORT.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "host/api/cluster.hpp"

namespace shoal::management {

struct AkkaMember {
  std::string node;
  std::uint64_t uid = 0;
  std::string status;
  std::vector<std::string> roles;
};

void describe(Fields& fields, AkkaMember& member);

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

void describe(Fields& fields, AkkaMembers::Unreachable& member);

void describe(Fields& fields, AkkaMembers& cluster);

struct AkkaMessage {
  std::string message;
};

void describe(Fields& fields, AkkaMessage& reply);

struct JoinCluster {
  std::string address;
};

void describe(Fields& fields, JoinCluster& request);

struct ChangeMember : MemberPath {
  std::string operation;
};

void describe(Fields& fields, ChangeMember& request);

struct EventFilter {
  std::vector<std::string> types;
};

void describe(Fields& fields, EventFilter& filter);

struct AkkaShardTypes {
  std::vector<std::string> types;
};

void describe(Fields& fields, AkkaShardTypes& reply);

struct AkkaShards {
  struct Shard {
    std::uint32_t number = 0;
    std::uint64_t entities = 0;
  };
  std::vector<Shard> shards;
};

void describe(Fields& fields, AkkaShards::Shard& shard);

void describe(Fields& fields, AkkaShards& reply);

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
