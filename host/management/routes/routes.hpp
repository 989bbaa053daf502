#pragma once
// The routes of the management port: from a request to calls of the host and to a response. No socket, clock
// or thread in here; routes.md describes every route.

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "host/management/api/host_api.hpp"
#include "host/management/http/exchange.hpp"

namespace shoal::management {

struct RouteOptions {
  std::uint16_t port = 0;                            // the bound one, which `Host` must name
  std::chrono::milliseconds answer_timeout{30'000};  // where the request has no deadline of its own
};

struct RouteCall;

// It has no state, and outlives no host. [management]
class Routes {
 public:
  Routes(HostApi& host, RouteOptions options) : host_(host), options_(options) {}

  // `deliver` may be empty: there is no room for another call of the host, and what needs one is answered
  // with 503.
  Handling handle(const Request& request, const Deliver& deliver);

  // The same for what another member has passed on: of entities, types, shards and strategies only.
  Handling handle(const MemberRequest& request, const Deliver& deliver);

  // Method and path of every route, a variable segment in braces: "GET /v1/entities/{type}". HEAD goes where
  // GET goes and is left out.
  static std::vector<std::string> list();

 private:
  using Call = RouteCall;
  struct Route;

  static std::span<const Route> table();
  Handling handle(const Request& plain, Asker asker, const Deliver& deliver);
  Handling dispatch(const Call& call);
  Handling livez(const Call& call);
  Handling readyz(const Call& call);
  Handling metrics(const Call& call);
  Handling openapi(const Call& call);
  Handling status(const Call& call);
  Handling list_entities(const Call& call);
  Handling describe_entity(const Call& call);
  Handling entity_history(const Call& call);
  Handling ask_or_tell(const Call& call);
  Handling list_parked(const Call& call);
  Handling unpark_entity(const Call& call);
  Handling change_type(const Call& call);
  Handling dead_letters(const Call& call);
  // `read` is one of coordinator_requests.hpp.
  template <auto read>
  Handling coordinate(const Call& call);

  // module_routes.cpp
  Handling modules(const Call& call);
  Handling command_module(const Call& call);

  // shard_routes.cpp
  Handling shards(const Call& call);
  Handling type_messages(const Call& call);
  Handling akka_shard_types(const Call& call);
  Handling akka_shards(const Call& call);

  // cluster_routes.cpp
  Handling cluster(const Call& call);
  Handling cluster_events(const Call& call);
  Handling explain_member(const Call& call);
  Handling members(const Call& call);
  Handling join(const Call& call);
  Handling member(const Call& call);
  Handling change_member(const Call& call);
  Handling domain_events(const Call& call);

  HostApi& host_;
  RouteOptions options_;
};

// The response to a request whose deadline passed before the host answered.
Response deadline_response(const std::string& target);

}  // namespace shoal::management
