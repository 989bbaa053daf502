#pragma once
// CoordinatorState: the inputs of all coordinator decisions. Only the coordinator modifies it.

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "cluster/sharding/allocation/load.hpp"
#include "cluster/sharding/protocol/config.hpp"
#include "cluster/sharding/protocol/home_table.hpp"
#include "cluster/sharding/protocol/member_list.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sharding {

struct CoordinatorState {
  // Delays rebalancing by `quiet_ms`, because the members or their offers have changed.
  void unsettle(std::int64_t now_ms) { quiet_at_ms = now_ms + config.quiet_ms; }

  const Report* report_of(Uid member) const;
  const LocalShard* reported(Uid member, ShardKey key) const;
  // Whether the shard is open at its owner, under the table's current decision.
  bool is_open(ShardKey key, const Home& home) const;
  // Returns the members that are neither downed nor gone, sorted by name.
  std::vector<Uid> living() const;

  // not_found: the message lists the valid values.
  Result<TypeNumber> find_type(const std::string& name) const;
  Result<ShardKey> find_shard(const std::string& type, std::uint32_t shard) const;
  // Finds a host by name or address. invalid_argument: the name is ambiguous.
  Result<Uid> find_host(const std::string& host) const;

  // Returns the type that `with:` names. Fails if that type is unknown or incompatible, or would form a
  // cycle.
  Result<TypeNumber> anchor_for(TypeNumber type, const Choice& choice) const;
  // Returns the type's anchor, that anchor's anchor, and so on.
  std::vector<TypeNumber> anchors_of(TypeNumber type) const;
  std::vector<TypeNumber> colocated_with(TypeNumber type) const;

  // Null if the member has not loaded a strategy of that name.
  const StrategyOffer* strategy_of(Uid member, const std::string& name) const;
  // Returns the hosts that may become coordinator but lack the strategy.
  std::vector<std::string> lacking(const Choice& choice) const;
  // Checks that this coordinator can use the choice for the type. A module's settings are not validated.
  Result<void> check(TypeNumber type, const Choice& choice) const;

  const Config& config;
  const MemberList& member_list;
  HomeTable table{};                // the committed table
  std::map<Uid, Report> reports{};  // the latest of each member
  LoadBoard loads{};
  std::int64_t quiet_at_ms = 0;
};

// Returns "a, b, c" or "none". A long list is truncated.
std::string listed(const std::vector<std::string>& names);

}  // namespace shoal::sharding
