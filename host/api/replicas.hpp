#pragma once
// This file declares the HTTP endpoint for replicas: the copies of a replicated type that hosts keep in
// memory.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/api/entities.hpp"

namespace shoal::management {

struct ReplicaStatus {
  std::string type;
  bool is_complete = false;
  std::uint64_t entities = 0;
  std::uint64_t bytes = 0;
  std::optional<double> age_seconds{};
  std::string obstacle{};
};

void describe(Fields& fields, ReplicaStatus& replica);

struct MemberReplica : ReplicaStatus {
  std::string id{};
};

void describe(Fields& fields, MemberReplica& replica);

struct ReplicaList {
  std::string type;
  std::vector<MemberReplica> replicas;
  bool is_truncated = false;
  Unanswered unanswered{};
};

void describe(Fields& fields, ReplicaList& list);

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
