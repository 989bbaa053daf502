#pragma once
// A RouteTable lists the host's HTTP endpoints with their handlers. The features add to it before any port
// opens. From then on it is constant, and the Routers of all ports share it.

#include <algorithm>
#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "host/api/shards_api.hpp"
#include "host/http/route_call.hpp"

namespace shoal::management {

// The headings under which the endpoints are documented, in order.
enum class Section : std::uint8_t {
  health,
  entities,
  dead_letters,
  types,
  sources,
  journal,
  application,
  modules,
  shards,
  strategies,
  cluster,
  overview,
  akka
};
inline constexpr std::array<std::string_view, 13> section_names{
    "Health",  "Entities", "Dead letters", "Types",   "Sources",  "Journal",        "Application",
    "Modules", "Shards",   "Strategies",   "Cluster", "Overview", "Akka Management"};

// An endpoint and its handler, type-erased.
struct Route {
  // A default-constructed request or reply struct of the endpoint. The router parses a request into it, and
  // the OpenAPI generator inspects its fields. `storage` owns the struct, and `value` refers to it.
  struct Instance {
    std::shared_ptr<void> storage;
    Value value;
  };
  template <class T>
  static Instance make() {
    const auto storage = std::make_shared<T>();
    return {storage, value_of(*storage)};
  }

  const Operation* operation = nullptr;
  Instance (*make_request)() = nullptr;
  Instance (*make_reply)() = nullptr;
  bool (*is_dry_run)(const void* request) = nullptr;
  std::function<Handling(void* request, const RouteCall&)> handle{};
  // True if the route was added with `add_plain`, so that the router does not forward its requests.
  bool is_plain = false;
  Section section = Section::health;
  std::vector<std::string_view> pattern{};  // the path's segments
};

// The endpoints, `shards` and whatever the handlers use must outlive the table's Routers. A handler may keep
// a reference to the table.
class RouteTable {
 public:
  explicit RouteTable(ShardsApi& shards) : shards_(shards) {}
  RouteTable(const RouteTable&) = delete;
  RouteTable& operator=(const RouteTable&) = delete;

  // Locates the members to which requests are forwarded.
  ShardsApi& shards() const { return shards_; }
  // By section, and then in the order in which they were added.
  std::span<const Route> all() const { return routes_; }

  // Sets the section of the following endpoints.
  void begin_section(Section section) { section_ = section; }

  // A synchronous handler has the signature `Result<Out>(const In&)`. An asynchronous handler has the
  // signature `void(const In&, const Responder<Out>&)`. A request's member `author` is replaced with the name
  // of the caller's token, if there is one.
  template <class In, class Out, class Handler>
  void add(const Endpoint<In, Out>& endpoint, Handler handler) {
    Route route = route_of(endpoint);
    route.handle = [handler](void* parsed, const RouteCall& call) {
      In& request = *static_cast<In*>(parsed);
      if constexpr (requires { request.author; }) {
        if (call.request.caller) request.author = call.request.caller->name;
      }
      if constexpr (std::is_invocable_v<Handler, const In&>) {
        return answer(call.context.response<Out>(handler(request)));
      } else {
        if (!call.context.deliver) return call.no_capacity();
        handler(request, Responder<Out>(call));
        return wait_for(call.timeout);
      }
    };
    add_route(std::move(route));
  }

  // Adds a plain handler, which has the signature `Handling(In, const RouteCall&)`. Such a handler writes the
  // response and does any forwarding itself.
  template <class In, class Out, class Handler>
  void add_plain(const Endpoint<In, Out>& endpoint, Handler handler) {
    Route route = route_of(endpoint);
    route.is_plain = true;
    route.handle = [handler](void* parsed, const RouteCall& call) {
      return handler(std::move(*static_cast<In*>(parsed)), call);
    };
    add_route(std::move(route));
  }

 private:
  // A request with a member function `is_dry_run()` can declare that it changes nothing.
  template <class In, class Out>
  static Route route_of(const Endpoint<In, Out>& endpoint) {
    Route route{&endpoint.operation, Route::make<In>, Route::make<Out>};
    if constexpr (requires(const In& request) { request.is_dry_run(); })
      route.is_dry_run = [](const void* request) { return static_cast<const In*>(request)->is_dry_run(); };
    return route;
  }

  void add_route(Route route) {
    route.section = section_;
    route.pattern = split_path(route.operation->path);
    routes_.insert(std::ranges::upper_bound(routes_, section_, {}, &Route::section), std::move(route));
  }

  ShardsApi& shards_;
  Section section_ = Section::health;
  std::vector<Route> routes_;
};

}  // namespace shoal::management
