#include "host/http/router.hpp"

#include <algorithm>
#include <array>

#include "host/api/health.hpp"
#include "host/api/json_codec.hpp"
#include "host/api/percent.hpp"
#include "host/http/dashboard_files.hpp"
#include "host/http/forwarding.hpp"
#include "host/http/problem.hpp"
#include "host/http/request_guard.hpp"
#include "host/http/request_parser.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::management {
namespace {

// Returns the authority of a target in absolute form (`GET http://host/path`) with its scheme, or nothing.
std::string_view origin_of(std::string_view target) {
  if (!target.starts_with("http://") && !target.starts_with("https://")) return {};
  return target.substr(0, target.find('/', target.find(':') + 3));
}

std::vector<std::string_view> segments_of(std::string_view target) {
  target.remove_prefix(origin_of(target).size());
  std::string_view path = target.substr(0, target.find('?'));
  // Akka's documentation writes this path with a trailing slash.
  if (path == "/cluster/members/") path.remove_suffix(1);
  return split_path(path);
}

bool matches(const Route& route, std::span<const std::string_view> segments) {
  if (segments.size() < route.pattern.size()) return false;
  if (segments.size() > route.pattern.size() && !route.pattern.back().ends_with("...}")) return false;
  return std::equal(route.pattern.begin(), route.pattern.end(), segments.begin(),
                    [](std::string_view wanted, std::string_view given) {
                      return wanted.starts_with('{') || wanted == given;
                    });
}

using RoutesByMethod = std::array<const Route*, method_names.size()>;

// The routes of the matching path with the fewest parameters, so that `/pins` wins over `/{shard}`.
RoutesByMethod routes_of_path(std::span<const Route> routes, std::span<const std::string_view> segments) {
  RoutesByMethod found{};
  std::ptrdiff_t fewest = PTRDIFF_MAX;
  for (const Route& route : routes) {
    if (!matches(route, segments)) continue;
    const std::ptrdiff_t parameters = std::ranges::count(route.operation->path, '{');
    if (parameters > fewest) continue;
    if (parameters < std::exchange(fewest, parameters)) found = {};
    found.at(static_cast<std::size_t>(route.operation->method)) = &route;
  }
  return found;
}

const Route* route_of_method(const RoutesByMethod& routes, std::string_view method) {
  const auto* found = std::ranges::find(method_names, method == "HEAD" ? "GET" : method);
  return found == method_names.end() ? nullptr
                                     : routes.at(static_cast<std::size_t>(found - method_names.begin()));
}

Response no_route(const RoutesByMethod& routes, std::string_view target) {
  std::string allow;
  for (const Route* route : routes) {
    if (route == nullptr) continue;
    const Method method = route->operation->method;
    allow.append(allow.empty() ? "" : ", ")
        .append(method == Method::get ? "GET, HEAD" : name_of(method_names, method));
  }
  if (allow.empty()) return problem(error(ErrorCode::not_found, "no endpoint has this path"), target);
  Response response =
      problem(405, "method_not_allowed", fmt::format("this path allows only {}", allow), target);
  response.allow = allow;
  return response;
}

Grant needed_grant(const Route& route, std::span<const std::string_view> segments) {
  Grant needed{route.operation->right};
  if (needed.right != Right::read && needed.right != Right::call) return needed;
  for (std::size_t index = 0; index < route.pattern.size(); ++index) {
    if (route.pattern[index] == "{type}") needed.type = percent_decode_leniently(segments[index]);
    if (route.pattern[index] == "{message}") needed.message = percent_decode_leniently(segments[index]);
  }
  return needed;
}

// Requires: the request has that field.
Value request_field(Value request, std::string_view name) {
  const Fields fields = request.fields();
  const auto found = std::ranges::find(fields.all, name, &Field::name);
  SHOAL_ASSERT(found != fields.all.end());
  return found->value;
}

std::string audited_fields(const Operation& operation, Value request) {
  std::vector<Field> body = locate_fields(operation, request).body;
  std::erase_if(body, [&](const Field& field) { return field.name == operation.unaudited_field; });
  return body.empty() ? "" : write_json(body);
}

// Monitoring systems run as users of their own.
bool is_open_on_loopback(const Operation& operation) {
  return operation.path == endpoints::healthz.operation.path ||
         operation.path == endpoints::show_metrics.operation.path;
}

Response outsider_refusal(const Request& request, const LocalToken* token) {
  std::string detail = fmt::format(
      "without a token, this port admits only the host's user, root and the group node.management_group, and "
      "the client at {} is not known to be one of them: connect as one of those users",
      request.peer);
  std::string header;
  if (token != nullptr) {
    const Result<void> stored = token->store();
    detail += stored ? ", or use the token in " + token->file().string() : "; " + stored.error().message;
    header = fmt::format("{}: {}\r\n", local_token_header, percent_encode(token->file().native()));
  }
  Response response = problem(401, "unauthenticated", detail, request.target);
  response.headers += header;
  return response;
}

}  // namespace

