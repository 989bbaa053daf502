#pragma once
// A Check is the result of one health check of a host. Its severity decides which probes fail.

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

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
  // Adds a problem, unless its text is empty.
  Check& add(Severity of_problem, std::string_view problem) {
    if (problem.empty()) return *this;
    severity = ok ? of_problem : std::max(severity, of_problem);
    reason.append(ok ? "" : "; ").append(problem);
    ok = false;
    return *this;
  }
  bool fails(Severity threshold) const { return !ok && severity >= threshold; }

  std::string name;
  bool ok = true;
  std::string reason{};                     // the causes, and what the operator should do
  Severity severity = Severity::unhealthy;  // of the worst problem
  bool spares_ingress = false;              // the host still routes calls, so its ingress stays ready
};

inline bool is_ready(const std::vector<Check>& checks) {
  return std::ranges::none_of(checks, [](const Check& check) { return check.fails(Severity::starting); });
}

}  // namespace shoal::management
