#pragma once
// CoordinatorState: all that a coordinator decides from. The coordinator changes it; its parts only read it.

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
  // Members or their offers have changed: moves for balance wait for `quiet_ms`.
  void unsettle(std::int64_t now_ms) { quiet_at_ms = now_ms + config.quiet_ms; }

  const Report* report_of(Uid member) const;
  const LocalShard* reported(Uid member, ShardKey key) const;
  // At its owner, with the decision that the table has.
  bool is_open(ShardKey key, const Home& home) const;
  // Those that are neither downed nor gone, by name.
  std::vector<Uid> living() const;

  // not_found: the error says what there is.
  Result<TypeNumber> find_type(const std::string& name) const;
  Result<ShardKey> find_shard(const std::string& type, std::uint32_t shard) const;
  // By name or by address. invalid_argument: two members have the name.
  Result<Uid> find_host(const std::string& host) const;

  // The type that `with:` names. An error: it is unknown, has another shape, or follows this one.
  Result<TypeNumber> anchor_for(TypeNumber type, const Choice& choice) const;
  // The type that it follows, the one that this follows, and so on.
  std::vector<TypeNumber> anchors_of(TypeNumber type) const;
  std::vector<TypeNumber> colocated_with(TypeNumber type) const;

  // Null where the member has no such module's strategy.
  const StrategyOffer* strategy_of(Uid member, const std::string& name) const;
  // The hosts that may become coordinator and could not ask the strategy.
  std::vector<std::string> lacking(const Choice& choice) const;
  // Whether this coordinator can use it for the type. The settings of a module's strategy are not looked at.
  Result<void> check(TypeNumber type, const Choice& choice) const;

  const Config& config;
  const MemberList& member_list;
  HomeTable table{};                // what counts
  std::map<Uid, Report> reports{};  // the last of each member
  LoadBoard loads{};
  std::int64_t quiet_at_ms = 0;
};

// "a, b, c", or "none". Of a long list only the beginning.
std::string listed(const std::vector<std::string>& names);

}  // namespace shoal::sharding
