#pragma once
// The threads of a type whose turns may block, for status, readiness and the end of the host. Any thread.

#include <optional>
#include <string>
#include <vector>

#include "host/lanes/group/type_directory.hpp"
#include "host/management/api/host_api.hpp"

namespace shoal::control {

// None for a type whose turns may not block.
std::optional<management::BlockingStatus> blocking_status(const lanes::OpenType& type);

// Why no turn of the type can begin; empty where one can.
std::string blocking_issue(const lanes::OpenType& type);

// The entities whose turns run now, as they are written in paths.
std::vector<std::string> running_entities(const lanes::OpenType& type);

}  // namespace shoal::control
