#pragma once
// Router maps HTTP endpoints to their handlers. It matches the path, checks the caller, parses the request,
// forwards the request to another member if the endpoint declares that, and writes the reply. It uses no
// socket or thread. [management]

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "host/http/audit.hpp"
#include "host/http/local_token.hpp"
#include "host/http/rate_limiter.hpp"
#include "host/http/route_table.hpp"
#include "host/http/token_file.hpp"

namespace shoal::management {

struct RouteOptions {
  std::uint16_t port = 0;                            // the bound port, for error messages
  std::chrono::milliseconds answer_timeout{30'000};  // applies to a request without its own timeout
  std::shared_ptr<const TokenFile> tokens{};         // null if the port needs no tokens
  bool is_ingress = false;                           // accept any name in the Host header
  AuditSink audit{};
  // On a port that needs no tokens, these give an outsider their rights. For other clients they only name the
  // caller, for idempotency keys and the audit log.
  std::shared_ptr<const TokenFile> optional_tokens{};
  std::shared_ptr<const LocalToken> local_token{};  // may be null
  std::vector<std::string> allowed_origins{};       // of the web pages that may call the port
};

// The table must outlive the router.
class Router {
 public:
  Router(const RouteTable& routes, RouteOptions options) : routes_(routes), options_(std::move(options)) {}

  // Authenticates and authorizes a client's request by its header, before the body is read. Sets `caller` and
  // `audit`, and returns the response if the request is refused, or is a browser's preflight.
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

  bool needs_token(const Request& request) const { return options_.tokens || request.is_outsider; }
  const RouteOptions& options() const { return options_; }

 private:
  // The tokens that are accepted from a client that needs one. May be null.
  const std::shared_ptr<const TokenFile>& tokens() const;
  Response unauthenticated(const Request& request) const;
  std::optional<Response> authorize(const Request& request, const Route* route,
                                    std::span<const std::string_view> segments) const;
  // Whether the rate limit allows another audit line of these `lines`, such as "reads".
  bool may_audit(std::string_view lines, const Request& request) const;
  Handling dispatch(const Request& request, Asker asker, const Deliver& deliver) const;
  Handling serve(const Route& route, std::span<const std::string_view> segments, RouteCall call) const;

  const RouteTable& routes_;
  RouteOptions options_;
  mutable RateLimiter audit_limiter_;
  mutable RateLimiter request_limiter_;  // by the token's name
};

// The response to a request that timed out before the host replied.
Response deadline_response(const std::string& target);

}  // namespace shoal::management
