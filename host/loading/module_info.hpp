#pragma once
// module_info_of describes a loaded generation for the management API.

#include "host/api/modules.hpp"
#include "host/modules/registry.hpp"

namespace shoal::control {

management::ModuleInfo module_info_of(const modules::Registry::Begun& begun);

}  // namespace shoal::control