const std::shared_ptr<const TokenFile>& Router::tokens() const {
  return options_.tokens ? options_.tokens : options_.optional_tokens;
}

std::optional<Response> Router::admit(Request& request) const {
  request.is_origin_allowed = std::ranges::count(options_.allowed_origins, request.origin) > 0;
  if (request.method == "OPTIONS" && request.origin) return preflight_response(request);
  if (request.is_outsider && options_.local_token && options_.local_token->is_in(request.authorization))
    request.is_outsider = false;
  if (needs_token(request)) {
    if (tokens()) request.caller = tokens()->authenticate(request.authorization);
  } else if (options_.optional_tokens) {
    if (const auto known = options_.optional_tokens->identify(request.authorization))
      request.caller = std::make_shared<const Caller>(Caller{known->name, {{Right::admin}}});
  }
  if (is_for_dashboard(request)) return std::nullopt;
  if (const Caller* caller = request.caller.get();
      caller != nullptr && caller->rate > 0 &&
      !request_limiter_.take(caller->name, {caller->rate}, RateLimiter::Clock::now())) {
    return problem(429, "rate_limited",
                   fmt::format("the token \"{}\" is limited to {} requests a second: retry later",
                               caller->name, caller->rate),
                   request.target);
  }
  const std::vector<std::string_view> segments = segments_of(request.target);
  const RoutesByMethod routes = routes_of_path(routes_.all(), segments);
  const Route* route = route_of_method(routes, request.method);
  if (auto refusal = authorize(request, route, segments)) return refusal;
  if (route == nullptr)
    return needs_token(request) ? std::optional(no_route(routes, request.target)) : std::nullopt;
  request.takes_body = has_body(*route->operation);
  const Right right = route->operation->right;
  if (right == Right::admin || right == Right::operate ||
      (right == Right::read && may_audit("reads", request)))
    request.audit = std::make_shared<AuditEntry>(options_.audit, describe_caller(request), request);
  return std::nullopt;
}

// `route` is null if no endpoint matches. Only the holder of a token learns that.
std::optional<Response> Router::authorize(const Request& request, const Route* route,
                                          std::span<const std::string_view> segments) const {
  if (!needs_token(request) || (route != nullptr && route->operation->right == Right::none))
    return std::nullopt;
  if (request.is_outsider && route != nullptr && is_open_on_loopback(*route->operation)) return std::nullopt;
  if (!request.caller) return unauthenticated(request);
  return route == nullptr ? std::nullopt : refuse_without(needed_grant(*route, segments), request);
}

Response Router::unauthenticated(const Request& request) const {
  const std::shared_ptr<const Caller> known = tokens() ? tokens()->identify(request.authorization) : nullptr;
  if (known && known->has_expired()) {
    return problem(401, "unauthenticated",
                   fmt::format("the token of {} expired at {}: create a new one with 'shoal token add'",
                               known->name, known->expiry_text()),
                   request.target);
  }
  if (request.is_outsider) return outsider_refusal(request, options_.local_token.get());
  return problem(401, "unauthenticated",
                 request.authorization.empty()
                     ? "this request needs a token: send the header 'Authorization: Bearer TOKEN'"
                     : "the Authorization header has no bearer token that this host accepts",
                 request.target);
}

