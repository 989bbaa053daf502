#pragma once
// Router maps HTTP endpoints to their handlers. It matches the path, checks the caller, parses the request,
// forwards the request to another member if the endpoint declares that, and writes the reply. It uses no
// socket or thread. [management]

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include "host/management/api/host_api.hpp"
#include "host/management/http/audit.hpp"
#include "host/management/http/route_call.hpp"
#include "host/management/http/token_file.hpp"

namespace shoal::management {

struct RouteOptions {
  std::uint16_t port = 0;                            // the bound port, for error messages
  std::chrono::milliseconds answer_timeout{30'000};  // applies to a request without its own timeout
  std::shared_ptr<const TokenFile> tokens{};         // null if the port needs no tokens
  bool is_ingress = false;                           // accept any name in the Host header
  AuditSink audit{};
  // On a port that needs no tokens, these only name the caller, for idempotency keys and the audit log.
  std::shared_ptr<const TokenFile> optional_tokens{};
};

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
  // The heading under which the endpoint is documented.
  std::string_view section{};
  std::vector<std::string_view> pattern{};  // the path's segments
};

// The endpoints and the host must outlive the router.
class Router {
 public:
  Router(HostApi& host, RouteOptions options) : host_(host), options_(std::move(options)) {}

  // Sets the heading under which the following endpoints are documented.
  void begin_section(std::string_view name) { section_ = name; }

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

  // Authenticates and authorizes a client's request by its header, before the body is read. Sets `caller` and
  // `audit`, and returns the response if the request is refused.
  std::optional<Response> admit(Request& request) const;
  // Writes the audit line if the request is audited or was refused. Call it once for each of a
  // client's requests, with the final status. It does not use the request's body.
  void audit(const Request& request, unsigned status) const;

  // Handles a client's request after `admit`. The result holds either the response or, for an asynchronous or
  // forwarded request, the time to wait for it. In the latter case, the response is supplied through the
  // callback `deliver`, from any thread. The caller passes an empty `deliver` if too many requests are
  // pending, and a request that needs the callback then gets 503.
  Handling handle(const Request& request, const Deliver& deliver) const;
  // Handles a request that another member has forwarded.
  Handling handle(const MemberRequest& request, const Deliver& deliver) const;

  const RouteOptions& options() const { return options_; }
  std::span<const Route> routes() const { return routes_; }

 private:
  // A request with a member function `is_dry_run()` can declare that it changes nothing.
  template <class In, class Out>
  static Route route_of(const Endpoint<In, Out>& endpoint) {
    Route route{&endpoint.operation, Route::make<In>, Route::make<Out>};
    if constexpr (requires(const In& request) { request.is_dry_run(); })
      route.is_dry_run = [](const void* request) { return static_cast<const In*>(request)->is_dry_run(); };
    return route;
  }

  std::optional<Response> authorize(const Request& request, const Route* route,
                                    std::span<const std::string_view> segments) const;
  // Whether the rate limit allows another audit line of these `lines`, such as "reads".
  bool may_audit(std::string_view lines, const Request& request) const;
  void add_route(Route route);
  Handling dispatch(const Request& request, Asker asker, const Deliver& deliver) const;
  Handling serve(const Route& route, std::span<const std::string_view> segments, RouteCall call) const;

  HostApi& host_;
  RouteOptions options_;
  std::string_view section_;
  std::vector<Route> routes_;
  mutable AuditLimiter audit_limiter_;
};

// The response to a request that timed out before the host replied.
Response deadline_response(const std::string& target);

}  // namespace shoal::management
