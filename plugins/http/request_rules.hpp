#pragma once
// The rules that keep a request inside its endpoint, even if an entity has built it from untrusted input.

#include <string>
#include <string_view>

#include "shoal/http.hpp"

namespace shoal::http {

// Returns why the request must not be sent, or an empty string. The text never quotes a path or a header's
// value, because those may contain personal data.
std::string violation_of(const HttpRequest& request);

// Returns the value of the header Idempotency-Key: the id in quotes, with unsafe bytes percent-encoded.
std::string idempotency_key_of(std::string_view request_id);

// Converts ASCII letters only.
std::string to_lower(std::string_view text);

}  // namespace shoal::http
