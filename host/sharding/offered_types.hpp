#pragma once
// OfferedTypes: the entity types that the lanes have, as the coordinator is told of them.
//
// One thread at a time. Bounds: the types of the loaded modules.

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
  // The value of types.NAME.role. Empty: no type has a role.
  using RoleOf = std::function<std::string(const std::string& type)>;

  explicit OfferedTypes(RoleOf role_of) : role_of_(std::move(role_of)) {}

  // Offers the types that are not withdrawn, each with the state version that its generations read, and tells
  // the region which deployments they follow. True where the lanes have opened a type since the last call.
  bool offer(const lanes::LaneGroup& lanes, sharding::Sharding& sharding);
  // Null where the lanes don't have the type in this shape.
  std::shared_ptr<const lanes::OpenType> find(sharding::TypeNumber type,
                                              const sharding::TypeSpec& spec) const;
  // Whether the lanes have the type in another shape, and so must not send by its homes.
  bool differs(sharding::TypeNumber type, const sharding::TypeSpec& spec) const {
    return types_.contains(type) && find(type, spec) == nullptr;
  }
  // Why types could not be offered, with the next step.
  const std::vector<std::string>& refusals() const { return refusals_; }

 private:
  void replace_offers(std::vector<sharding::Offer> wanted, sharding::Sharding& sharding);

  RoleOf role_of_;
  std::map<sharding::TypeNumber, std::shared_ptr<const lanes::OpenType>> types_;
  std::vector<sharding::Offer> wanted_;  // with those that were refused
  std::vector<std::string> refusals_;
};

}  // namespace shoal::host_sharding
