#include "host/services/member_method.hpp"

#include "host/http/problem.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::control {

namespace {

// A host answers 404 until it serves the method.
unsigned member_status_of(const Error& cause) {
  return cause.code == ErrorCode::not_found ? 410 : management::problem(cause, "").status;
}

}  // namespace

Result<std::uint64_t> MemberText<std::uint64_t>::decode(std::string_view text) {
  if (const auto number = parse_number<std::uint64_t>(text)) return *number;
  return undecodable_call();
}

Error undecodable_call() {
  return error(ErrorCode::invalid_argument,
               "that member cannot decode the call: run compatible versions on all hosts");
}

management::Response member_response(Result<std::string> body) {
  if (body) return {200, "", "", std::move(body).value()};
  return {member_status_of(body.error()), "", "", body.error().message};
}

Result<std::string> body_of(Result<management::MemberAnswer> answer) {
  if (!answer) return error(ErrorCode::unavailable, answer.error().message);
  auto& [status, body] = answer.value();
  if (status == 200) return std::move(body);
  for (const ErrorCode code :
       {ErrorCode::already_exists, ErrorCode::invalid_argument, ErrorCode::not_found, ErrorCode::refused}) {
    if (status == member_status_of(error(code, ""))) return error(code, std::move(body));
  }
  return error(ErrorCode::unavailable, std::move(body));
}

}  // namespace shoal::control
