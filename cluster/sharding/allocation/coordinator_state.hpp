#pragma once
// CoordinatorState holds the inputs of all decisions that the shard coordinator makes. Only the coordinator
// modifies it.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cluster/sharding/allocation/load.hpp"
#include "cluster/sharding/health/member_health.hpp"
#include "cluster/sharding/health/reader_backoffs.hpp"
#include "cluster/sharding/protocol/config.hpp"
#include "cluster/sharding/protocol/home_table.hpp"
#include "cluster/sharding/protocol/member_list.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sharding {

struct CoordinatorState {
  // Called when the members, or the entity types that they can run, have changed. Delays rebalancing by
  // `quiet_ms`.
  void unsettle(std::int64_t now_ms) { quiet_at_ms = now_ms + config.quiet_ms; }

  // These return the member's latest report, and one shard's entry in it, or null if there is none.
  const Report* report_of(Uid member) const;
  const LocalShard* reported(Uid member, ShardKey key) const;
  const LocalReader* reader(Uid member, ShardKey key) const;
  // Returns the member that reports the shard under the newest decision, in the phase `latest` or an earlier
  // one.
  Owner holder_of(ShardKey key, Phase latest) const;
  // Whether the member has reported its types, which it does once it has tried to open them.
  bool is_settled(Uid member) const;
  // Returns the report with the highest revision, or null if no member has an application yet. Among equals,
  // this host's own report is preferred.
  const Report* newest_report() const;
  // Whether the member has tried to open all types of the highest revision that any member reports.
  bool is_up_to_date(Uid member) const;
  // Whether the member offers the type, and the type has logs to read. Requires: the table has the type.
  bool reads_ahead(Uid member, TypeNumber type) const;
  // Returns the highest number of standbys that a member asks for. Requires: the table has the type.
  std::size_t standbys_of(TypeNumber type) const;
  // Whether the shard's owner has reported the shard as open, under the table's current assignment.
  bool is_open(ShardKey key, const Home& home) const;
  // Returns the members that are neither downed nor known to have stopped, sorted by name.
  std::vector<Uid> living() const;

  // Both functions fail with not_found for an unknown value, and the error lists the valid values.
  Result<TypeNumber> find_type(const std::string& name) const;
  Result<ShardKey> find_shard(const std::string& type, std::uint32_t shard) const;
  // Finds a host by name or address. Fails with invalid_argument if the name is ambiguous.
  Result<Uid> find_host(const std::string& host) const;

  // Returns the type's anchor: the type that a `with:TYPE` strategy names, with whose shards this type's
  // shards are co-located. Fails if the anchor is unknown or incompatible, or would form a cycle.
  Result<TypeNumber> anchor_for(TypeNumber type, const Choice& choice) const;
  // Returns the type's anchor, that anchor's anchor, and so on.
  std::vector<TypeNumber> anchors_of(TypeNumber type) const;
  // Returns the types that have `type` as a direct or indirect anchor.
  std::vector<TypeNumber> colocated_with(TypeNumber type) const;

  // Returns null if the member has not loaded a strategy of that name.
  const StrategyOffer* strategy_of(Uid member, const std::string& name) const;
  // Returns the hosts that may become coordinator but lack the strategy.
  std::vector<std::string> lacking(const Choice& choice) const;
  // Checks that this coordinator can use the chosen strategy for the type. The settings of a module's
  // strategy are not validated.
  Result<void> check(TypeNumber type, const Choice& choice) const;

  const Config& config;
  const MemberList& member_list;
  HomeTable table{};                // the committed table
  std::map<Uid, Report> reports{};  // the latest report of each member
  LoadBoard loads{};
  std::int64_t quiet_at_ms = 0;
  MemberHealth health{config};
  ReaderBackoffs backoffs{};
};

// Joins the names as "a, b, c", or returns "none". A long list is truncated.
std::string listed(const std::vector<std::string>& names);

}  // namespace shoal::sharding
