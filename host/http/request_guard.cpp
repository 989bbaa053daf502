#include "host/http/request_guard.hpp"

#include <algorithm>
#include <cstddef>

#include "host/http/problem.hpp"
#include "shoal/base/numbers.hpp"

namespace shoal::management {
namespace {

char lower(char letter) {
  return letter >= 'A' && letter <= 'Z' ? static_cast<char>(letter - 'A' + 'a') : letter;
}

bool equals_ignoring_case(std::string_view left, std::string_view right) {
  return std::equal(left.begin(), left.end(), right.begin(), right.end(),
                    [](char one, char other) { return lower(one) == lower(other); });
}

std::string_view trim(std::string_view text) {
  while (!text.empty() && (text.front() == ' ' || text.front() == '\t')) text.remove_prefix(1);
  while (!text.empty() && (text.back() == ' ' || text.back() == '\t')) text.remove_suffix(1);
  return text;
}

bool is_loopback_ipv4(std::string_view text) {
  for (int part = 0; part < 3; ++part) {
    const std::size_t dot = text.find('.');
    const auto value = parse_number<std::uint8_t>(text.substr(0, dot));
    if (dot == std::string_view::npos || !value || (part == 0 && *value != 127)) return false;
    text.remove_prefix(dot + 1);
  }
  return parse_number<std::uint8_t>(text).has_value();
}

bool has_media_type(std::string_view content_type, std::string_view media_type) {
  const std::size_t semicolon = content_type.find(';');
  if (!equals_ignoring_case(trim(content_type.substr(0, semicolon)), media_type)) return false;
  if (semicolon == std::string_view::npos) return true;
  const std::string_view parameter = trim(content_type.substr(semicolon + 1));
  return equals_ignoring_case(parameter, "charset=utf-8") ||
         equals_ignoring_case(parameter, "charset=\"utf-8\"");
}

Response origin_refusal(const Request& request) {
  return problem(403, "origin_refused",
                 "this port does not admit the web page in the Origin header: add that origin to "
                 "ingress.allowed_origins, and call the ingress",
                 request.target);
}

}  // namespace

bool names_us(std::string_view host) {
  std::string_view name = host;
  const std::size_t colon = host.rfind(':');
  const bool has_port = colon != std::string_view::npos && (host.front() != '[' || host[colon - 1] == ']');
  if (has_port) {
    name = host.substr(0, colon);
    if (parse_number<std::uint16_t>(host.substr(colon + 1)).value_or(0) == 0) return false;
  }
  return equals_ignoring_case(name, "localhost") || name == "[::1]" || is_loopback_ipv4(name);
}

std::optional<Response> refuse_foreign_host(const Request& request, std::uint16_t port) {
  if (!request.host) {
    return problem(400, "invalid_argument", "a request needs exactly one Host header", request.target);
  }
  if (names_us(*request.host)) return std::nullopt;
  return problem(
      421, "foreign_host",
      fmt::format("the Host header \"{}\" does not name this machine: call localhost:{} or 127.0.0.1:{}",
                  *request.host, port, port),
      request.target);
}

std::optional<Response> refuse_without(const Grant& needed, const Request& request) {
  if (!request.caller || request.caller->has(needed)) return std::nullopt;
  return problem(403, "forbidden",
                 fmt::format("the token \"{}\" lacks the right {}", request.caller->name, needed.text()),
                 request.target);
}

bool is_form(const Request& request) {
  return request.content_type && has_media_type(*request.content_type, "application/x-www-form-urlencoded");
}

Response preflight_response(const Request& request) {
  if (!request.is_origin_allowed) return origin_refusal(request);
  Response response{204, {}, {}, {}};
  response.headers =
      "Access-Control-Allow-Methods: GET, POST, PUT, DELETE\r\n"
      "Access-Control-Allow-Headers: Authorization, Content-Type, Idempotency-Key, traceparent, "
      "tracestate\r\n"
      "Access-Control-Max-Age: 600\r\n";
  return response;
}

// Credentials are not allowed, because a token is never a cookie.
std::string cors_headers(const Request& request) {
  if (!request.is_origin_allowed) return {};
  return fmt::format(
      "Access-Control-Allow-Origin: {}\r\nAccess-Control-Expose-Headers: *\r\nVary: Origin\r\n",
      *request.origin);
}

std::optional<Response> refuse_unsafe(const Request& request, std::string_view body_type) {
  if (request.method != "POST" && request.method != "PUT" && request.method != "DELETE") return std::nullopt;
  if (request.origin && !request.is_origin_allowed) return origin_refusal(request);
  const bool has_type = request.content_type && has_media_type(*request.content_type, body_type);
  const bool allows_form = request.method == "PUT" && body_type == "application/json";
  if (request.method == "DELETE" || has_type || (allows_form && is_form(request))) return std::nullopt;
  return problem(415, "unsupported_media_type",
                 fmt::format("send the body with Content-Type: {}{}", body_type,
                             (allows_form ? " or application/x-www-form-urlencoded" : "")),
                 request.target);
}

}  // namespace shoal::management
