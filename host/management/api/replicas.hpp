#pragma once
// This file declares the HTTP endpoint for replicas: the copies of a replicated type that hosts keep in
// memory.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/management/api/entities.hpp"

namespace shoal::management {

struct ReplicaStatus {
  std::string type;
  bool is_complete = false;
  std::uint64_t entities = 0;
  std::uint64_t bytes = 0;
  std::optional<double> age_seconds{};
  std::string obstacle{};
};

inline void describe(Fields& fields, ReplicaStatus& replica) {
  fields.name("Replica", "A host's copy of a replicated type.");
  fields.add("type", replica.type, "The replicated type.").label("type");
  fields.add("complete", replica.is_complete, "Whether the replica is complete, so that its readers may run.")
      .gauge("shoal_replica_complete");
  fields.add("entities", replica.entities, "Entities in the replica.").gauge("shoal_replica_entities");
  fields.add("bytes", replica.bytes, "The size of their ids and JSON.").gauge("shoal_replica_bytes");
  fields
      .add("age_seconds", replica.age_seconds,
           "The longest time since a shard has answered: up to about 1 s while nothing changes. Null until "
           "the replica is complete.")
      .gauge("shoal_replica_age_seconds");
  fields.add("obstacle", replica.obstacle, "Why a shard does not answer, or null if all do.").null_if_empty();
}

struct MemberReplica : ReplicaStatus {
  std::string id{};
};

inline void describe(Fields& fields, MemberReplica& replica) {
  fields.add("id", replica.id, "The name of the host.");
  describe(fields, static_cast<ReplicaStatus&>(replica));
  fields.name("MemberReplica", "The replica on one host.");
}

struct ReplicaList {
  std::string type;
  std::vector<MemberReplica> replicas;
  bool is_truncated = false;
  Unanswered unanswered{};
};

inline void describe(Fields& fields, ReplicaList& list) {
  fields.name("ReplicaList", "The replicas of a type.");
  fields.add("type", list.type, "The replicated type.");
  fields.add("replicas", list.replicas, "One for each host that reads the type, sorted by the host's name.");
  fields.add("truncated", list.is_truncated, "Whether more hosts have a replica.");
  add_unanswered(fields, list.unanswered);
}

namespace endpoints {

inline constexpr Endpoint<ListQuery, ReplicaList> list_replicas{{
    .method = Method::get,
    .path = "/v1/replicas/{type}",
    .id = "listReplicas",
    .summary = "Show the size and age of a type's replica on each host",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::all_members,
    .merged_list = "replicas",
}};

}  // namespace endpoints
}  // namespace shoal::management
