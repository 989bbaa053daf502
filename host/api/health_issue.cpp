#include "host/api/health_issue.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "host/api/issue_codes.hpp"

namespace shoal::management {
namespace {

// Adds the issue's count to another host's report of it, if there is one.
bool add_issue_count(const HealthIssue& issue, std::vector<HealthIssue>& reports) {
  if (!issue.count) return false;
  const IssueCode* code = find_issue_code(issue.code);
  if (code == nullptr || code->message.find("{count}") == std::string_view::npos) return false;
  for (HealthIssue& sum : reports) {
    if (!sum.count || sum.code != issue.code || sum.about != issue.about) continue;
    *sum.count += *issue.count;
    sum.type = sum.about;
    sum.message.clear();
    add_default_texts(sum);
    return true;
  }
  return false;
}

}  // namespace

void sort_worst_first(std::vector<HealthIssue>& issues) {
  std::stable_sort(issues.begin(), issues.end(), [](const HealthIssue& left, const HealthIssue& right) {
    return std::tie(right.severity, right.lag_ms, left.since) <
           std::tie(left.severity, left.lag_ms, right.since);
  });
  std::map<std::tuple<std::string, std::string, std::string>, std::string> first_hosts;
  std::vector<HealthIssue> distinct;
  for (HealthIssue& issue : issues) {
    if (add_issue_count(issue, distinct)) continue;
    // Hosts differ in their figures for a late partition, and may differ in its cause while its shard moves.
    const auto key = issue.lag_ms ? std::tuple(issue.about, std::string(), std::string())
                                  : std::tuple(issue.about, issue.code, issue.message);
    if (first_hosts.try_emplace(key, issue.host).first->second == issue.host)
      distinct.push_back(std::move(issue));
  }
  issues = std::move(distinct);
}

void describe(Fields& fields, HealthIssue& issue) {
  fields.name("HealthIssue", "A condition that needs an operator's attention. The wording may change.");
  fields.add("code", issue.code, "The kind of issue, for programs. Codes are stable; new ones may be added.");
  fields.add("severity", issue.severity, "An error fails /healthz. A warning fails no probe.")
      .one_of(level_names);
  fields.add("about", issue.about, "The host, type, shard, partition or entity, as /v1/why takes it.");
  fields.add("host", issue.host, "The host that reports the issue.");
  fields.add("message", issue.message, "What is wrong.");
  fields.add("cause", issue.cause, "Why.");
  fields.add("next_step", issue.next_step, "What the operator should do.");
  fields.add("command", issue.command, "A shell command that helps with the next step, or an empty string.");
  fields.add("since", issue.since, "When the issue began, in the format of RFC 3339.");
  fields.add("lag_ms", issue.lag_ms, "For a late partition, the age of its oldest unfinished record.")
      .optional();
  fields
      .add("catch_up_ms", issue.catch_up_ms,
           "For a late partition, the estimated time until it has no lag. Absent if it is not catching up.")
      .optional();
  fields.add("count", issue.count, "The number in the message, if it is summed over the hosts.").optional();
}

}  // namespace shoal::management
