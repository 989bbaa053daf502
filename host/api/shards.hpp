#pragma once
// This file declares the HTTP endpoints for shards. They show where the shards are and why, move shards, and
// pin shards to hosts. A shard's home is the host that runs it.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "host/api/parameters.hpp"
#include "host/api/shards_api.hpp"
#include "host/api/strategies.hpp"

namespace shoal::management {

void describe(Fields& fields, MemberName& member);

void describe(Fields& fields, sharding::ReaderStatus& reader);

template <class Shard>
void add_readers(Fields& fields, Shard& shard) {
  fields.add("standbys", shard.standbys, "Its standbys. Absent if it has none.").optional();
  fields.add("warming_up", shard.warming_up, "The host that reads ahead before a planned move, if any.")
      .optional();
}

// A shard's entry in the coordinator's table, combined with the state that the shard's home reports.
struct ShardRow : ShardHome {
  std::string phase{};
  std::optional<std::uint64_t> entities{};
  std::optional<std::vector<sharding::ReaderStatus>> standbys{};
  std::optional<sharding::ReaderStatus> warming_up{};
};

void describe(Fields& fields, ShardRow& shard);

struct ShardList {
  std::optional<MemberName> coordinator;
  std::vector<ShardRow> shards;
  std::vector<HealthIssue> issues;
  std::vector<UnansweredMember> unanswered;
};

void describe(Fields& fields, ShardList& list);

struct ShardPath {
  std::string type;
  std::uint32_t shard = 0;
};

void describe(Fields& fields, ShardPath& path);

struct PlaceShard : ShardPath {
  std::string host;
};

void describe(Fields& fields, PlaceShard& request);

struct Pins {
  std::string type;
  std::map<std::string, std::vector<std::uint32_t>> by_host;
};

void describe(Fields& fields, Pins& pins);

// The body may repeat the type, so that the reply to a GET can be sent back unchanged.
struct ReplacePins : TypePath {
  Pins pins;
};

void describe(Fields& fields, ReplacePins& request);

void describe(Fields& fields, sharding::Explanation::Member& member);

void describe(Fields& fields, sharding::Explanation::Move& move);

void describe(Fields& fields, sharding::Explanation& shard);

namespace endpoints {

inline constexpr Endpoint<Nothing, ShardList> list_shards{{
    .method = Method::get,
    .path = "/v1/shards",
    .id = "shards",
    .summary = "List the shards of all types",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::all_members,
}};

inline constexpr Endpoint<TypePath, ShardList> list_shards_of_type{{
    .method = Method::get,
    .path = "/v1/shards/{type}",
    .id = "shardsOfType",
    .summary = "List the shards of a type",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::all_members,
    .errors = {504},
}};

inline constexpr Endpoint<ShardPath, sharding::Explanation> explain_shard{{
    .method = Method::get,
    .path = "/v1/shards/{type}/{shard}",
    .id = "explainShard",
    .summary = "Explain where a shard is, and why",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::coordinator,
}};

inline constexpr Endpoint<EntityPath, sharding::Explanation> explain_shard_of_entity{{
    .method = Method::get,
    .path = "/v1/entities/{type}/{id}/shard",
    .id = "explainShardOfEntity",
    .summary = "Explain where an entity's shard is, and why",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::coordinator,
}};

inline constexpr Endpoint<PlaceShard, sharding::Explanation> move_shard{{
    .method = Method::post,
    .path = "/v1/shards/{type}/{shard}/move",
    .id = "moveShard",
    .summary = "Move a shard now",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::coordinator,
}};

inline constexpr Endpoint<PlaceShard, Pins> pin_shard{{
    .method = Method::put,
    .path = "/v1/shards/{type}/{shard}/pin",
    .id = "pinShard",
    .summary = "Keep a shard on a host, also across restarts",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::coordinator,
}};

inline constexpr Endpoint<ShardPath, Pins> unpin_shard{{
    .method = Method::del,
    .path = "/v1/shards/{type}/{shard}/pin",
    .id = "unpinShard",
    .summary = "Let the strategy allocate a shard again",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::coordinator,
}};

inline constexpr Endpoint<TypePath, Pins> list_pins{{
    .method = Method::get,
    .path = "/v1/shards/{type}/pins",
    .id = "pins",
    .summary = "List the pins of a type",
    .access = Access::read,
    .right = Right::monitor,
    .served_by = ServedBy::coordinator,
}};

inline constexpr Endpoint<ReplacePins, Pins> replace_pins{{
    .method = Method::put,
    .path = "/v1/shards/{type}/pins",
    .id = "replacePins",
    .summary = "Replace all pins of a type atomically",
    .access = Access::change,
    .right = Right::operate,
    .served_by = ServedBy::coordinator,
}};

}  // namespace endpoints
}  // namespace shoal::management
