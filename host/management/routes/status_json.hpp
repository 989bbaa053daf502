#pragma once
// The documents of /v1/status and /v1/modules as JSON text. Pure.

#include <string>
#include <vector>

#include "host/management/api/host_api.hpp"

namespace shoal::management {

// The settings of a type that count after a change.
std::string type_json(const std::string& type, const TypeChange& change);

// {"modules": […]}
std::string modules_json(const std::vector<ModuleInfo>& modules);

}  // namespace shoal::management
