#pragma once
// parse_request fills a request struct from the path, query and body of an HTTP request, as the struct's
// `describe` function specifies (see api/fields.hpp).

#include <span>
#include <string_view>

#include "host/api/endpoint.hpp"
#include "host/http/exchange.hpp"

namespace shoal::management {

// `segments` is the request's path, still percent-encoded. Returns not_found for a malformed identifier in
// the path, and invalid_argument for any other error.
// Requires: `segments` matches the operation's path.
Result<void> parse_request(const Operation& operation, const Request& request,
                           std::span<const std::string_view> segments, Value into);

}  // namespace shoal::management
