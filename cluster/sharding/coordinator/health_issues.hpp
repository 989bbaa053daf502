#pragma once
// Issues: sentences for people that say which shards do not run, why, and what to do. Shards of one type
// with the same trouble share a sentence.

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/sharding/protocol/home_table.hpp"
#include "cluster/sharding/protocol/member_list.hpp"
#include "cluster/sharding/protocol/region.hpp"

namespace shoal::sharding {

// Types of this host that the table lacks, or has in another shape.
void add_issues_of_offers(const HomeTable& table, const std::vector<Offer>& offers,
                          std::vector<std::string>& issues);
// Shards without a home, with an unreachable one, or with a former owner that does not close them.
void add_issues_of_homes(const HomeTable& table, const MemberList& member_list,
                         std::vector<std::string>& issues);
// The shards of that sentence only wait until an unreachable member answers, or is downed.
bool waits_for_downing(std::string_view issue);
// Shards of this host that began to open or to close before `late_before_ms`.
void add_issues_of_region(const HomeTable& table, const Region& region, std::int64_t late_before_ms,
                          std::vector<std::string>& issues);

}  // namespace shoal::sharding
