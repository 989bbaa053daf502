#pragma once
// Finds the shards that are not running, and why. Shards of one type with the same cause share an issue.

#include <cstdint>
#include <vector>

#include "cluster/sharding/protocol/health_issue.hpp"
#include "cluster/sharding/protocol/home_table.hpp"
#include "cluster/sharding/protocol/member_list.hpp"
#include "cluster/sharding/protocol/region.hpp"

namespace shoal::sharding {

// Reports this host's types that the table lacks, or has with a different type spec.
void add_issues_of_offers(const HomeTable& table, const std::vector<Offer>& offers,
                          std::vector<HealthIssue>& issues);
// Reports shards that have no home, an unreachable home, or a former owner that has not closed them in time.
void add_issues_of_homes(const HomeTable& table, const MemberList& member_list,
                         std::vector<HealthIssue>& issues);
// Reports this host's shards that began to open or close before `late_before_ms`, or wait for a deployment.
void add_issues_of_region(const HomeTable& table, const Region& region, std::int64_t late_before_ms,
                          std::vector<HealthIssue>& issues);

}  // namespace shoal::sharding
