#include "host/api/replicas.hpp"

namespace shoal::management {

void describe(Fields& fields, ReplicaStatus& replica) {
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

void describe(Fields& fields, MemberReplica& replica) {
  fields.add("id", replica.id, "The name of the host.");
  describe(fields, static_cast<ReplicaStatus&>(replica));
  fields.name("MemberReplica", "The replica on one host.");
}

void describe(Fields& fields, ReplicaList& list) {
  fields.name("ReplicaList", "The replicas of a type.");
  fields.add("type", list.type, "The replicated type.");
  fields.add("replicas", list.replicas, "One for each host that reads the type, sorted by the host's name.");
  fields.add("truncated", list.is_truncated, "Whether more hosts have a replica.");
  add_unanswered(fields, list.unanswered);
}

}  // namespace shoal::management
