#pragma once
// Generates the OpenAPI 3.1 document from the declarations of the endpoints. Pure.

#include <span>
#include <string>

#include "host/management/http/router.hpp"

namespace shoal::management {

std::string openapi_document(std::span<const Route> routes);

}  // namespace shoal::management
