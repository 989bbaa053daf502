#pragma once
// HomeTable: the home of every shard of every type, at one version. It changes only by updates, which a
// member receives from the coordinator, and a new coordinator reads from the log.
//
// Pointers into it are valid until the next `apply`. Bounds: `types_max`, `shards_max`, `pins_bytes_max`,
// `deployments_max`, and the pieces of one full table.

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
  using Pins = std::map<ShardKey, std::string>;           // host names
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
    gap,         // an earlier update is missing
    invalid,     // it has an invalid shard number or exceeds a bound
  };

  // The table is unchanged unless the result is `changed`.
  Applied apply(const Update& update);
  // Returns the full table, in pieces that can be applied to any older table.
  std::vector<Update> whole() const;

  Decision version() const { return version_; }
  const Types& types() const { return types_; }
  const Type* find(TypeNumber type) const;
  const Home* find(ShardKey key) const;
  // Policies and pins are retained while their type is absent from the table.
  const Policies& policies() const { return policies_; }
  const Policy& policy(TypeNumber type) const;
  const Pins& pins() const { return pins_; }
  PinRange pins(TypeNumber type) const;
  const Deployments& deployments() const { return deployments_; }
  // Returns 0 if the module has no deployment.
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
  std::map<std::uint16_t, Update> pieces_;  // of one full table
};

}  // namespace shoal::sharding
