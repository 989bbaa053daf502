#pragma once
// These functions derive health issues from the parts of a host. [any-thread]

#include <cstdint>
#include <vector>

#include "cluster/sharding/protocol/health_issue.hpp"
#include "host/config/config.hpp"
#include "host/lanes/group/lane_group.hpp"
#include "host/lanes/group/type_directory.hpp"
#include "host/management/api/check.hpp"
#include "host/management/api/health_issue.hpp"

#include "host/control/health/slow_commits.hpp"
namespace shoal::control {

// Converts an issue of the cluster's sharding, which fails the check `sharding` unless it is a warning.
management::HealthIssue api_issue(const sharding::HealthIssue& issue);
management::Severity severity_of(sharding::HealthIssue::Kind kind);

// Adds the warnings about settings that have no effect on a standalone host.
void add_standalone_warnings(const config::Config& config, std::vector<management::HealthIssue>& issues);

// Adds a warning for each durable type that the journal's commits are slow.
void add_slow_journal_warnings(const lanes::TypeDirectory& types, const SlowCommits::Delay& delay,
                               std::vector<management::HealthIssue>& issues);

// Adds a warning if some shards cannot write checkpoints.
void add_checkpoint_warning(const lanes::LaneGroup& lanes, std::vector<management::HealthIssue>& issues);

// Adds the warnings about the type's parked entities, workers, retrying asks, request window and blocking
// turns.
void add_type_warnings(const lanes::OpenType& type, std::vector<management::HealthIssue>& issues);

}  // namespace shoal::control
