#pragma once
// A Check is the result of one health check of a host. Its severity decides which probes fail.

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "host/api/health_issue.hpp"
#include "host/api/issue_text.hpp"

namespace shoal::management {

// In ascending order. Each severity also fails the probes of the lower ones.
enum class Severity : std::uint8_t {
  unhealthy,  // fails /healthz: a problem of the cluster, a topic or a shard, which other hosts would have
              // too
  starting,   // fails /readyz: a step of startup. Once the host has been ready, it is lowered to `unhealthy`.
  unready,    // fails /readyz: this host cannot do its part
  fatal,      // fails /livez: only a restart helps
};

struct Check {
  // Adds an issue, unless it has no text. The texts that it has become part of `reason`.
  Check& add(Severity of_issue, HealthIssue issue) {
    const std::string line = issue_line(issue);
    if (line.empty()) return *this;
    issue.severity = HealthIssue::Level::error;
    return add({"", false, line, of_issue, false, {std::move(issue)}});
  }
  // Adds the issues of another check.
  Check& add(const Check& other) {
    if (other.ok) return *this;
    severity = ok ? other.severity : std::max(severity, other.severity);
    reason.append(ok ? "" : "; ").append(other.reason);
    issues.insert(issues.end(), other.issues.begin(), other.issues.end());
    ok = false;
    return *this;
  }
  bool fails(Severity threshold) const { return !ok && severity >= threshold; }

  std::string name;
  bool ok = true;
  std::string reason{};                     // the causes, and what the operator should do
  Severity severity = Severity::unhealthy;  // of the worst problem
  bool spares_ingress = false;              // the host still routes calls, so its ingress stays ready
  std::vector<HealthIssue> issues{};
};

inline bool is_ready(const std::vector<Check>& checks) {
  return std::ranges::none_of(checks, [](const Check& check) { return check.fails(Severity::starting); });
}

}  // namespace shoal::management
