#pragma once
// This file declares the HTTP endpoint that says what is wrong in a cluster, or with one of its parts.

#include <cstdint>
#include <string>
#include <vector>

#include "host/management/api/endpoint.hpp"
#include "host/management/api/health_issue.hpp"

namespace shoal::management {

struct WhyQuery {
  std::string about;
};

inline void describe(Fields& fields, WhyQuery& query) {
  fields
      .add("about", query.about,
           "HOST, TYPE, TYPE/SHARD, TOPIC/PARTITION, or TYPE, a space and a percent-encoded ID. By default, "
           "the whole cluster.")
      .range(0, 4'096)
      .optional();
}

struct Fact {
  bool operator==(const Fact&) const = default;

  std::string name;
  std::string value;
};

inline void describe(Fields& fields, Fact& fact) {
  fields.name("Fact", "Something that a member knows about the subject, for people. The wording may change.");
  fields.add("name", fact.name, "What the fact is about.");
  fields.add("value", fact.value, "The fact.");
}

struct Why {
  enum class Kind : std::uint8_t { cluster, host, type, shard, partition, entity };

  std::string about;
  Kind kind = Kind::cluster;
  std::string summary{};
  std::vector<Fact> facts{};
  std::vector<HealthIssue> issues{};
  std::vector<UnansweredMember> unanswered{};
};

inline void describe(Fields& fields, Why& why) {
  fields.name("Why", "What is wrong with the cluster or one of its parts, according to all members.");
  fields.add("about", why.about, "The subject, as in the request. Empty for the cluster.");
  fields.add("kind", why.kind, "The kind of subject.")
      .one_of({"cluster", "host", "type", "shard", "partition", "entity"});
  fields.add("summary", why.summary, "The answer in one sentence.");
  fields.add("facts", why.facts, "The state of the subject.");
  fields.add("issues", why.issues, "The health issues that affect the subject, worst first.");
  fields.add("unanswered", why.unanswered, "The members that did not reply within a second.");
}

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
