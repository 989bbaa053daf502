#pragma once
// Lets in only requests to the management port that no web page can be tricked into sending. Pure.

#include <cstdint>
#include <optional>
#include <string_view>

#include "host/management/http/exchange.hpp"

namespace shoal::management {

// True where `host` ("name[:port]") is `localhost`, an address in 127.0.0.0/8 or `[::1]`. Any port is right:
// that of a tunnel is its own. A web page cannot choose such a name for its server.
bool names_us(std::string_view host);

// The refusal of a request with a foreign or missing Host; `port` is the one to call.
std::optional<Response> refuse_foreign_host(const Request& request, std::uint16_t port);

// The refusal of a POST, PUT or DELETE that names an Origin, of a POST that is not application/json, and of a
// PUT that is neither that nor a form. Browsers ask before they send a PUT elsewhere, so that a form is safe
// there.
std::optional<Response> refuse_unsafe(const Request& request);

// Whether the body is application/x-www-form-urlencoded.
bool is_form(const Request& request);

// The W3C traceparent where it is well formed, else empty: a malformed one is ignored, as its standard wants.
std::string_view valid_traceparent(const Request& request);

}  // namespace shoal::management
