#pragma once
// These functions derive health issues from the parts of a host. [any-thread]

#include <vector>

#include "cluster/sharding/protocol/health_issue.hpp"
#include "host/config/config.hpp"
#include "host/lanes/group/type_directory.hpp"
#include "host/management/api/health_issue.hpp"

namespace shoal::control {

// Converts an issue of the cluster's sharding, which fails the check `sharding` unless it is a warning.
management::HealthIssue api_issue(const sharding::HealthIssue& issue);

// Adds the warnings about settings that have no effect on a standalone host.
void add_standalone_warnings(const config::Config& config, std::vector<management::HealthIssue>& issues);

// Adds the warnings about the type's parked entities, workers, retrying asks and blocking turns.
void add_type_warnings(const lanes::OpenType& type, std::vector<management::HealthIssue>& issues);

}  // namespace shoal::control
