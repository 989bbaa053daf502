#pragma once
// OfferedTypes: reports the lanes' entity types to the coordinator.
//
// Not thread-safe. Bounds: the types of the loaded modules.

#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cluster/sharding/sharding.hpp"
#include "host/lanes/group/lane_group.hpp"

namespace shoal::host_sharding {

class OfferedTypes {
 public:
  // Returns the value of types.NAME.role. It may be empty if no type has a role.
  using RoleOf = std::function<std::string(const std::string& type)>;

  explicit OfferedTypes(RoleOf role_of) : role_of_(std::move(role_of)) {}

  // Offers the types that are not withdrawn, each with the state version that its generations can read, and
  // tells the region which deployments they follow. Returns true if the lanes have opened a type since the
  // last call.
  bool offer(const lanes::LaneGroup& lanes, sharding::Sharding& sharding);
  // Returns null if the lanes don't have the type with this spec.
  std::shared_ptr<const lanes::OpenType> find(sharding::TypeNumber type,
                                              const sharding::TypeSpec& spec) const;
  // True if the lanes have the type with a different spec, and therefore must not route by its homes.
  bool differs(sharding::TypeNumber type, const sharding::TypeSpec& spec) const {
    return types_.contains(type) && find(type, spec) == nullptr;
  }
  // Why types could not be offered, with advice.
  const std::vector<std::string>& refusals() const { return refusals_; }

 private:
  void replace_offers(std::vector<sharding::Offer> wanted, sharding::Sharding& sharding);

  RoleOf role_of_;
  std::map<sharding::TypeNumber, std::shared_ptr<const lanes::OpenType>> types_;
  std::vector<sharding::Offer> wanted_;  // including the rejected ones
  std::vector<std::string> refusals_;
};

}  // namespace shoal::host_sharding
