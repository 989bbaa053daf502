#pragma once
// CoordinatorApi is the interface through which HTTP handlers reach the cluster's shard coordinator. It
// serves the endpoints for allocation strategies, their plans, pinning shards to hosts, and moving shards.

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "cluster/sharding/protocol/request.hpp"
#include "host/api/shards_api.hpp"

namespace shoal::management {

// The threading rules of ShardsApi apply.
class CoordinatorApi {
 public:
  virtual ~CoordinatorApi() = default;

  // Returns the coordinator, or nullopt if this host is the coordinator. Fails with `unavailable` if there is
  // no coordinator, or if the coordinator is unreachable.
  virtual Result<std::optional<MemberName>> other_coordinator() = 0;
  // Returns the shard of an entity. This uses the cluster's shard table, so this host does not need the
  // type's module. Fails with `not_found` for an unknown type.
  virtual Result<std::uint32_t> shard_of(const std::string& type, const std::string& id) = 0;
  // Sends the request to the coordinator on this host. Besides the errors in request.hpp, the result may be
  // `unreachable` if the host stops meanwhile; a change may then have been applied.
  virtual void request(sharding::Request request, Callback<sharding::Reply> done) = 0;
  // Makes a revision of the application in which the type has this strategy, and only these settings, whose
  // values are JSON. It completes once the revision is committed.
  virtual void use_strategy(std::string type, std::string name, std::map<std::string, std::string> settings,
                            Callback<void> done) = 0;
};

}  // namespace shoal::management
