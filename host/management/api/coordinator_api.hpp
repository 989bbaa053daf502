#pragma once
// CoordinatorApi: what the routes of strategies, plans, pins and moves ask of a member. strategies.md has the
// routes.

#include <cstdint>
#include <optional>
#include <string>

#include "cluster/sharding/protocol/request.hpp"
#include "host/management/api/shards_api.hpp"

namespace shoal::management {

// Functions are called as those of ShardsApi are.
class CoordinatorApi {
 public:
  virtual ~CoordinatorApi() = default;

  // None where this host is the coordinator. unavailable: there is none, or it is unreachable.
  virtual Result<std::optional<MemberName>> other_coordinator() = 0;
  // By the table of homes, so the type's module is not needed. not_found: no such type.
  virtual Result<std::uint32_t> shard_of(const std::string& type, const std::string& id) = 0;
  // To this host as the coordinator. The errors are those of request.hpp, and unreachable: the host has
  // stopped meanwhile, and a change may count all the same.
  virtual void request(sharding::Request request, Callback<sharding::Reply> done) = 0;
};

}  // namespace shoal::management
