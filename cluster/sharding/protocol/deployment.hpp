#pragma once
// A Deployment says which files of a module the cluster runs. It is replicated in the same table as the shard
// assignments, so a member that knows of a shard also knows which code must run that shard. The `contents`
// are opaque to this folder.

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/sharding/protocol/home.hpp"
#include "shoal/base/result.hpp"

namespace shoal::sharding {

inline constexpr std::size_t deployments_max = 64;
inline constexpr std::size_t deployment_bytes_max = 16 * 1024;
inline constexpr std::uint64_t deployment_number_max = (std::uint64_t{1} << 62) - 1;

// A module's deployment is replaced by a deployment with a higher number, and is never removed.
struct DeploymentVersion {
  std::string module;  // the module's id
  std::uint64_t number = 0;
  friend bool operator==(const DeploymentVersion&, const DeploymentVersion&) = default;
};

struct Deployment {
  DeploymentVersion version;
  std::string contents;
  std::vector<std::string> types;  // the names of the module's entity types

  bool names(std::string_view type) const { return std::ranges::find(types, type) != types.end(); }
  // Fails with invalid_argument if the deployment exceeds a limit.
  Result<void> check() const;
  // An upper bound of the deployment's size on the wire.
  std::size_t bytes() const;
  friend bool operator==(const Deployment&, const Deployment&) = default;
};

}  // namespace shoal::sharding
