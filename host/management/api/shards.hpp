#pragma once
// This file declares the HTTP endpoints for shards. They show where the shards are and why, move shards, and
// pin shards to hosts. A shard's home is the host that runs it.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "host/management/api/parameters.hpp"
#include "host/management/api/shards_api.hpp"
#include "host/management/api/strategies.hpp"

namespace shoal::management {

inline void describe(Fields& fields, MemberName& member) {
  fields.name("MemberName", "A host.");
  fields.add("name", member.name, "Its name.");
  fields.add("address", member.address, "Null for a standalone host or a former member.").null_if_empty();
}

inline void describe(Fields& fields, sharding::ReaderStatus& reader) {
  fields.name("Reader", "A host that reads ahead in the log of a shard that another host runs.");
  fields.add("host", reader.host, "The host's name.");
  fields.add("state", reader.state, "It is caught up if it is less than 1 MiB or 200 ms behind.")
      .one_of(sharding::reader_state_names);
  fields.add("lag_bytes", reader.lag_bytes, "How much of the log it has not read. An estimate for Kafka.");
  fields.add("lag_ms", reader.lag_ms, "How long ago the log ended at the position that it has reached.");
  fields.add("problem", reader.problem, "Why it is blocked, if that is known.").optional();
}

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

inline void describe(Fields& fields, ShardRow& shard) {
  fields.name("Shard", "The location and state of a shard.");
  fields.add("type", shard.type, "The entity type.");
  fields.add("shard", shard.shard, "The shard's number.");
  fields.add("home", shard.home, "The host that it is allocated to.");
  fields.add("former", shard.former, "The previous home, while it may still have the shard open.");
  fields.add("phase", shard.phase, "Its state.")
      .one_of(
          {"homeless", "moving", "opening", "open", "closing", "closed", "waiting", "refused", "unknown"});
  fields.add("since_ms", shard.since_ms, "When it entered this phase, in Unix time.").null_if_empty();
  fields.add("entities", shard.entities, "Its active entities. Null if unknown.");
  fields.add("cause", shard.cause, "Why it got this home.").one_of(sharding::cause_names).null_if_empty();
  fields.add("reason", shard.reason, "Why it has no home, what its move waits for, or why it moved.")
      .null_if_empty();
  fields.add("pin", shard.pin, "The host that it is pinned to.").null_if_empty();
  add_readers(fields, shard);
}

struct ShardList {
  std::optional<MemberName> coordinator;
  std::vector<ShardRow> shards;
  std::vector<HealthIssue> issues;
  std::vector<UnansweredMember> unanswered;
};

inline void describe(Fields& fields, ShardList& list) {
  fields.name("Shards", "This host's table of homes, with the state that each home reports.");
  fields.add("coordinator", list.coordinator, "Null if none is known, or on a standalone host.");
  fields.add("shards", list.shards, "The shards, sorted by type and number.");
  fields.add("issues", list.issues,
             "What prevents shards from running or slows their failover, with the next step.");
  fields.add("unanswered", list.unanswered, "The members that did not reply.");
}

struct ShardPath {
  std::string type;
  std::uint32_t shard = 0;
};

inline void describe(Fields& fields, ShardPath& path) {
  add_type(fields, path.type);
  fields.add("shard", path.shard, "The shard's number.").identifies("shard");
}

struct PlaceShard : ShardPath {
  std::string host;
};

inline void describe(Fields& fields, PlaceShard& request) {
  describe(fields, static_cast<ShardPath&>(request));
  fields.add("host", request.host, "A member's name or address.");
}

struct Pins {
  std::string type;
  std::map<std::string, std::vector<std::uint32_t>> by_host;
};

inline void describe(Fields& fields, Pins& pins) {
  fields.name("Pins", "The pinned shards of a type.");
  fields.add("type", pins.type, "The entity type.");
  fields.add("pins", pins.by_host, "The shard numbers for each host.");
}

// The body may repeat the type, so that the reply to a GET can be sent back unchanged.
struct ReplacePins : TypePath {
  Pins pins;
};

inline void describe(Fields& fields, ReplacePins& request) {
  describe(fields, static_cast<TypePath&>(request));
  fields.add("type", request.pins.type, "If present, it must equal the type in the path.").optional();
  fields.add("pins", request.pins.by_host,
             "The shard numbers for each host. An empty object removes all pins.");
}

inline void describe(Fields& fields, sharding::Explanation::Member& member) {
  fields.add("name", member.name, "The member's name.");
  fields.add("why_not", member.why_not, "Why it is not eligible. Null if it is.").null_if_empty();
}

inline void describe(Fields& fields, sharding::Explanation::Move& move) {
  fields.name("PastMove", "A move of a shard. A time is null if the coordinator has not seen that step.");
  fields.add("from", move.from, "The previous home.").null_if_empty();
  fields.add("to", move.to, "The new home.").null_if_empty();
  fields.add("cause", move.cause, "What triggered the move.").one_of(sharding::cause_names).null_if_empty();
  fields.add("reason", move.reason, "The details.").null_if_empty();
  fields.add("decided_at_ms", move.decided_at_ms, "When the move was decided.").null_if_empty();
  fields.add("closed_at_ms", move.closed_at_ms, "When the wait for the previous home ended.").null_if_empty();
  fields.add("opened_at_ms", move.opened_at_ms, "When the new home opened the shard.").null_if_empty();
}

inline void describe(Fields& fields, sharding::Explanation& shard) {
  fields.name("ShardExplanation", "Where a shard is, and why. Times are in Unix time.");
  fields.add("type", shard.type, "The entity type.");
  fields.add("shard", shard.shard, "The shard's number.");
  fields.add("home", shard.home, "The host that it is allocated to.").null_if_empty();
  fields.add("former", shard.former, "The previous home, while it may still have the shard.").null_if_empty();
  fields.add("since_ms", shard.since_ms, "When it got this home.").null_if_empty();
  fields.add("cause", shard.cause, "Why it got this home.").one_of(sharding::cause_names).null_if_empty();
  fields.add("reason", shard.reason, "The details.").null_if_empty();
  add_choice(fields, shard.choice);
  fields.add("pin", shard.pin, "The host that it is pinned to.").null_if_empty();
  fields.add("cooldown_until_ms", shard.cooldown_until_ms, "The strategy does not move it before this time.")
      .null_if_empty();
  fields.add("target", shard.target, "The host that it will move to.").null_if_empty();
  fields.add("target_reason", shard.target_reason, "Why it will move.").null_if_empty();
  fields.add("waits_for", shard.waits_for, "What its move waits for.").null_if_empty();
  add_shard_load(fields, shard);
  fields.add("members", shard.members, "Whether each member is eligible as its home.");
  fields.add("moves", shard.moves, "Its last 20 moves, oldest first.");
  add_readers(fields, shard);
}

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
    .right = Right::admin,
    .served_by = ServedBy::coordinator,
}};

inline constexpr Endpoint<PlaceShard, Pins> pin_shard{{
    .method = Method::put,
    .path = "/v1/shards/{type}/{shard}/pin",
    .id = "pinShard",
    .summary = "Keep a shard on a host, also across restarts",
    .access = Access::change,
    .right = Right::admin,
    .served_by = ServedBy::coordinator,
}};

inline constexpr Endpoint<ShardPath, Pins> unpin_shard{{
    .method = Method::del,
    .path = "/v1/shards/{type}/{shard}/pin",
    .id = "unpinShard",
    .summary = "Let the strategy allocate a shard again",
    .access = Access::change,
    .right = Right::admin,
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
    .right = Right::admin,
    .served_by = ServedBy::coordinator,
}};

}  // namespace endpoints
}  // namespace shoal::management
