#include "host/management/http/router.hpp"

#include <algorithm>
#include <map>

#include "host/management/http/forwarding.hpp"
#include "host/management/http/problem.hpp"
#include "host/management/http/request_guard.hpp"
#include "host/management/http/request_parser.hpp"
#include "shoal/base/assert.hpp"

namespace shoal::management {
namespace {

// A target in absolute form (`GET http://host/path`) overrides the Host header.
Request in_origin_form(const Request& request) {
  constexpr std::string_view scheme = "http://";
  Request plain = request;
  if (!request.target.starts_with(scheme)) return plain;
  const std::size_t slash = request.target.find('/', scheme.size());
  plain.host =
      request.target.substr(scheme.size(), slash == std::string::npos ? slash : slash - scheme.size());
  plain.target = slash == std::string::npos ? "/" : request.target.substr(slash);
  return plain;
}

bool matches(const Route& route, std::span<const std::string_view> segments) {
  const bool takes_rest = route.pattern.back().ends_with("...}");
  if (takes_rest ? segments.size() < route.pattern.size() : segments.size() != route.pattern.size())
    return false;
  return std::equal(route.pattern.begin(), route.pattern.end(), segments.begin(),
                    [](std::string_view wanted, std::string_view given) {
                      return wanted.starts_with('{') || wanted == given;
                    });
}

// The routes of the matching path with the fewest parameters, so that `/pins` wins over `/{shard}`.
std::map<Method, const Route*> routes_of_path(std::span<const Route> routes,
                                              std::span<const std::string_view> segments) {
  std::map<std::ptrdiff_t, std::map<Method, const Route*>> by_parameters;
  for (const Route& route : routes) {
    if (matches(route, segments))
      by_parameters[std::ranges::count(route.operation->path, '{')][route.operation->method] = &route;
  }
  return by_parameters.empty() ? std::map<Method, const Route*>() : by_parameters.begin()->second;
}

// Requires: the request has that field.
Value request_field(Value request, std::string_view name) {
  const Fields fields = request.fields();
  const auto found = std::ranges::find(fields.all, name, &Field::name);
  SHOAL_ASSERT(found != fields.all.end());
  return found->value;
}

}  // namespace

void Router::add_route(Route route) {
  route.section = section_;
  route.pattern = split_path(route.operation->path);
  routes_.push_back(std::move(route));
}

Handling Router::handle(const Request& request, const Deliver& deliver) const {
  return dispatch(in_origin_form(request), Asker::client, deliver);
}

Handling Router::handle(const MemberRequest& request, const Deliver& deliver) const {
  return dispatch({request.method, request.target, "localhost", {}, "application/json", {}, request.body},
                  Asker::member, deliver);
}

Handling Router::dispatch(const Request& request, Asker asker, const Deliver& deliver) const {
  const std::string_view target = request.target;
  if (!target.starts_with('/') || target.find('#') != std::string_view::npos)
    return answer(problem(400, "invalid_argument", "the request target is not a path", target));
  if (auto refusal = refuse_foreign_host(request, options_.port)) return answer(std::move(*refusal));
  std::string_view path = target.substr(0, target.find('?'));
  // Akka's documentation writes this path with a trailing slash.
  if (path == "/cluster/members/") path.remove_suffix(1);
  const std::vector<std::string_view> segments = split_path(path);
  std::string allow;
  for (const auto& [method, route] : routes_of_path(routes_, segments)) {
    const std::string name = name_of(method_names, method);
    if (request.method == name || (request.method == "HEAD" && method == Method::get)) {
      const Operation& operation = *route->operation;
      return serve(*route, segments,
                   {request,
                    asker,
                    options_.answer_timeout * operation.timeout_factor,
                    {&operation, request.target, operation.access, deliver}});
    }
    allow.append(allow.empty() ? "" : ", ").append(method == Method::get ? "GET, HEAD" : name);
  }
  if (allow.empty()) return answer(problem(error(ErrorCode::not_found, "no endpoint has this path"), target));
  Response response =
      problem(405, "method_not_allowed", fmt::format("this path allows only {}", allow), target);
  response.allow = allow;
  return answer(std::move(response));
}

Handling Router::serve(const Route& route, std::span<const std::string_view> segments, RouteCall call) const {
  const Operation& operation = *route.operation;
  if (call.asker == Asker::member && operation.served_by == ServedBy::here)
    return call.refuse(error(ErrorCode::refused, "a member may not call this endpoint on another host"));
  if (auto refusal = refuse_unsafe(call.request)) return answer(std::move(*refusal));
  const Route::Instance parsed = route.make_request();
  const Value request = parsed.value;
  if (const auto read = parse_request(operation, call.request, segments, request); !read)
    return call.refuse(read.error());
  if (route.is_dry_run != nullptr && route.is_dry_run(request.address)) call.context.access = Access::read;

  const RunHere run_here = [&] { return route.handle(request.address, call); };
  switch (route.is_plain ? ServedBy::here : operation.served_by) {
    case ServedBy::home:
      return at_home(host_.shards(), call,
                     {request_field(request, "type").string(), request_field(request, "id").string()},
                     run_here);
    case ServedBy::coordinator:
      return at_coordinator(host_.shards(), call, run_here);
    case ServedBy::all_members:
      return at_all_members(
          host_.shards(), call,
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
