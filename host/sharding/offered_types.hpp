#pragma once
// OfferedTypes tells the cluster's shard coordinator which entity types this host can run. The announcement
// of one type is called an offer. It includes the type's spec: the name, shard count, durability,
// partitioner and definition.
//
// The class is not thread-safe. Its size is bounded by the types of the loaded modules.

#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "cluster/sharding/sharding.hpp"
#include "host/engine/group/lane_group.hpp"

namespace shoal::host_sharding {

class OfferedTypes {
 public:
  // The values of types.NAME.role and types.NAME.standbys.
  struct Settings {
    std::string role;
    std::uint8_t standbys = 0;
  };
  using SettingsByType = std::map<std::string, Settings>;

  // Takes effect with the next `offer`. A type that is not listed has the defaults.
  void set_settings(SettingsByType settings) { settings_ = std::move(settings); }

  // Offers each type that is open on the lanes, unless it is local, or the host has withdrawn it (stopped
  // running it). Entity states are saved in versioned formats, and each offer states the newest format
  // version that this host's module can read. Returns true if the lanes have opened or replaced a type since
  // the last call.
  //
  // This function also records, in `sharding.region()`, which deployment (numbered rollout of a module) this
  // host runs for each type. While the cluster has a later deployment, no shard of that type opens here.
  bool offer(const engine::LaneGroup& lanes, sharding::Sharding& sharding);
  // Lets the lanes replace each type that waits for a reopen and no longer runs here. Requires: the commands
  // of the last step of `sharding` have been carried out.
  void allow_reopens(engine::LaneGroup& lanes, const sharding::Sharding& sharding) const;
  // Returns null if the lanes don't have the type.
  std::shared_ptr<const engine::OpenType> find(sharding::TypeNumber type) const;
  // Returns null if the lanes don't have the type with this spec.
  std::shared_ptr<const engine::OpenType> find(sharding::TypeNumber type,
                                               const sharding::TypeSpec& spec) const;
  // True if the lanes have the type with another shard count, durability or partitioner. The lanes must then
  // ignore the cluster's shard assignments for that type.
  bool differs(sharding::TypeNumber type, const sharding::TypeSpec& spec) const;
  // Returns one message, with advice for the operator, for each type that could not be offered.
  const std::vector<std::string>& refusals() const { return refusals_; }

 private:
  void replace_offers(std::vector<sharding::Offer> wanted, sharding::Sharding& sharding);

  SettingsByType settings_;
  std::map<sharding::TypeNumber, std::shared_ptr<const engine::OpenType>> types_;
  std::vector<sharding::Offer> wanted_;  // all offers, including those that were rejected
  std::vector<std::string> refusals_;
};

}  // namespace shoal::host_sharding
