#pragma once
// These functions reject HTTP requests that a web page could trick a browser into sending (CSRF and DNS
// rebinding), and requests whose token lacks a right.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "host/http/exchange.hpp"

namespace shoal::management {

// Whether `host` ("name[:port]") is `localhost`, an address in 127.0.0.0/8 or `[::1]`. An attacker's web site
// cannot have such a name. Any port is accepted, because a client that connects through a tunnel names the
// tunnel's port.
bool names_us(std::string_view host);

// Rejects a request whose Host header is missing or fails `names_us`. The error message suggests `port`.
std::optional<Response> refuse_foreign_host(const Request& request, std::uint16_t port);

// Answers the request by which a browser asks whether a web page may call the port (CORS). It has no token.
// Requires: the request has an Origin header.
Response preflight_response(const Request& request);
// Returns the header lines that let an allowed web page read a response, or an empty string.
std::string cors_headers(const Request& request);

// Rejects a POST, PUT or DELETE from an origin that is not allowed, and a body of another media type than
// `body_type`. A form may replace JSON in a PUT, which is safe because browsers send a preflight first.
std::optional<Response> refuse_unsafe(const Request& request,
                                      std::string_view body_type = "application/json");

// Rejects a request with 403 if it has a caller, and that caller lacks the right.
std::optional<Response> refuse_without(const Grant& needed, const Request& request);

// Whether the body is application/x-www-form-urlencoded.
bool is_form(const Request& request);

}  // namespace shoal::management
