#pragma once
// Gives a FakeHost a large, busy cluster, for the test and the benchmark of the overview's cost.

#include <cstdint>
#include <string>
#include <vector>

#include "host/features/diagnostics/overview/report_wire.hpp"
#include "tests/unit/host/http/fake_host.hpp"

namespace shoal::management {

// 100 hosts share 10,000 shards, and each of the first `hosts_with_issues` has a late partition.
inline void make_large_cluster(FakeHost& host, std::uint32_t hosts_with_issues) {
  constexpr std::uint32_t hosts = 100;
  constexpr std::uint32_t shards = 10'000;
  TypeHomes type{"aircraft", std::vector<TypeHomes::Home>(shards)};
  host.fake_cluster.shown.members.clear();
  for (std::uint32_t index = 0; index < hosts; ++index) {
    std::vector<std::uint32_t> own;
    for (std::uint32_t shard = index; shard < shards; shard += hosts) own.push_back(shard);
    HostReport report = report_with_shards(own);
    report.totals.records_done = 1'234'567.8;
    report.types.front().entities = 12'345'678;
    const std::string name = "shoal-" + std::to_string(index);
    if (index < hosts_with_issues) {
      report.issues.push_back({"hot_entity", std::string(120, 'm'), std::string(120, 'c'),
                               std::string(120, 'n'), "shoal why", HealthIssue::Level::warning,
                               "flights/" + std::to_string(index)});
    }
    const MemberName member = host.fake_shards.add_member(name, MemberAnswer{200, encode_report(report)});
    host.fake_cluster.shown.members.push_back({member.address, name, member.uid, "Up", {}, true, {}});
    for (const std::uint32_t shard : own) type.homes[shard].uid = member.uid;
  }
  host.fake_activity.type_homes = {type};
}

}  // namespace shoal::management
