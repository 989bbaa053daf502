#include "host/management/api/health_issue.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

namespace shoal::management {

void sort_worst_first(std::vector<HealthIssue>& issues) {
  std::stable_sort(issues.begin(), issues.end(), [](const HealthIssue& left, const HealthIssue& right) {
    return std::tie(right.severity, right.lag_ms, left.since) <
           std::tie(left.severity, left.lag_ms, right.since);
  });
  std::map<std::tuple<std::string, std::string, std::string>, std::string> first_hosts;
  std::vector<HealthIssue> distinct;
  for (HealthIssue& issue : issues) {
    // Hosts differ in their figures for a late partition, and may differ in its cause while its shard moves.
    const auto key = issue.lag_ms ? std::tuple(issue.about, std::string(), std::string())
                                  : std::tuple(issue.about, issue.code, issue.message);
    if (first_hosts.try_emplace(key, issue.host).first->second == issue.host)
      distinct.push_back(std::move(issue));
  }
  issues = std::move(distinct);
}

}  // namespace shoal::management
