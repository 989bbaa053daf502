#pragma once
// These functions derive health issues from the parts of a host. [any-thread]

#include <vector>

#include "cluster/sharding/protocol/health_issue.hpp"
#include "host/lanes/group/type_directory.hpp"
#include "host/management/api/health_issue.hpp"

namespace shoal::control {

// Converts an issue of the cluster's sharding, which always fails the check `sharding`.
management::HealthIssue api_issue(const sharding::HealthIssue& issue);

// Adds the warnings about the type's parked entities, workers, retrying asks and blocking turns.
void add_type_warnings(const lanes::OpenType& type, std::vector<management::HealthIssue>& issues);

}  // namespace shoal::control
