#pragma once
// openapi_document generates the OpenAPI 3.1 document from the declarations of the HTTP endpoints.

#include <span>
#include <string>

#include "host/http/route_table.hpp"

namespace shoal::management {

std::string openapi_document(std::span<const Route> routes);

}  // namespace shoal::management
