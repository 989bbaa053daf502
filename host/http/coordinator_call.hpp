#pragma once
// call_coordinator sends a request to the shard coordinator on this host, and answers the HTTP request with
// the result.

#include <functional>
#include <utility>
#include <variant>

#include "host/api/coordinator_api.hpp"
#include "host/api/shards_api.hpp"
#include "host/http/route_call.hpp"

namespace shoal::management {

// `Given` is the alternative of sharding::Reply that answers the request. Requires: the endpoint is served by
// the coordinator.
template <class Given, class Out, class Convert = std::identity>
void call_coordinator(ShardsApi& shards, sharding::Request&& request, const Responder<Out>& respond,
                      Convert convert = {}) {
  shards.coordinator()->request(
      std::move(request), respond.template with<sharding::Reply>([convert](sharding::Reply reply) -> Out {
        return convert(std::get<Given>(std::move(reply)));
      }));
}

}  // namespace shoal::management