// A flood of lines must neither fill the disk nor displace others, so each token's name has its own limit.
bool Router::may_audit(std::string_view lines, const Request& request) const {
  if (!options_.audit) return false;
  const std::string kind =
      request.caller ? fmt::format("{} of token {}", lines, request.caller->name) : std::string(lines);
  const std::optional<std::uint64_t> omitted =
      audit_limiter_.take(kind, {.per_second = 50, .burst = 5'000}, RateLimiter::Clock::now());
  if (omitted && *omitted > 0)
    options_.audit(fmt::format("audit: {} {} were too frequent to list", *omitted, kind));
  return omitted.has_value();
}

void Router::audit(const Request& request, unsigned status) const {
  if (request.audit) return request.audit->finish(status);
  if ((status == 401 || status == 403 || status == 421) && may_audit("refusals", request))
    AuditEntry(options_.audit, describe_caller(request), request).finish(status);
}

// A target in absolute form overrides the Host header.
Handling Router::handle(const Request& request, const Deliver& deliver) const {
  const std::string_view origin = origin_of(request.target);
  if (origin.empty()) return dispatch(request, Asker::client, deliver);
  Request plain = request;
  plain.host = origin.substr(origin.find(':') + 3);
  plain.target = origin.size() == request.target.size() ? "/" : request.target.substr(origin.size());
  return dispatch(plain, Asker::client, deliver);
}

Handling Router::handle(const MemberRequest& request, const Deliver& deliver) const {
  Request plain{request.method, request.target, "localhost", {}, "application/json", {}, request.body};
  if (request.caller.empty()) return dispatch(plain, Asker::member, deliver);
  plain.audit = std::make_shared<AuditEntry>(options_.audit, request.caller + ", forwarded", plain);
  // After 503 the request has not run, and the other member retries it.
  const auto audited = [entry = plain.audit](Response response) {
    response.status == 503 ? entry->discard() : entry->finish(response.status);
    return response;
  };
  const Deliver deliver_audited = [deliver, audited](std::function<Response()> make) {
    deliver([make = std::move(make), audited] { return audited(make()); });
  };
  Handling handling = dispatch(plain, Asker::member, deliver ? deliver_audited : deliver);
  if (handling.response) handling.response = audited(std::move(*handling.response));
  return handling;
}

Handling Router::dispatch(const Request& request, Asker asker, const Deliver& deliver) const {
  const std::string_view target = request.target;
  if (!target.starts_with('/') || target.find('#') != std::string_view::npos)
    return answer(problem(400, "invalid_argument", "the request target is not a path", target));
  if (!options_.is_ingress) {
    if (auto refusal = refuse_foreign_host(request, options_.port)) return answer(std::move(*refusal));
  }
  if (asker == Asker::client && is_for_dashboard(request)) return answer(dashboard_response(request));
  const std::vector<std::string_view> segments = segments_of(target);
  const RoutesByMethod routes = routes_of_path(routes_.all(), segments);
  const Route* route = route_of_method(routes, request.method);
  // This repeats the check of `admit`, so that no handler can run without it.
  if (auto refusal = authorize(request, route, segments)) return answer(std::move(*refusal));
  if (route == nullptr) return answer(no_route(routes, target));
  const Operation& operation = *route->operation;
  if (request.audit && operation.unaudited_field.empty()) request.audit->set_body(request.body);
  Handling handling = serve(*route, segments,
                            {request,
                             asker,
                             options_.answer_timeout * operation.timeout_factor,
                             {&operation, request.target, operation.access, deliver},
                             {options_.is_ingress, needs_token(request)}});
  const bool streams = handling.response && handling.response->next;
  if (!needs_token(request) || !request.caller || !(streams || handling.subscription)) return handling;
  // A stream ends when its token is revoked or expires.
  const auto is_allowed = [tokens = tokens(), header = request.authorization,
                           needed = needed_grant(*route, segments)] {
    const std::shared_ptr<const Caller> caller = tokens->authenticate(header);
    return caller && caller->has(needed);
  };
  if (handling.subscription) handling.subscription->is_allowed = is_allowed;
  if (streams) {
    handling.response->next = [next = std::move(handling.response->next), is_allowed] {
      return is_allowed() ? next() : std::nullopt;
    };
  }
  return handling;
}

Handling Router::serve(const Route& route, std::span<const std::string_view> segments, RouteCall call) const {
  const Operation& operation = *route.operation;
  if (call.asker == Asker::member && operation.served_by == ServedBy::here)
    return call.refuse(error(ErrorCode::refused, "a member may not call this endpoint on another host"));
  if (auto refusal = refuse_unsafe(call.request, operation.body_type)) return answer(std::move(*refusal));
  const Route::Instance parsed = route.make_request();
  const Value request = parsed.value;
  if (const auto read = parse_request(operation, call.request, segments, request); !read)
    return call.refuse(read.error());
  if (call.request.audit && !operation.unaudited_field.empty())
    call.request.audit->set_body(audited_fields(operation, request));
  if (route.is_dry_run != nullptr && route.is_dry_run(request.address)) call.context.access = Access::read;

  if (operation.right == Right::call && has_body(operation) && call.request.caller &&
      operation.path.find("{message}") == std::string_view::npos) {
    // The message's name is in the body, which `authorize` has not seen.
    const Grant needed{Right::call, request_field(request, "type").string(),
                       request_field(request, "message").string()};
    if (auto refusal = refuse_without(needed, call.request)) return answer(std::move(*refusal));
  }

  const RunHere run_here = [&] { return route.handle(request.address, call); };
  switch (route.is_plain ? ServedBy::here : operation.served_by) {
    case ServedBy::home:
      return at_home(routes_.shards(), call,
                     {request_field(request, "type").string(), request_field(request, "id").string()},
                     run_here);
    case ServedBy::coordinator:
      return at_coordinator(routes_.shards(), call, run_here);
    case ServedBy::all_members:
      return at_all_members(
          routes_.shards(), call,
          operation.merged_list.empty()
              ? first_reply_merger()
              : list_merger(operation.merged_list, request_field(request, "limit").integer()),
          run_here);
    default:
      return run_here();
  }
}

Response deadline_response(const std::string& target) {
  return problem(error(ErrorCode::deadline, "the request timed out before the host replied"), target);
}

}  // namespace shoal::management
