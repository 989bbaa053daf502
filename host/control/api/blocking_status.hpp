#pragma once
// Reports on the threads of a blocking type, for the status, readiness and shutdown. Any thread.

#include <optional>
#include <string>
#include <vector>

#include "host/lanes/group/type_directory.hpp"
#include "host/management/api/host_api.hpp"

namespace shoal::control {

// Returns nothing for a type whose turns may not block.
std::optional<management::BlockingStatus> blocking_status(const lanes::OpenType& type);

// Why no turn of the type can start. Empty if one can.
std::string blocking_issue(const lanes::OpenType& type);

// The percent-encoded ids of the entities whose turns are running.
std::vector<std::string> running_entities(const lanes::OpenType& type);

}  // namespace shoal::control
