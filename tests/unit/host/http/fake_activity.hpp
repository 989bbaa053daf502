#pragma once
// An ActivityApi for tests: a host with one source, type and sink, whose values the test may change.

#include <atomic>
#include <cstdint>
#include <string>
#include <vector>

#include "host/api/activity_api.hpp"

namespace shoal::management {

// The report of a host that runs these shards of the type `aircraft`. Shard n has n + 1 entities.
inline HostReport report_with_shards(const std::vector<std::uint32_t>& shards) {
  HostReport report{41, {1'000.1, 900.1, 0.1, 0, 7, 300, 213}};
  report.sources = {{"flights", "aircraft", "running", 1'000.1, 7, 300}};
  report.types = {{"aircraft", "flying", "1.0.0", "1.1.0", 5, 12, 1}};
  report.sinks = {{"alerts", "out", 2.5}};
  for (const std::uint32_t shard : shards)
    report.shards.push_back({"aircraft", shard, 7, 300, 50, shard + 1U});
  return report;
}

class FakeActivity : public ActivityApi {
 public:
  std::string host_name() const override { return "host-1"; }
  HostReport report() override {
    ++reports;
    return own_report;
  }
  std::vector<PeriodTotals> history() const override { return periods; }
  std::vector<TypeHomes> homes() const override { return type_homes; }
  std::vector<TimelineEvent> changes() const override { return events; }

  HostReport own_report = report_with_shards({0, 1});
  std::vector<PeriodTotals> periods;
  std::vector<TypeHomes> type_homes{{"aircraft", {{}, {}}}};
  std::vector<TimelineEvent> events{{5, TimelineEvent::Kind::move, "aircraft/1", "it moved", ""}};
  std::atomic<int> reports{0};
};

}  // namespace shoal::management
