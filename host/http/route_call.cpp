#include "host/http/route_call.hpp"

#include "host/api/json_codec.hpp"
#include "host/http/problem.hpp"

namespace shoal::management {

Response ResponseContext::success(Value reply, unsigned status) const {
  const ResponseSpec& usual = operation->responses.front();
  if (usual.body == ResponseSpec::Body::none) return Response{usual.status, {}, {}, {}};
  return json_response(status == 0 ? usual.status : status, write_json(reply) + "\n");
}

Response ResponseContext::failure(const Error& cause) const {
  if (operation->served_by != ServedBy::coordinator || access == Access::read || !is_in_doubt(cause))
    return problem(cause, target);
  return problem(
      504, "in_doubt",
      fmt::format("{}; the change may have been applied: check 'shoal strategy list' and 'shoal shard list'",
                  cause.message),
      target);
}

Handling RouteCall::refuse(const Error& cause) const { return answer(problem(cause, request.target)); }

Handling RouteCall::no_capacity() const {
  return refuse(error(ErrorCode::overloaded, "the host has too many pending requests: retry later"));
}

bool is_in_doubt(const Error& cause) {
  return cause.code == ErrorCode::deadline || cause.code == ErrorCode::unreachable;
}

Response json_response(unsigned status, std::string body) {
  Response response;
  response.status = status;
  response.content_type = "application/json";
  response.body = std::move(body);
  return response;
}

Response text_response(unsigned status, std::string body) {
  Response response;
  response.status = status;
  response.content_type = "text/plain; charset=utf-8";
  response.body = std::move(body);
  return response;
}

Handling answer(Response response) {
  Handling handling;
  handling.response = std::move(response);
  return handling;
}

Handling wait_for(std::chrono::milliseconds timeout) {
  Handling handling;
  handling.timeout = timeout;
  return handling;
}

}  // namespace shoal::management
