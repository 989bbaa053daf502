#pragma once
// HomeTable: the home of every shard of every type, at one version. Only updates change it: those of the
// coordinator at a member, those of the log at a new coordinator.
//
// Pointers into it are valid until the next `apply`. Bounds: `types_max`, `shards_max`, `pins_bytes_max`,
// `deployments_max`, and the pieces of one whole table.

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/sharding/protocol/message.hpp"

namespace shoal::sharding {

class HomeTable {
 public:
  struct Type {
    TypeSpec spec;
    std::vector<Home> homes;  // by shard
    friend bool operator==(const Type&, const Type&) = default;
  };
  using Types = std::map<TypeNumber, Type>;
  using Policies = std::map<TypeNumber, Policy>;
  using Pins = std::map<ShardKey, std::string>;           // the names of hosts
  using Deployments = std::map<std::string, Deployment>;  // by module
  struct PinRange {
    Pins::const_iterator begin() const { return first; }
    Pins::const_iterator end() const { return last; }

    Pins::const_iterator first;
    Pins::const_iterator last;
  };

  enum class Applied : std::uint8_t {
    changed,
    old,         // the table has this version or a newer one
    incomplete,  // more pieces are needed
    gap,         // an update before this one is missing
    invalid,     // it names a shard that is none, or passes a bound
  };

  // The table stays as it was unless the answer is `changed`.
  Applied apply(const Update& update);
  // The pieces that make any older table into this one.
  std::vector<Update> whole() const;

  Decision version() const { return version_; }
  const Types& types() const { return types_; }
  const Type* find(TypeNumber type) const;
  const Home* find(ShardKey key) const;
  // Policies and pins stay while their type is not in the table.
  const Policies& policies() const { return policies_; }
  const Policy& policy(TypeNumber type) const;
  const Pins& pins() const { return pins_; }
  PinRange pins(TypeNumber type) const;
  const Deployments& deployments() const { return deployments_; }
  // 0 where the module has none.
  std::uint64_t deployment_number(const std::string& module) const;
  // Whether the table has a later deployment of the type's module than the one that a host follows.
  bool is_ahead_of(const DeploymentVersion& followed, std::string_view type) const;
  std::size_t shard_count() const;
  // Whether the member is the owner or the former owner of any shard.
  bool names(Uid member) const;

 private:
  Applied assemble(const Update& piece);
  bool is_valid(const Update& update) const;
  void change(const Update& update);

  Decision version_;
  Types types_;
  Policies policies_;
  Pins pins_;
  Deployments deployments_;
  std::map<std::uint16_t, Update> pieces_;  // of one whole table
};

}  // namespace shoal::sharding
