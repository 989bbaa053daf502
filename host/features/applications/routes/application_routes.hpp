#pragma once
// The HTTP handlers for the application and its modules.

#include <functional>
#include <vector>

#include "host/api/application_api.hpp"
#include "host/api/modules_api.hpp"
#include "host/http/route_table.hpp"

namespace shoal::management {

void add_application_routes(RouteTable& routes, ApplicationApi& application);
// `command` applies to the whole cluster.
void add_module_routes(RouteTable& routes, const std::function<std::vector<ModuleInfo>()>& list,
                       const Async<ModuleAnswer, ModuleCommand>& command);

}  // namespace shoal::management
