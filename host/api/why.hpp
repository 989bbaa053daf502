#pragma once
// This file declares the HTTP endpoint that says what is wrong in a cluster, or with one of its parts.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "host/api/endpoint.hpp"
#include "host/api/event_time.hpp"
#include "host/api/health_issue.hpp"

namespace shoal::management {

struct WhyQuery {
  std::string about;
};

void describe(Fields& fields, WhyQuery& query);

struct Fact {
  bool operator==(const Fact&) const = default;

  std::string name;
  std::string value;
};

void describe(Fields& fields, Fact& fact);

struct Why {
  enum class Kind : std::uint8_t { cluster, host, type, shard, partition, entity };

  std::string about;
  Kind kind = Kind::cluster;
  std::string summary{};
  std::vector<Fact> facts{};
  std::vector<HealthIssue> issues{};
  std::vector<UnansweredMember> unanswered{};
  EventTimeStatus event_time{};
  std::optional<bool> is_found{};
  std::vector<std::string> paused_sources{};
};

void describe(Fields& fields, Why& why);

namespace endpoints {

inline constexpr Endpoint<WhyQuery, Why> why{{
    .method = Method::get,
    .path = "/v1/why",
    .id = "why",
    .summary = "Explain what is wrong in the cluster, or with a host, type, shard, partition or entity",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::all_members,
    .errors = {404},
}};

}  // namespace endpoints
}  // namespace shoal::management
