#pragma once
// These functions build HTTP error responses as problem documents (RFC 9457).

#include <string>
#include <string_view>

#include "host/http/exchange.hpp"
#include "shoal/abi/base.h"
#include "shoal/base/result.hpp"

namespace shoal::management {

// `code` is for programs and `detail` for people. `instance` is the request's target.
Response problem(unsigned status, std::string_view code, std::string_view detail, std::string_view instance);

Response problem(const Error& cause, std::string_view instance);

// Builds the error for a request that has side effects. If the receiver became unreachable, the request may
// have been executed. The status is then 504, because clients and proxies retry after 503.
Response problem_of_change(const Error& cause, std::string_view instance);

// Builds the error for an entity's reply whose status is not OK.
Response problem(shoal_status status, std::string_view detail, std::string_view instance);

}  // namespace shoal::management
